using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class InterruptionTests
{
    [Fact]
    public async Task A_replica_whose_unsynced_stamps_are_empty_after_a_power_cut_takes_the_next_copy()
    {
        using var copy = new CopyFixture();
        copy.Write("file", "first");
        await copy.SendAsync(CopyKind.PreCopy);
        CopyFixture.Bash(copy.ReceivedCopy.Folder.Root, "for manifest in manifests/*; do : >$manifest.stamps; done");
        copy.Write("file", "second");
        await copy.SendAsync(CopyKind.Final);
        copy.AssertEqual();
    }

    [Theory]
    [InlineData(CopyKind.PreCopy)]
    [InlineData(CopyKind.Snapshot)]
    public async Task A_receiver_that_stops_at_any_step_has_the_former_or_the_new_tree_or_no_mark(CopyKind kind)
    {
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            using var copy = new CopyFixture();
            CreateFormerTree(copy);
            var former = (await copy.SendAsync(kind)).Mark;
            var formerTree = CopyFixture.List(copy.Data);
            ChangeFormerTree(copy);
            var left = step;
            copy.ReceivedCopy.Folder.Step = () => _ = left-- > 0 ? 0 : throw new OperationCanceledException();
            isDone = await Record.ExceptionAsync(() => copy.SendAsync(kind)) is null;
            Assert.Equal(left >= 0, isDone);
            copy.Reopen();
            if (copy.ReceivedCopy.Mark is not null || kind == CopyKind.Snapshot)
                Assert.Equal(copy.ReceivedCopy.Mark == former ? formerTree : CopyFixture.List(copy.Data), CopyFixture.List(copy.Copy));
            Assert.Equal(CopyKind.Final, (await copy.SendAsync(CopyKind.Final)).Mark.Kind);
        }
    }

    [Fact]
    public Task A_stream_that_is_cut_or_has_a_flipped_bit_leaves_the_instant() => CopyScenarios.DamageStreamAsync(stride: 7);

    [Fact]
    public async Task The_sender_waits_until_the_receiver_has_synced_a_pass()
    {
        using var copy = new CopyFixture();
        copy.Write("a", "1");
        long? recorded = null;
        copy.OnFreeze = () => recorded = copy.ReceivedCopy.Folder.Record.Bytes;
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.Equal(1, recorded);
    }

    [Fact]
    public async Task A_first_copy_goes_on_with_the_blocks_that_have_arrived()
    {
        using var copy = new CopyFixture();
        copy.Change("head -c 3M /dev/urandom >a");
        copy.CutAt = 5 << 19;
        await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.PreCopy));
        copy.Reopen();
        Assert.Null(copy.ReceivedCopy.Mark);
        copy.CutAt = null;
        Assert.InRange((await copy.SendAsync(CopyKind.PreCopy)).SentBytes, 1 << 19, 3 << 19);
        copy.AssertEqual();
    }

    [Fact]
    public async Task Another_volume_an_older_epoch_and_a_late_refusal_change_nothing()
    {
        using var copy = new CopyFixture();
        var held = (await copy.SendAsync(CopyKind.Snapshot)).Mark;
        copy.Change("echo 1 >a");
        var asked = 0;
        copy.Admits = _ => ++asked == 1;
        CopyRequest[] requests = [new("w", 2, 9, CopyKind.Final), new("v", 0, 9, CopyKind.Final), new("v", 2, 9, CopyKind.Final)];
        foreach (var request in requests)
            await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(request, CancellationToken.None));
        Assert.Equal((2, held), (asked, copy.ReceivedCopy.Mark));
        Assert.Empty(FileTree.Names(copy.Copy));
        copy.Admits = _ => true;
        await copy.SendAsync(new("v", 2, 0, CopyKind.Snapshot), CancellationToken.None);
        copy.AssertEqual();
    }

    [Theory]
    [InlineData(CopyKind.PreCopy)]
    [InlineData(CopyKind.Snapshot)]
    public async Task A_copy_before_a_move_keeps_an_instant_and_repairs_a_damaged_block(CopyKind kind)
    {
        using var copy = new CopyFixture();
        copy.Change("seq 9999 >a");
        await copy.SendAsync(CopyKind.Snapshot);
        CopyFixture.Bash(copy.Copy, "echo x | dd of=a conv=notrunc status=none; touch -r ../../data/a a");
        var result = await copy.SendAsync(new("v", 1, 2, kind) { IsBeforeMove = true }, CancellationToken.None);
        Assert.Equal((true, CopyKind.Snapshot), (result.IsRepaired, result.Mark.Kind));
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_final_copy_fails_for_a_file_that_the_replica_has_lost_and_the_next_one_sends_it()
    {
        using var copy = new CopyFixture();
        copy.Change("mkdir d; echo 1 >d/a");
        await copy.SendAsync(CopyKind.PreCopy);
        File.Delete($"{copy.Copy}/d/a");
        Assert.Contains("/d/a in", (await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Final))).Message);
        await copy.SendAsync(CopyKind.Final);
        copy.AssertEqual();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_promotion_can_be_repeated_after_any_step(int step)
    {
        using var copy = new CopyFixture();
        copy.Change("echo 1 >a");
        Assert.Throws<ReplicationException>(() => copy.ReceivedCopy.Promote(copy.Data));
        await copy.SendAsync(CopyKind.Final);
        Assert.Throws<ReplicationException>(() => copy.ReceivedCopy.Promote(copy.Data));
        copy.ReceivedCopy.Folder.Step = () => _ = step-- > 0 ? 0 : throw new OperationCanceledException();
        Assert.Throws<OperationCanceledException>(() => copy.ReceivedCopy.Promote($"{copy.Root}/new"));
        copy.Reopen();
        copy.ReceivedCopy.Promote($"{copy.Root}/new");
        Assert.Null(copy.ReceivedCopy.Mark);
        copy.ReceivedCopy.Delete();
        Assert.Equal(CopyFixture.List(copy.Data), CopyFixture.List($"{copy.Root}/new"));
    }

    [Theory]
    [InlineData("..", "a")]
    [InlineData("a/b", "a")]
    [InlineData("", "a")]
    [InlineData("a", "../a")]
    [InlineData("a", "/a")]
    public void A_name_that_leads_out_of_the_tree_is_refused(string name, string target) =>
        AssertRefused(new(1, name, TreeEntry.HardLink) { Target = target });

    [Fact]
    public void An_entry_that_the_kernel_cannot_create_is_refused_before_it_is_in_a_log()
    {
        AssertRefused(new(1, new('é', 128), FileKind.Regular));
        AssertRefused(new(1, "a", FileKind.Symlink));
        AssertRefused(new(1, "a", FileKind.Symlink) { Target = new('a', 4096) });
    }

    private static void CreateFormerTree(CopyFixture copy)
    {
        using var data = FileOps.OpenDirectory(copy.Data);
        Directory.CreateDirectory($"{copy.Data}/d");
        copy.Write("d/a", "1");
        copy.Write("z", "2");
        FileOps.MakeHardLink(data, "d/a", data, "link");
        using var log = Inodes.Create(data, "log")!;
        FileBlocks.Write(log, "3"u8, MovedFiles.MinBytes);
    }

    /// <summary>Has a write through a hard link, a large file that is renamed, and names that change their kind.</summary>
    private static void ChangeFormerTree(CopyFixture copy)
    {
        File.AppendAllText($"{copy.Data}/link", "4");
        File.Move($"{copy.Data}/log", $"{copy.Data}/a");
        copy.Write("log", "5");
        Directory.Delete($"{copy.Data}/d", recursive: true);
        copy.Write("d", "6");
        File.AppendAllText($"{copy.Data}/z", "7");
        copy.OnFreeze = () =>
        {
            File.Delete($"{copy.Data}/z");
            Directory.CreateDirectory($"{copy.Data}/z");
            copy.OnFreeze = null;
        };
    }

    private static void AssertRefused(TreeEntry entry)
    {
        using var file = UnnamedFile.Create(Path.GetTempPath());
        var output = ChunkWriter.ToFile(file);
        entry.Write(output);
        output.Flush();
        Assert.Contains("not allowed", Assert.Throws<InvalidDataException>(() => TreeEntry.Read(ChunkReader.FromFile(file, "x"))).Message);
    }
}
