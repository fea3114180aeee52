using System.Net.Sockets;
using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;
using Orchestrator.Server.Local;

namespace Orchestrator.Tests.Unit.Cli.Local;

/// <summary>The portable files beside Linux's own calls, which are the reference.</summary>
public sealed class PortableFilesTests : IDisposable
{
    private static readonly PortableFiles Portable = PortableFiles.Instance;
    private static readonly LinuxFiles Native = new();

    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Each_kind_of_file_is_told_apart_without_opening_a_pipe()
    {
        var tree = MakeTree();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint($"{tree}/socket"));
        string[] paths =
            [.. Native.ListNames(tree).Select(name => $"{tree}/{name}"), $"{tree}/missing", $"{tree}/run.sh/below", "/dev/null"];
        Assert.Equal(paths.Select(path => Native.Find(path)?.Kind), paths.Select(path => Portable.Find(path)?.Kind));
        Assert.Equal(Native.ListNames(tree).Order(StringComparer.Ordinal), Portable.ListNames(tree).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void An_archive_has_the_same_entries_and_is_unpacked_to_the_same_files()
    {
        var tree = MakeTree();
        Assert.Equal(List(Pack(Native, tree)), List(Pack(Portable, tree)));
        var copy = Directory.CreateDirectory($"{root}/copy").FullName;
        Portable.Unpack(new(new MemoryStream(Pack(Native, tree))), copy, "renamed", Stop);
        Assert.Equal(List(Pack(Native, tree)), List(Pack(Native, $"{copy}/renamed")));
    }

    [Fact]
    public void A_name_that_is_not_UTF8_is_refused_and_not_left_out()
    {
        Native.Unpack(Archive(File("caf\udce9")), root, null, Stop);
        var refusal = Assert.Throws<IOException>(() => Pack(Portable, root));
        Assert.Contains("is not UTF-8", refusal.Message, StringComparison.Ordinal);
        Orchestrator.Linux.FileTree.Delete(root);
        Directory.CreateDirectory(root);
    }

    [Theory]
    [InlineData(TarKind.Regular, "link/planted", "")]
    [InlineData(TarKind.Directory, "link", "")]
    [InlineData(TarKind.HardLink, "copy", "link/secret")]
    public void Nothing_is_read_or_written_through_a_link_of_the_archive(TarKind kind, string name, string target)
    {
        var (inside, outside) = (Directory.CreateDirectory($"{root}/in").FullName, Directory.CreateDirectory($"{root}/out").FullName);
        System.IO.File.WriteAllText($"{outside}/secret", "secret");
        var archive = Archive(Link("link", outside), new() { Name = name, Kind = kind, LinkName = target });
        Assert.Throws<IOException>(() => Portable.Unpack(archive, inside, null, Stop));
        Assert.Equal(["secret"], Portable.ListNames(outside));
        Assert.Equal(["link"], Portable.ListNames(inside));
    }

    [Fact]
    public void A_file_replaces_a_link_and_not_the_links_target()
    {
        System.IO.File.WriteAllText($"{root}/secret", "secret");
        var inside = Directory.CreateDirectory($"{root}/in").FullName;
        Portable.Unpack(Archive(Link("name", $"{root}/secret"), File("name")), inside, null, Stop);
        Assert.Equal(
            ("secret", LocalFileKind.Regular), (System.IO.File.ReadAllText($"{root}/secret"), Portable.Find($"{inside}/name")?.Kind));
    }

    [Fact]
    public void Names_that_differ_in_case_stay_two_files_where_the_file_system_allows_that()
    {
        Portable.Unpack(Archive(File("readme"), File("README")), root, null, Stop);
        Portable.Unpack(Archive(File("readme"), File("README")), root, null, Stop);
        Assert.Equal(2, Portable.ListNames(root).Count());
    }

    [Theory]
    [InlineData("notes.txt", true)]
    [InlineData("console", true)]
    [InlineData(@"..\up", false)]
    [InlineData("C:file", false)]
    [InlineData("name.", false)]
    [InlineData("nul.txt", false)]
    [InlineData("COM1", false)]
    public void Windows_gets_no_name_that_it_would_read_as_another_path(string name, bool isAllowed) =>
        Assert.Equal(isAllowed, PortableUnpacker.IsWindowsName(name));

    private static TarEntry File(string name) => new() { Name = name, Kind = TarKind.Regular, Mode = FileModes.Plain };

    private static TarEntry Link(string name, string target) => new() { Name = name, Kind = TarKind.Symlink, LinkName = target };

    private static TarScanner Archive(params TarEntry[] entries)
    {
        var bytes = new MemoryStream();
        var tar = new TarComposer(bytes);
        foreach (var entry in entries)
            tar.Write(entry);
        tar.Finish();
        bytes.Position = 0;
        return new(bytes);
    }

    private static byte[] Pack(ILocalFiles files, string path)
    {
        using var archive = new MemoryStream();
        files.Pack(archive, path, "top", Stop);
        return archive.ToArray();
    }

    private static List<string> List(byte[] archive)
    {
        var (tar, lines) = (new TarScanner(new MemoryStream(archive)), new List<string>());
        while (tar.Next() is { } entry)
        {
            var time = entry.Kind is TarKind.Regular or TarKind.Directory ? entry.ModifiedSeconds : 0;
            lines.Add($"{entry.Name} {entry.Kind} {entry.Mode} {entry.Uid} {entry.Size} {entry.LinkName} {time}");
        }

        return lines;
    }

    private string MakeTree()
    {
        var archive = Archive(
            new() { Name = "tree", Kind = TarKind.Directory, Mode = FileModes.Executable, ModifiedSeconds = 1000 },
            new() { Name = "tree/sub", Kind = TarKind.Directory, Mode = 0b111_000_000, ModifiedSeconds = 2000 },
            new() { Name = "tree/pipe", Kind = TarKind.Fifo, Mode = 0b110_000_000 },
            File("tree/.hidden"), File("tree/sub/größe"), File("tree/run.sh") with { Mode = FileModes.Executable },
            Link("tree/to-directory", "sub"), Link("tree/dangling", "nowhere"));
        Native.Unpack(archive, root, null, Stop);
        System.IO.File.WriteAllText($"{root}/tree/run.sh", "#!/bin/sh\n");
        return $"{root}/tree";
    }
}
