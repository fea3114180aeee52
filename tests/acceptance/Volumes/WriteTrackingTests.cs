using System.IO.Hashing;
using Orchestrator.Linux;
using Orchestrator.Linux.Tracing;
using Orchestrator.Tests.Unit.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// Copies that rely on this kernel's reports of writes, on file systems that the tests mount. <c>scripts/prove-hosts writes</c> runs them
/// on stock kernels.
/// </summary>
public sealed class WriteTrackingTests : IDisposable
{
    private const string Ext4 = "ext4 -b 4096", Xfs = "xfs";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;
    private readonly List<string> missed = [], unavailable = [];
    private readonly ManualClock clock = new();
    private readonly VolumeWrites writes;

    public WriteTrackingTests()
    {
        writes = new(new(clock), clock) { Missed = missed.Add, Unavailable = unavailable.Add };
        writes.Start();
    }

    /// <summary>Each round has one way of writing, so that no other one's event hides a missing one.</summary>
    [Theory]
    [InlineData(Ext4, "defaults", 1ul)]
    [InlineData("ext4 -b 1024", "nodelalloc", 2ul)]
    [InlineData(Xfs, "defaults", 3ul)]
    public async Task Replicas_with_different_bases_have_every_write_of_a_random_writer(string type, string options, ulong seed)
    {
        using var copy = Mount(type, options);
        using var memory = new CopyFixture();
        using var writer = new RandomFileWriter(copy.Data, seed);
        using var turn = new SemaphoreSlim(1);
        ReceivedCopy[] replicas = [memory.ReceivedCopy, ReceivedCopy.Open(Path.Combine(memory.Root, "rare"))];
        var (way, frozen) = (0, "");
        copy.OnThaw = () => turn.Release();
        copy.OnFreeze = () =>
        {
            turn.Wait();
            writer.Change(way);
            writer.AwaitWrite();
            frozen = Contents(copy.Data);
        };
        for (var round = 0; round < 5 * writer.Ways.Length; round++)
        {
            (way, copy.ReceivedCopy) = (round / 5, replicas[round % 7 == 0 ? 1 : 0]);
            clock.Advance(TimeSpan.FromHours(round % 5 == 4 ? 24 : 0));
            var sending = copy.SendAsync(CopyKind.Snapshot);
            for (var changes = 0; changes < 40 && !sending.IsCompleted; changes++)
            {
                await turn.WaitAsync();
                writer.Change(way);
                turn.Release();
                await Task.Delay(TimeSpan.FromMilliseconds(changes % 2), TimeProvider.System);
            }

            await sending;
            Assert.True(frozen == Contents(copy.Copy) && missed.Count == 0, $"{round}: {writer.Ways[way].Name}, {missed.Count} missed");
        }

        await copy.SendAsync(CopyKind.Final);
        Assert.Equal(Contents(copy.Data), Contents(copy.Copy));
        Assert.Empty(unavailable);
    }

    [Theory]
    [InlineData(Ext4, "check")]
    [InlineData(Xfs, "check")]
    [InlineData(Ext4, "move")]
    [InlineData(Ext4, "restart")]
    [InlineData(Ext4, "bpf")]
    public async Task A_block_without_an_event_is_not_read_until_the_log_is_checked_or_gone(string type, string occasion)
    {
        using var copy = Mount(type);
        using var memory = new CopyFixture();
        copy.ReceivedCopy = memory.ReceivedCopy;
        copy.Change("{ head -c 3M /dev/urandom; echo the content; } >table; sync table");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.Change($"""
            at=$(grep -m1 -abo 'the content' {folder}/image | cut -d: -f1)
            printf T | dd of={folder}/image bs=1 seek=$at conv=notrunc status=none
            dd if=table iflag=nocache count=0 status=none
            echo written | dd of=table conv=notrunc status=none
            """);
        copy.CutAt = 2000;
        await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot));
        copy.CutAt = null;
        foreach (var kind in new[] { CopyKind.Snapshot, CopyKind.Final })
        {
            await copy.SendAsync(kind);
            Assert.Equal("written\nthe content\n", CopyFixture.Bash(copy.Copy, "head -c 8 table; tail -c 12 table"));
        }

        if (occasion == "restart")
            writes.Stop();
        if (occasion == "bpf") // r0 = 0 and exit, loaded for a moment: it could have hidden any event
            BpfProgram.Load(BpfProgram.TypeTracepoint, [0xb7, 0x95]).Dispose();
        for (var step = 0; step < (occasion == "check" ? 12 : 1); step++)
        {
            clock.Advance(TimeSpan.FromHours(2));
            await copy.SendAsync(occasion == "move" ? CopyKind.PreCopy : CopyKind.Snapshot);
        }

        copy.AssertEqual();
        Assert.Equal(occasion is "restart" or "bpf" ? "" : "table", string.Join(' ', missed));
    }

    [Theory]
    [InlineData(Ext4)]
    [InlineData(Xfs)]
    public async Task A_volume_is_found_unchanged_after_a_quiet_copy_and_changed_after_every_way_of_writing(string type)
    {
        using var copy = Mount(type);
        using var writer = new RandomFileWriter(copy.Data, seed: 4);
        copy.Change("mkdir d; echo small >d/small; ln -s d link");
        string[] scripts = ["touch -r d/small ../time; echo SMALL >d/small; touch -r ../time d/small", "rm link; touch -r ../time .", ": >d/new"];
        for (var way = 0; way < writer.Ways.Length + scripts.Length; way++)
        {
            var last = await copy.SendAsync(CopyKind.Snapshot);
            for (var copies = 1; !await copy.Sender.IsUnchangedAsync(last, CancellationToken.None); copies++)
            {
                Assert.True(copies < 1000, "the volume never comes to rest");
                last = await copy.SendAsync(CopyKind.Snapshot);
            }

            if (way < writer.Ways.Length)
                writer.Change(way);
            else
                copy.Change(scripts[way - writer.Ways.Length]);
            writer.AwaitWrite();
            Assert.True(!await copy.Sender.IsUnchangedAsync(last, CancellationToken.None) || writer.Ways[way].Name == "rename", $"way {way}");
        }
    }

    [Fact]
    public async Task A_full_disk_keeps_the_changes_of_an_instant_in_memory()
    {
        using var copy = Mount(Ext4);
        using var memory = new CopyFixture();
        copy.ReceivedCopy = memory.ReceivedCopy;
        copy.Change("head -c 12M /dev/urandom >table; sync table; fallocate -l $(($(df -B1 --output=avail . | tail -1) - 2000000)) ../filler");
        copy.OnFreeze = () => copy.Change("head -c 12M /dev/urandom | dd of=table bs=1M conv=notrunc status=none");
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.Equal((true, Contents(copy.Data)), (copy.Sender.HasFullDisk, Contents(copy.Copy)));
    }

    [Fact]
    public async Task A_file_system_that_fails_the_probe_is_named_once_and_read_in_full()
    {
        using var copy = Mount($"{Ext4} -O ^extent,^64bit");
        for (var round = 0; round < 3; round++)
        {
            clock.Advance(TimeSpan.FromHours(1));
            copy.Change("head -c 2M /dev/urandom >table");
            await copy.SendAsync(CopyKind.Snapshot);
            copy.AssertEqual();
        }

        Assert.Contains("no extents", Assert.Single(unavailable));
    }

    [Fact]
    public async Task A_freeze_that_finds_too_much_to_read_gives_way_to_another_pass()
    {
        using var copy = Mount(Ext4, limits: CopyFixture.Patient with { MaxRoundBytes = 1 << 20 });
        var freezes = 0;
        copy.Change("truncate -s 2M table");
        copy.OnFreeze = () => copy.Change(++freezes == 1 ? "head -c 2M /dev/urandom >table" : "echo 1 >>table");
        await using var snapshot = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
        Assert.Equal((2, Contents(copy.Data)), (freezes, Contents(snapshot.Folder)));
    }

    [Fact]
    public void An_overflow_is_known_without_a_further_event()
    {
        using var copy = Mount(Ext4);
        using var events = new FileWriteEvents(copy.Data, _ => { });
        Assert.True(events.SeesAll());
        copy.Change("taskset -c $(cut -d' ' -f39 /proc/self/stat) dd if=/dev/zero of=log bs=1 count=100000 status=none");
        Assert.False(events.Drain());
    }

    public void Dispose()
    {
        writes.Stop();
        CopyFixture.Bash(folder, "if mountpoint -q disk; then umount -l disk; fi");
        Directory.Delete(folder, recursive: true);
    }

    /// <summary>Without holes: preallocated space is one only while it is not in the page cache.</summary>
    private static string Contents(string tree) => string.Join(' ', FileTree.Names(tree).Order(StringComparer.Ordinal)
        .Select(name => $"{name}:{XxHash3.HashToUInt64(File.ReadAllBytes(Path.Combine(tree, name)))}"));

    private CopyFixture Mount(string type, string options = "defaults", CopyLimits? limits = null)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists($"/sbin/mkfs.{type.Split(' ')[0]}"), "needs root and mkfs");
        CopyFixture.Bash(folder, $"mkdir disk; truncate -s 400M image; /sbin/mkfs.{type} -q image; mount -o loop,{options} image disk");
        limits ??= CopyFixture.Patient with { Settling = TimeSpan.FromMilliseconds(50) };
        return new(Path.Combine(folder, "disk"), limits, writes: writes);
    }

    private sealed class ManualClock : TimeProvider
    {
        private long ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => ticks;

        internal void Advance(TimeSpan span) => ticks += span.Ticks;
    }
}
