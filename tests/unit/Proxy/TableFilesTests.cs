using Orchestrator.Proxy.Storage;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class TableFilesTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-table-").FullName;
    private readonly TableState state = new();

    [Fact]
    public void A_file_that_is_cut_at_any_byte_gives_the_table_after_some_change()
    {
        using (var files = Open())
        {
            foreach (var token in new[] { "a", "b", "c" })
                Write(files, token, "x");
        }

        var path = Directory.GetFiles(folder).Single(file => new FileInfo(file).Length > 0);
        var content = File.ReadAllBytes(path);
        var seen = new List<string>();
        for (var length = 0; length <= content.Length; length += length < content.Length - 7 ? 7 : 1)
        {
            // A power cut can also leave zeros in the place of the last bytes.
            File.WriteAllBytes(path, [.. content[..length], .. new byte[length % 2 * (content.Length - length)]]);
            seen.Add(Tokens());
        }

        Assert.Equal(["", "a", "ab", "abc"], seen.Distinct());
    }

    [Fact]
    public void A_torn_snapshot_leaves_the_former_file_in_force()
    {
        using (var files = Open())
            Write(files, "a", "x");
        var former = File.ReadAllBytes(Path.Combine(folder, "table.1"));
        using (var files = Open())
            Write(files, "b", "x");
        var next = File.ReadAllBytes(Path.Combine(folder, "table.0"));
        File.WriteAllBytes(Path.Combine(folder, "table.1"), former);

        Assert.Equal("ab", Tokens());
        File.WriteAllBytes(Path.Combine(folder, "table.0"), next[..^1]);
        Assert.Equal("a", Tokens());
    }

    [Fact]
    public void A_change_writes_its_own_bytes_and_the_files_stay_near_the_size_of_the_table()
    {
        using var files = Open();
        Write(files, "a", new string('x', 100_000));
        var before = Size();
        Write(files, "b", "x");
        Assert.InRange(Size() - before, 1, 100);

        for (var i = 0; i < 100; i++)
            Write(files, "b", new string('y', 10_000));

        Assert.InRange(Size(), 100_000, 500_000);
        Assert.Equal("ab", Tokens());
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private TableFiles Open()
    {
        var files = new TableFiles(folder);
        _ = files.Load();
        return files;
    }

    private void Write(TableFiles files, string token, string value)
    {
        var change = new ProxyChanges { Challenges = [new(token, value)] };
        state.Apply(change);
        files.Write(change, state);
        Assert.Null(files.Problem);
    }

    private string Tokens()
    {
        using var files = new TableFiles(folder);
        return string.Concat(files.Load().SelectMany(change => change.Challenges).Select(c => c.Token).Distinct().Order());
    }

    private long Size() => Directory.GetFiles(folder).Sum(file => new FileInfo(file).Length);
}
