using Orchestrator.Tests.Unit.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Copies on file systems that the tests mount, and the long variants of unit tests.</summary>
public sealed class ReplicationTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;

    private string Disk => Path.Combine(folder, "disk");

    [Theory]
    [InlineData("xfs", "true", false)]
    [InlineData("btrfs", "true", false)]
    [InlineData("btrfs", "rmdir data; btrfs subvolume create data", false)]
    [InlineData("btrfs", "rmdir data; btrfs subvolume create data; btrfs subvolume create data/d", false)]
    [InlineData("btrfs", "chattr +C data", true)]
    public async Task A_copy_and_a_snapshot_have_the_instant_of_the_freeze(string type, string preparation, bool isCopied)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists($"/sbin/mkfs.{type}"), $"needs root and mkfs.{type}");
        CopyFixture.Bash(folder, $"mkdir disk; truncate -s 400M image; /sbin/mkfs.{type} -q image; mount -o loop image disk");
        using var copy = new CopyFixture(Disk);
        CopyFixture.Bash(copy.Root, preparation);
        copy.Change("mkdir -p d; seq 500000 >d/table; echo 1 >small; : >empty; ln small link; truncate -s 1G sparse");
        var frozen = "";
        copy.OnFreeze = () =>
        {
            copy.Change("date +%N | tee -a small | dd of=d/table bs=1 seek=70000 conv=notrunc status=none");
            frozen = CopyFixture.Describe(copy.Data);
        };
        copy.OnThaw = () => copy.Change("date +%N | tee small | dd of=d/table conv=notrunc status=none");
        for (var round = 0; round < 2; round++)
        {
            var result = await copy.SendAsync(CopyKind.Snapshot);
            Assert.Equal(frozen, CopyFixture.Describe(copy.Copy));
            Assert.True(round == 0 || result.SentBytes < 50_000);
            var snapshot = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
            await using (snapshot)
                Assert.Equal(frozen, CopyFixture.Describe(snapshot.Folder));
            // Clones are deleted with the snapshot. A local copy stays as the base of the next one.
            Assert.Equal(isCopied, Directory.Exists(snapshot.Folder));
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    public async Task A_target_without_space_keeps_its_instant_and_says_what_to_do(int megabytes)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        CopyFixture.Bash(folder, "mkdir disk; mount -t tmpfs -o size=5m tmpfs disk");
        using var copy = new CopyFixture();
        copy.ReceivedCopy = ReceivedCopy.Open(Path.Combine(Disk, "replica"));
        foreach (var isFirst in new[] { true, false })
        {
            var (mark, tree) = (copy.ReceivedCopy.Mark, CopyFixture.Describe(copy.Data));
            copy.Change($"head -c {(isFirst ? 9 : megabytes)}M /dev/urandom >a");
            var failure = await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot));
            Assert.Contains("free some space", failure.Message);
            Assert.InRange(failure.Needs!.Bytes, 4 << 20, 10 << 20); // no less than this disk has, even if the volume is smaller
            Assert.Equal(mark, copy.ReceivedCopy.Mark);
            Assert.True(isFirst || tree == CopyFixture.Describe(copy.Copy));
            // A process that another test is starting can keep the deleted redo log open until its exec.
            await Wait.UntilAsync(() => Task.Run(() => Assert.InRange(new DriveInfo(Disk).AvailableFreeSpace, 4 << 20, 5 << 20)));
            copy.Change("seq 9999 >a");
            await copy.SendAsync(CopyKind.Snapshot);
            copy.AssertEqual();
        }
    }

    [Fact]
    public async Task A_block_that_is_right_only_in_the_page_cache_is_sent_again()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        CopyFixture.Bash(folder, "mkdir disk; truncate -s 20M image; /sbin/mkfs.ext4 -q -b 4096 image; mount -o loop image disk");
        using var copy = new CopyFixture();
        copy.ReceivedCopy = ReceivedCopy.Open(Path.Combine(Disk, "replica"));
        copy.Write("a", "the content");
        await copy.SendAsync(CopyKind.Snapshot);
        CopyFixture.Bash(folder, "echo x | dd of=image bs=1 conv=notrunc status=none seek=$(grep -abo 'the content' image | cut -d: -f1)");
        Assert.True((await copy.SendAsync(CopyKind.PreCopy)).IsRepaired);
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_large_directory_is_copied_and_deleted_in_parts()
    {
        using var copy = new CopyFixture();
        copy.Change("mkdir d; cd d; for n in {1..40000}; do echo $n >$n; done");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.AssertEqual();
        copy.Change("rm -r d");
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.Empty(Directory.GetFileSystemEntries(copy.Copy));
    }

    [Theory]
    [InlineData(1ul, CopyKind.PreCopy)]
    [InlineData(2ul, CopyKind.Snapshot)]
    [InlineData(3ul, CopyKind.Final)]
    public Task A_replica_follows_many_random_changes_as_tar_sees_them(ulong seed, CopyKind kind) =>
        CopyScenarios.FollowRandomChangesAsync(seed, kind, rounds: 60, CopyFixture.Describe);

    [Fact]
    public Task A_stream_that_is_cut_or_has_a_flipped_bit_at_any_byte_leaves_the_instant() => CopyScenarios.DamageStreamAsync(stride: 1);

    public void Dispose()
    {
        CopyFixture.Bash(folder, "if mountpoint -q disk; then umount -l disk; fi");
        Directory.Delete(folder, recursive: true);
    }
}
