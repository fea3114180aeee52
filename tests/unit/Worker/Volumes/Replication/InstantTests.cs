using System.IO.MemoryMappedFiles;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class InstantTests
{
    [Fact]
    public async Task A_writer_that_runs_between_freezes_keeps_its_invariant_in_every_copy_and_snapshot()
    {
        using var copy = new CopyFixture();
        using var turn = new SemaphoreSlim(1);
        using var done = new CancellationTokenSource();
        copy.Change("touch a z");
        (copy.OnFreeze, copy.OnThaw) = (turn.Wait, () => turn.Release());
        var writer = Task.Run(async () =>
        {
            for (var n = 0; !done.IsCancellationRequested; n++)
            {
                await turn.WaitAsync();
                File.AppendAllText($"{copy.Data}/a", $"{n}");
                File.WriteAllText($"{copy.Data}/m", "vanishes");
                File.Delete($"{copy.Data}/m");
                Directory.CreateDirectory($"{copy.Data}/m").Delete();
                File.AppendAllText($"{copy.Data}/z", $"{n}");
                turn.Release();
                await Task.Yield();
            }
        });
        try
        {
            for (var round = 0; round < 15; round++)
            {
                await copy.SendAsync(CopyKind.Instant);
                await using var snapshot = await copy.Sender.SnapshotAsync(CancellationToken.None);
                Assert.All(
                    [copy.Copy, snapshot.Folder], tree => Assert.Equal(File.ReadAllText($"{tree}/a"), File.ReadAllText($"{tree}/z")));
            }
        }
        finally
        {
            await done.CancelAsync();
            await writer;
        }
    }

    [Fact]
    public async Task A_write_to_a_dirty_page_of_a_shared_mapping_is_not_missed()
    {
        var hour = TimeSpan.FromHours(1);
        using var copy = new CopyFixture(
            Path.GetTempPath(), new() { Settling = TimeSpan.FromMilliseconds(50), MaxFreeze = hour, ShortFreeze = hour });
        copy.Change("head -c 4096 /dev/zero >a");
        using var mapping = MemoryMappedFile.CreateFromFile($"{copy.Data}/a");
        using var view = mapping.CreateViewAccessor();
        for (byte value = 1; value < 4; value++)
        {
            view.Write(0, value);
            await Task.Delay(TimeSpan.FromMilliseconds(60), TimeProvider.System); // lets the ctime count as a proof
            await copy.SendAsync(CopyKind.Instant);
            Assert.Equal(value, File.ReadAllBytes($"{copy.Copy}/a")[0]);
        }
    }

    [Fact]
    public async Task An_unchanged_file_keeps_its_inode_and_times_from_snapshot_to_snapshot()
    {
        using var copy = new CopyFixture();
        copy.Change("echo 1 >a");
        FileStatus? before;
        await using (var first = await copy.Sender.SnapshotAsync(CancellationToken.None))
            before = FileOps.Status($"{first.Folder}/a");
        copy.Change("echo 2 >b");
        await using var second = await copy.Sender.SnapshotAsync(CancellationToken.None);
        Assert.Equal(before, FileOps.Status($"{second.Folder}/a"));
        Assert.Equal(CopyFixture.Describe(copy.Data), CopyFixture.Describe(second.Folder));
    }

    [Fact]
    public async Task Changes_beyond_the_spool_fail_the_copy_and_leave_the_instant()
    {
        var hour = TimeSpan.FromHours(1);
        using var copy = new CopyFixture(limits: new() { MaxSpoolBytes = 100_000, MaxFreeze = hour, ShortFreeze = hour });
        var (held, thaws) = ((await copy.SendAsync(CopyKind.Instant)).Mark, 0);
        (copy.OnFreeze, copy.OnThaw) = (() => copy.Change("head -c 200K /dev/urandom >a"), () => thaws++);
        Assert.Contains("changes faster", (await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Instant))).Message);
        Assert.Equal((held, 3), (copy.Replica.Mark, thaws));
    }

    [Fact]
    public void A_freeze_ends_at_its_limit_and_the_next_one_is_refused_for_a_while()
    {
        var (time, limits) = (new FakeTimeProvider(), new CopyLimits());
        var freeze = new WriterFreeze(_ => Task.FromResult<IAsyncDisposable>(Stream.Null), time, limits);
        void Stall(CancellationToken stop)
        {
            while (!stop.WaitHandle.WaitOne(10))
                time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Contains("xfs", Assert.Throws<ReplicationException>(() => freeze.Run(Stall, limits.MaxFreeze, null, default)).Message);
        Assert.Throws<ReplicationException>(freeze.EnsureAllowed);
        time.Advance(limits.FreezeBackoff);
        freeze.EnsureAllowed();
    }

    [Fact]
    public async Task A_limited_copy_takes_its_time_shows_progress_and_can_be_cancelled()
    {
        using var copy = new CopyFixture();
        copy.Change("head -c 3M /dev/urandom >a");
        using var cancel = new CancellationTokenSource();
        copy.Progress = _ => cancel.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copy.SendAsync(new("v", 1, 1, CopyKind.Ahead), cancel.Token));
        var (seen, began) = (new List<CopyProgress>(), TimeProvider.System.GetTimestamp());
        copy.Progress = seen.Add;
        await copy.SendAsync(new("v", 1, 2, CopyKind.Ahead, BytesPerSecond: 10 << 20), CancellationToken.None);
        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMilliseconds(150));
        Assert.Equal([0, 1 << 20, 2 << 20, 3 << 20], seen.Select(step => step.CopiedBytes).Distinct());
        Assert.All(seen, step => Assert.Equal(3 << 20, step.TotalBytes));
    }
}
