using Orchestrator.Worker.Images.PeerDownloads;

namespace Orchestrator.Tests.Unit.Worker.Images.PeerDownloads;

public sealed class SharingPlanTests
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(100);

    private static readonly FetchSource Manager = new("manager", IsManager: true);

    private static readonly FetchSource Peer = new("peer", IsManager: false);

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(3 << 20, 1 << 20, 3)]
    [InlineData((3 << 20) + 1, 1 << 20, 4)]
    [InlineData(1L << 30, 2 << 20, 512)]
    [InlineData(100L << 30, 4 << 20, 25600)]
    public void A_layer_is_divided_by_its_size(long size, int first, int count)
    {
        var grid = new ChunkGrid(size);
        Assert.Equal((first, count), (grid.LengthOf(0), grid.Count));
        Assert.Equal(size, Enumerable.Range(0, count).Sum(p => (long)grid.LengthOf(p)));
    }

    [Fact]
    public void A_set_of_chunks_is_read_as_it_was_written_and_nothing_else()
    {
        var grid = new ChunkGrid(19 << 20);
        Assert.Equal([0, 7, 8, 18], grid.Read(grid.Write([0, 7, 8, 18])));
        Assert.Null(grid.Read(""));
        Assert.Null(grid.Read("ff"));
        Assert.Null(grid.Read("zzzzzz"));
    }

    [Fact]
    public void The_chunk_that_was_sent_least_often_is_sent()
    {
        Assert.Equal(2, SendPlan.ChooseChunk([0, 1, 2, 3], [true, true, true, true], [1, 1, 0, 0]));
        Assert.Equal(0, SendPlan.ChooseChunk([0, 1, 2, 3], [true, true, false, false], [1, 1, 0, 0]));
        Assert.Null(SendPlan.ChooseChunk([3], [true, true, true, false], [0, 0, 0, 0]));
    }

    [Fact]
    public void Each_node_learns_of_the_next_ones()
    {
        Assert.Equal(["c", "d"], SendPlan.Others(["d", "a", "b", "c"], "b", 2));
        Assert.Equal(["a", "b"], SendPlan.Others(["d", "a", "b", "c"], "d", 2));
        Assert.Empty(SendPlan.Others(["a"], "a", 2));
    }

    [Fact]
    public void Another_node_is_asked_before_a_manager_and_for_what_nobody_sends()
    {
        var plan = FetchPlan.Next([1, 2, 3], [new(2, "manager", Now)], [Manager, Peer], default, Now);
        Assert.Equal("peer", plan.Ask);
        Assert.Equal([1, 3], plan.Wanted);
        Assert.Equal(
            "manager", FetchPlan.Next([1, 2, 3], [], [Manager, Peer with { RetryAt = Now + FetchPlan.ClaimTimeout }], default, Now).Ask);
    }

    [Fact]
    public void Only_one_node_at_a_time_chooses_a_chunk_but_a_silent_one_does_not_hold_up_the_others()
    {
        var asked = Now - (FetchPlan.ClaimTimeout / 2);
        var plan = FetchPlan.Next([1, 2], [], [Manager, Peer], new(asked, default), Now);
        Assert.Null(plan.Ask);
        Assert.Equal(asked + FetchPlan.ClaimTimeout, plan.WakeAt);
        Assert.Equal("manager", FetchPlan.Next([1, 2], [], [Manager, Peer with { Busy = 1 }], new(asked, default), plan.WakeAt).Ask);
    }

    [Fact]
    public void A_late_chunk_is_also_asked_of_another_node()
    {
        var second = TimeSpan.FromSeconds(1);
        InFlightChunk[] coming = [new(7, "peer", Now - (2 * second)), new(8, "peer", Now)];
        FetchSource[] sources = [Manager, Peer with { Busy = 1 }];
        var plan = FetchPlan.Next([7, 8], coming, sources, new(null, second / 10), Now);
        Assert.Equal("manager", plan.Ask);
        Assert.Equal([7], plan.Wanted);
        Assert.Null(FetchPlan.Next([7, 8], coming, sources, new(null, second), Now).Ask); // it is not late where all are slow
    }

    [Theory]
    [InlineData(1, 1.1)]
    [InlineData(4, 1.2)]
    [InlineData(12, 1.3)]
    public void A_layer_reaches_many_nodes_in_little_more_than_the_time_for_one(int nodes, double max)
    {
        var world = new SharingWorld(nodes, chunks: 256);
        Assert.InRange(world.Run(), 0.99, max);
    }

    [Fact]
    public void The_others_replace_a_node_that_stops_sending()
    {
        var world = new SharingWorld(nodes: 4, chunks: 256) { StopsAt = (Node: 2, Share: 0.5) };
        Assert.InRange(world.Run(), 1, 1.5);
    }
}
