using System.IO.MemoryMappedFiles;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class SnapshotCopyTests
{
    /// <summary>A <see cref="Stall"/> may go on for a while after its freeze, but not for this long.</summary>
    private static readonly CopyLimits LongBackoff = new() { FreezeBackoff = TimeSpan.FromDays(1000) };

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
            for (var round = 0; round < 4; round++)
            {
                await copy.SendAsync(CopyKind.Snapshot);
                await using var snapshot = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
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
        using var copy = new CopyFixture(Path.GetTempPath(), CopyFixture.Patient with { Settling = TimeSpan.FromMilliseconds(50) });
        copy.Change("head -c 4096 /dev/zero >a");
        using var mapping = MemoryMappedFile.CreateFromFile($"{copy.Data}/a");
        using var view = mapping.CreateViewAccessor();
        for (byte value = 1; value < 4; value++)
        {
            view.Write(0, value);
            await Task.Delay(TimeSpan.FromMilliseconds(60), TimeProvider.System); // lets the ctime count as a proof
            await copy.SendAsync(CopyKind.Snapshot);
            Assert.Equal(value, File.ReadAllBytes($"{copy.Copy}/a")[0]);
        }
    }

    [Fact]
    public async Task An_unchanged_file_keeps_its_inode_and_times_from_snapshot_to_snapshot()
    {
        using var copy = new CopyFixture();
        copy.Change("echo 1 >a");
        FileStatus? before;
        await using (var first = await copy.Sender.SnapshotAsync(null, CancellationToken.None))
            before = FileOps.Status($"{first.Folder}/a");
        copy.Change("echo 2 >b");
        await using var second = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
        Assert.Equal(before, FileOps.Status($"{second.Folder}/a"));
        Assert.Equal(CopyFixture.List(copy.Data), CopyFixture.List(second.Folder));
    }

    [Fact]
    public async Task Changes_beyond_the_spool_fail_the_copy_and_leave_the_instant()
    {
        using var copy = new CopyFixture(limits: CopyFixture.Patient with { MaxSpoolBytes = 100_000 });
        var (held, thaws) = ((await copy.SendAsync(CopyKind.Snapshot)).Mark, 0);
        (copy.OnFreeze, copy.OnThaw) = (() => copy.Change("head -c 200K /dev/urandom >a"), () => thaws++);
        Assert.Contains("changes faster",
            (await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot))).Message);
        Assert.Equal((held, 3), (copy.ReceivedCopy.Mark, thaws));
    }

    [Fact]
    public async Task A_large_tree_is_scanned_only_in_the_freeze_while_copies_are_frequent_and_small()
    {
        var time = new FakeTimeProvider();
        using var copy = new CopyFixture(limits: new() { LargeTreeEntries = 1, MaxUnpreparedBytes = 100_000 }, time: time);
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.Equal([false], await FreezesAfterAPassAsync("a", 1));
        time.Advance(TimeSpan.FromMinutes(3));
        Assert.Equal([true], await FreezesAfterAPassAsync("b", 1));
        Assert.Equal([false, true], await FreezesAfterAPassAsync("c", 100_000));
        Assert.Equal([true], await FreezesAfterAPassAsync("d", 1));

        async Task<List<bool>> FreezesAfterAPassAsync(string newFile, int bytes)
        {
            var freezes = new List<bool>();
            copy.OnFreeze = () => freezes.Add(File.Exists(copy.ReceivedCopy.Folder.LogPath(0)));
            copy.Write(newFile, new('x', bytes));
            await copy.SendAsync(CopyKind.Snapshot);
            copy.AssertEqual();
            return freezes;
        }
    }

    [Fact]
    public void A_freeze_ends_at_its_limit_and_the_next_one_is_refused_for_a_while()
    {
        var (time, limits) = (new FakeTimeProvider(), LongBackoff);
        var freeze = new WriterFreeze(_ => Task.FromResult<IAsyncDisposable>(Stream.Null), time, limits);
        Assert.Contains(
            "xfs", Assert.Throws<ReplicationException>(() => freeze.Run(Stall(time), limits.MaxFreeze, null, null, default)).Message);
        Assert.Throws<ReplicationException>(freeze.EnsureAllowed);
        time.Advance(limits.FreezeBackoff);
        freeze.EnsureAllowed();
    }

    [Fact]
    public async Task A_volume_that_cannot_be_read_in_time_is_never_frozen_and_keeps_one_reason()
    {
        using var copy = new CopyFixture(limits: new() { MaxFreeze = TimeSpan.Zero, FreezeBackoff = TimeSpan.Zero, MaxUntriedBytes = 0 });
        var (freezes, reasons) = (0, new HashSet<string>(StringComparer.Ordinal));
        copy.Write("a", "1");
        copy.OnFreeze = () => freezes++;
        for (var attempt = 0; attempt < 3; attempt++)
            reasons.Add((await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot))).Message);
        Assert.Contains("would freeze", Assert.Single(reasons));
        Assert.Equal(0, freezes);
    }

    [Fact]
    public async Task A_volume_that_takes_too_long_to_freeze_can_move_to_a_node_that_has_an_instant()
    {
        var time = new FakeTimeProvider();
        using var copy = new CopyFixture(limits: LongBackoff, time: time);
        var held = (await copy.SendAsync(CopyKind.Snapshot)).Mark;
        copy.Write("a", "1");
        Assert.Throws<ReplicationException>(() => copy.Sender.Freeze.Run(Stall(time), LongBackoff.MaxFreeze, null, null, default));
        await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot));
        Assert.Equal(held, copy.ReceivedCopy.Mark);
        Assert.Equal(CopyKind.PreCopy, (await copy.SendAsync(CopyKind.PreCopy)).Mark.Kind);
        Assert.Equal(CopyKind.PreCopy, copy.ReceivedCopy.Mark?.Kind);
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_file_that_grows_while_it_is_read_does_not_prolong_the_copy()
    {
        using var copy = new CopyFixture();
        var megabyte = new string('x', 1 << 20);
        copy.Write("log", megabyte + megabyte);
        copy.Progress = step => File.AppendAllText($"{copy.Data}/log", step.CopiedBytes > 0 ? megabyte + megabyte : "");
        Assert.Equal(2 << 20, (await copy.SendAsync(CopyKind.PreCopy)).TotalBytes);
        copy.Progress = null;
        await copy.SendAsync(CopyKind.Final);
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_limited_copy_takes_its_time_shows_progress_and_can_be_cancelled()
    {
        using var copy = new CopyFixture();
        copy.Change("head -c 3M /dev/urandom >a");
        using var cancel = new CancellationTokenSource();
        copy.Progress = _ => cancel.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copy.SendAsync(new("v", 1, 1, CopyKind.PreCopy), cancel.Token));
        var (seen, began) = (new List<CopyProgress>(), TimeProvider.System.GetTimestamp());
        copy.Progress = seen.Add;
        await copy.SendAsync(new("v", 1, 2, CopyKind.PreCopy, BytesPerSecond: 10 << 20), CancellationToken.None);
        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMilliseconds(150));
        Assert.Equal([0, 1 << 20, 2 << 20, 3 << 20], seen.Select(step => step.CopiedBytes).Distinct());
        Assert.All(seen, step => Assert.Equal(3 << 20, step.TotalBytes));
    }

    /// <summary>Work that lasts until its freeze has ended.</summary>
    private static Action<CancellationToken> Stall(FakeTimeProvider time) => stop =>
    {
        while (!stop.WaitHandle.WaitOne(1))
            time.Advance(TimeSpan.FromMinutes(1));
    };
}
