using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class InterruptionTests
{
    [Theory]
    [InlineData(CopyKind.Ahead)]
    [InlineData(CopyKind.Instant)]
    public async Task A_receiver_that_stops_at_any_step_has_the_former_or_the_new_tree_or_no_mark(CopyKind kind)
    {
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            using var copy = new CopyFixture();
            copy.Change("mkdir d; echo 1 >d/a; ln d/a link; echo 2 >z; truncate -s 1M log; echo 3 >>log");
            var former = (await copy.SendAsync(kind)).Mark;
            var formerTree = CopyFixture.Describe(copy.Data);
            copy.Change("echo 4 >>link; mv log a; echo 5 >log; rm -r d; echo 6 >d; echo 7 >>z");
            copy.OnFreeze = () => copy.Change("rm z; mkdir z");
            var left = step;
            copy.Replica.Folder.Step = () => _ = left-- > 0 ? 0 : throw new OperationCanceledException();
            isDone = await Record.ExceptionAsync(() => copy.SendAsync(kind)) is null;
            Assert.Equal(left >= 0, isDone);
            copy.Reopen();
            if (copy.Replica.Mark is not null || kind == CopyKind.Instant)
                Assert.Equal(copy.Replica.Mark == former ? formerTree : CopyFixture.Describe(copy.Data), CopyFixture.Describe(copy.Copy));
            Assert.Equal(CopyKind.Final, (await copy.SendAsync(CopyKind.Final)).Mark.Kind);
        }
    }

    [Fact]
    public async Task A_stream_that_is_cut_or_has_a_flipped_bit_at_any_byte_leaves_the_instant()
    {
        using var copy = new CopyFixture();
        copy.Change("echo 0 >a");
        await copy.SendAsync(CopyKind.Instant);
        copy.Change("echo 1 >a");
        var sent = await copy.SendAsync(CopyKind.Final);
        var tree = CopyFixture.Describe(copy.Data);
        copy.Change("echo 2 >a; echo 3 >b");
        for (var at = 0; at < 2 * sent.SentBytes; at++)
        {
            (copy.CutAt, copy.FlipAt) = (at % 2 == 0 ? at / 2 : null, at % 2 == 0 ? null : at / 2);
            var failure = await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Final));
            Assert.Contains(at % 2 == 0 ? "connection" : "is damaged", failure.Message);
            Assert.Equal(sent.Mark, copy.Replica.Mark);
        }

        Assert.Equal(tree, CopyFixture.Describe(copy.Copy));
    }

    [Fact]
    public async Task A_first_copy_goes_on_with_the_blocks_that_have_arrived()
    {
        using var copy = new CopyFixture();
        copy.Change("head -c 8M /dev/urandom >a");
        copy.CutAt = 6 << 20;
        await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Ahead));
        copy.Reopen();
        Assert.Null(copy.Replica.Mark);
        copy.CutAt = null;
        Assert.InRange((await copy.SendAsync(CopyKind.Ahead)).SentBytes, 2 << 20, 3 << 20);
        copy.AssertEqual();
    }

    [Fact]
    public async Task Another_volume_an_older_epoch_and_a_late_refusal_change_nothing()
    {
        using var copy = new CopyFixture();
        var held = (await copy.SendAsync(CopyKind.Instant)).Mark;
        copy.Change("echo 1 >a");
        var asked = 0;
        copy.Admits = _ => ++asked == 1;
        CopyRequest[] requests = [new("w", 2, 9, CopyKind.Final), new("v", 0, 9, CopyKind.Final), new("v", 2, 9, CopyKind.Final)];
        foreach (var request in requests)
            await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(request, CancellationToken.None));
        Assert.Equal((2, held), (asked, copy.Replica.Mark));
        Assert.Empty(FileTree.Names(copy.Copy));
        copy.Admits = _ => true;
        await copy.SendAsync(new("v", 2, 0, CopyKind.Instant), CancellationToken.None);
        copy.AssertEqual();
    }

    [Fact]
    public async Task An_ahead_copy_keeps_an_instant_and_repairs_a_damaged_block()
    {
        using var copy = new CopyFixture();
        copy.Change("seq 9999 >a");
        await copy.SendAsync(CopyKind.Instant);
        CopyFixture.Bash(copy.Copy, "echo x | dd of=a conv=notrunc status=none; touch -r ../../data/a a");
        var result = await copy.SendAsync(CopyKind.Ahead);
        Assert.Equal((true, CopyKind.Instant), (result.IsRepaired, result.Mark.Kind));
        copy.AssertEqual();
    }

    [Fact]
    public async Task A_final_copy_fails_for_a_file_that_the_replica_has_lost_and_the_next_one_sends_it()
    {
        using var copy = new CopyFixture();
        copy.Change("mkdir d; echo 1 >d/a");
        await copy.SendAsync(CopyKind.Ahead);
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
        Assert.Throws<ReplicationException>(() => copy.Replica.Promote(copy.Data));
        await copy.SendAsync(CopyKind.Final);
        Assert.Throws<ReplicationException>(() => copy.Replica.Promote(copy.Data));
        copy.Replica.Folder.Step = () => _ = step-- > 0 ? 0 : throw new OperationCanceledException();
        Assert.Throws<OperationCanceledException>(() => copy.Replica.Promote($"{copy.Root}/new"));
        copy.Reopen();
        copy.Replica.Promote($"{copy.Root}/new");
        Assert.Null(copy.Replica.Mark);
        copy.Replica.Delete();
        Assert.Equal(CopyFixture.Describe(copy.Data), CopyFixture.Describe($"{copy.Root}/new"));
    }

    [Theory]
    [InlineData("..", "a")]
    [InlineData("a/b", "a")]
    [InlineData("", "a")]
    [InlineData("a", "../a")]
    [InlineData("a", "/a")]
    public void A_name_that_leads_out_of_the_tree_is_refused(string name, string target)
    {
        using var file = UnnamedFile.Create(Path.GetTempPath());
        var output = ChunkWriter.ToFile(file);
        new TreeEntry(1, name, TreeEntry.HardLink) { Target = target }.Write(output);
        output.Flush();
        Assert.Contains("not allowed", Assert.Throws<InvalidDataException>(() => TreeEntry.Read(ChunkReader.FromFile(file, "x"))).Message);
    }
}
