using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

/// <summary>Copies from a disk that takes no writes.</summary>
public sealed class ReadOnlyCopyTests
{
    private static readonly DateTimeOffset StoppedAt = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_last_copy_is_a_snapshot_that_needs_no_freeze_and_no_write(bool hasManifest)
    {
        using var copy = new CopyFixture();
        var work = Path.Combine(copy.Root, "work");
        copy.Change("head -c 2M /dev/urandom >table; echo 1 >old");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.Change("echo row >>table; mv old new; ln new link");
        if (!hasManifest)
            FileTree.Delete(work);
        var before = CopyFixture.List(hasManifest ? work : copy.Data);
        copy.OnFreeze = () => Assert.Fail("the writers wait for the disk, and cannot be frozen");

        var request = new CopyRequest("v", 1, 2, CopyKind.Snapshot) { IsLast = true, StoppedAt = StoppedAt };
        var result = await copy.SendAsync(request, TestContext.Current.CancellationToken);

        copy.AssertEqual();
        Assert.Equal(new CopyMark("v", 1, 2, CopyKind.Snapshot, StoppedAt), copy.ReceivedCopy.Mark);
        Assert.InRange(result.SentBytes, 1, 64 << 10);
        Assert.Equal((hasManifest, before), (Directory.Exists(work), CopyFixture.List(hasManifest ? work : copy.Data)));

        copy.OnFreeze = null;
        copy.Change("echo row >>table");
        await copy.SendAsync(new("v", 1, 3, CopyKind.Snapshot), TestContext.Current.CancellationToken);
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_final_copy_from_a_full_disk_needs_no_work_folder()
    {
        using var copy = new CopyFixture(limits: CopyFixture.Patient with { MaxMemorySpoolBytes = long.MaxValue });
        copy.Change("mkdir folder; echo 1 >folder/file");
        await copy.SendAsync(CopyKind.Final);
        copy.AssertEqual();
        Assert.False(Directory.Exists(Path.Combine(copy.Root, "work")));
    }
}
