using System.IO.Pipelines;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class StagedVolumeTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-staged-").FullName;

    public StagedVolumeTests()
    {
        Write("from/folder/new", "1");
        Write("to/old", "0");
    }

    private StagedVolume Target => new(Path.Combine(root, "to"));

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task Only_the_final_copy_replaces_the_files()
    {
        File.SetUnixFileMode(Path.Combine(root, "from"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await CopyAsync(CopyKind.PreCopy);
        Assert.Equal([".orch-import", "old"], Names());

        Write("from/folder/new", "22");
        await CopyAsync(CopyKind.Final);

        Assert.Equal(["folder"], Names());
        Assert.Equal("22", await File.ReadAllTextAsync(Path.Combine(root, "to/folder/new"), TestContext.Current.CancellationToken));
        Assert.Equal(File.GetUnixFileMode(Path.Combine(root, "from")), File.GetUnixFileMode(Path.Combine(root, "to")));
    }

    [Fact]
    public async Task A_discarded_copy_leaves_the_volume_as_it_was()
    {
        await CopyAsync(CopyKind.PreCopy);

        Target.Discard();

        Assert.Equal(["old"], Names());
    }

    [Fact]
    public async Task A_part_of_a_copy_does_not_count_as_the_volumes_own_files()
    {
        await CopyAsync(CopyKind.PreCopy);
        Assert.Throws<ReplicationException>(Target.RequireEmpty);

        Target.Clear();

        Target.RequireEmpty();
        Assert.Equal([".orch-import"], Names());
    }

    [Theory]
    [InlineData("verified", "a")]
    [InlineData("moving", "a old")]
    public void A_replacement_that_a_crash_interrupted_is_completed(string step, string expected)
    {
        Write($"to/.orch-import/{step}/a", "1");

        Target.Discard();

        Assert.Equal(expected, string.Join(' ', Names()));
    }

    private List<string?> Names() =>
        [.. Directory.GetFileSystemEntries(Path.Combine(root, "to")).Select(Path.GetFileName).Order(StringComparer.Ordinal)];

    private void Write(string name, string text)
    {
        var path = Path.Combine(root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private Task CopyAsync(CopyKind kind)
    {
        var (forth, back, stop) = (new Pipe(), new Pipe(), TestContext.Current.CancellationToken);
        var source = new StagedVolume(Path.Combine(root, "from"));
        var streams = (back.Reader.AsStream(), forth.Writer.AsStream());
        return Task.WhenAll(
            Target.ReceiveAsync((forth.Reader.AsStream(), back.Writer.AsStream()), stop),
            BlockingWork.Start(() => source.Send(Path.Combine(root, "work"), kind, streams, TimeProvider.System, stop), stop));
    }
}
