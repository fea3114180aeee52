using System.Text;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class FileTreeTests : IDisposable
{
    private static readonly string latin = FileNames.Read(Encoding.Latin1.GetBytes("größe"));

    private readonly string root = Directory.CreateTempSubdirectory("orch-tree-").FullName;

    [Fact]
    public void Names_that_are_not_UTF_8_are_listed_opened_and_deleted()
    {
        Write(root, latin, "5 cm");
        Assert.Equal([latin], FileTree.Names(root));
        using (var file = new StreamReader(FileOps.OpenForReading($"{root}/{latin}")))
            Assert.Equal("5 cm", file.ReadToEnd());
        Assert.Equal(4, TreeSize.Measure(root, TestContext.Current.CancellationToken));
        FileTree.Delete($"{root}/{latin}");
        Assert.Empty(FileTree.Names(root));
    }

    [Fact]
    public void A_tree_that_is_deeper_than_any_path_is_deleted()
    {
        var top = Directory.CreateDirectory($"{root}/top").FullName;
        Write(top, latin, "x");
        var folder = FileOps.OpenDirectory(top);
        for (var i = 0; i < 3000; i++)
        {
            FileOps.MakeDirectory(folder, "deep", 0x1c0);
            var next = FileOps.OpenDirectory(folder, "deep");
            folder.Dispose();
            folder = next;
        }
        folder.Dispose();
        FileTree.Delete(top);
        Assert.False(Directory.Exists(top));
    }

    [Fact]
    public void A_link_is_deleted_and_not_followed()
    {
        var kept = Directory.CreateDirectory($"{root}/kept").FullName;
        Write(kept, "file", "x");
        Directory.CreateDirectory($"{root}/gone/inner");
        File.CreateSymbolicLink($"{root}/gone/inner/link", kept);
        FileTree.Delete($"{root}/gone");
        Assert.Equal(["kept"], FileTree.Names(root));
        Assert.Equal(["file"], FileTree.Names(kept));
    }

    [Fact]
    public void A_folder_stays_if_something_in_it_does_not_fit()
    {
        foreach (var path in new[] { "a/b/kept", "a/b/gone", "a/c/gone" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{root}/{path}")!);
            File.WriteAllText($"{root}/{path}", "");
        }
        FileTree.DeleteWhere(root, path => path != "a/b/kept");
        Assert.Equal([$"{root}/a/b/kept"], Directory.GetFiles(root, "*", SearchOption.AllDirectories));
        Assert.Equal([$"{root}/a", $"{root}/a/b"], Directory.GetDirectories(root, "*", SearchOption.AllDirectories).Order());
    }

    public void Dispose() => FileTree.Delete(root);

    private static void Write(string folder, string name, string text)
    {
        using var parent = FileOps.OpenDirectory(folder);
        using var file = new FileStream(FileOps.CreateFile(parent, name, 0x180), FileAccess.Write, 0);
        file.Write(Encoding.UTF8.GetBytes(text));
    }
}
