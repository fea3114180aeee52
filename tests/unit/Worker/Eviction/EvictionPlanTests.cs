using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

public sealed class EvictionPlanTests
{
    private MemoryScene node = new();

    [Theory]
    [InlineData("db", 0.9, 0, true)]
    [InlineData("kswapd", 0.9, 0, false)] // the host's stalls include the reclaim in the background
    [InlineData("db", 0.2, 0, false)]
    [InlineData("leak", 0.9, 0, false)] // it harms only itself
    [InlineData("db", 0.4, 2000, false)] // swap does its work
    [InlineData("db", 0.9, 2000, true)]
    public void The_program_that_grew_is_evicted_when_others_wait(string waiter, double share, int swap, bool isEvicted)
    {
        node = new() { Swap = swap };
        Grow();
        node.Waits[waiter] = share;
        node.Run(20);
        Assert.Equal(isEvicted ? ["leak"] : [], node.Evicted);
    }

    [Fact]
    public void A_peak_that_fits_evicts_nothing()
    {
        Grow();
        node.Run(600);
        Assert.Empty(node.Evicted);
        Assert.False(node.WasShort);
    }

    [Fact]
    public void A_short_stall_evicts_nothing()
    {
        Grow();
        node.Waits["db"] = 1;
        node.Run(1);
        node.Waits.Clear();
        node.Run(60);
        Assert.Empty(node.Evicted);
    }

    [Fact]
    public void The_waits_of_a_container_at_its_own_limit_do_not_count()
    {
        node.Hold("search", 5, user => user with { IsAtOwnLimit = true });
        node.Waits["search"] = 1;
        Grow();
        node.Run(600);
        Assert.Empty(node.Evicted);
        Assert.False(node.WasShort);
    }

    [Fact]
    public void A_shortage_that_no_container_explains_is_only_reported()
    {
        node.Hold("db", 600);
        node.Hold("queue", 30);
        node.Waits["db"] = 0.9;
        node.Run(60, time => node.Outside = 6 * time);
        Assert.Empty(node.Evicted);
        Assert.True(node.WasShort);
    }

    [Fact]
    public void Builds_give_way_first_then_previews_and_then_the_program_that_grew()
    {
        node.Hold(MemoryUser.BuildName, 13, user => user with { IsDisposable = true });
        node.Hold("preview", 15, user => user with { IsDisposable = true });
        Grow();
        node.Waits["db"] = 0.9;
        node.Run(60);
        Assert.Equal([MemoryUser.BuildName, "preview", "leak"], node.Evicted);
    }

    [Fact]
    public void Production_does_not_give_way_for_a_preview_that_waits()
    {
        node.Hold("preview", 5, user => user with { IsDisposable = true });
        Grow();
        node.Waits["preview"] = 0.9;
        node.Run(60);
        Assert.Empty(node.Evicted);
    }

    [Fact]
    public void A_container_that_its_user_has_exempted_stays_and_so_do_its_neighbours()
    {
        node.Hold("leak", 0, user => user with { IsExempt = true });
        Grow();
        node.Waits["db"] = 0.9;
        node.Run(60);
        Assert.Empty(node.Evicted);
    }

    /// <summary>The service "leak" takes the node to 96.5%.</summary>
    private void Grow()
    {
        node.Hold("db", 600);
        node.Hold("queue", 30);
        node.Run(33.5, time => node.Set("leak", 10 * time));
    }
}
