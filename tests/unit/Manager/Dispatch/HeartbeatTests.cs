using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class HeartbeatTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly Heartbeats heartbeats = new();

    [Fact]
    public void A_node_is_late_after_three_periods_without_a_word()
    {
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.Heard(new("b"), Second * 2, Second);
        Assert.Equal(Second * 4, heartbeats.Next);
        Assert.Empty(heartbeats.TakeLate(Second * 3.9));
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 4));
        Assert.Empty(heartbeats.TakeLate(Second * 4.5));
        heartbeats.Heard(new("b"), Second * 4.9, Second);
        Assert.Empty(heartbeats.TakeLate(Second * 7));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(100, 1)]
    [InlineData(1000, 10)]
    [InlineData(10_000, 100)]
    public void The_period_grows_so_that_the_leader_is_asked_no_more_than_so_often(int nodes, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), HeartbeatRate.Period(Second, nodes));

    [Fact]
    public void A_longer_period_that_was_asked_for_stays() => Assert.Equal(Second * 5, HeartbeatRate.Period(Second * 5, 100));

    [Theory]
    [InlineData(10.003, 1, 0.99, 11)]
    [InlineData(9.997, 1, 0.99, 11)]
    [InlineData(10.4, 1, 0, 11)]
    [InlineData(10.6, 1, 0.5, 11.5)]
    [InlineData(10.01, 0.1, 0.5, 10.1)]
    [InlineData(10.2, 100, 0.5, 105)]
    public void Heartbeats_are_due_together_after_about_one_period(double now, double period, double jitter, double due)
    {
        var delay = Heartbeats.NextDelay(Second * now, Second * period, jitter);
        Assert.Equal(due, now + delay.TotalSeconds, precision: 6);
    }

    [Fact]
    public void A_manager_that_stood_still_blames_nobody()
    {
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.Extend(Second * 60);
        Assert.Empty(heartbeats.TakeLate(Second * 63));
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 64));
    }

    [Fact]
    public void The_grace_period_of_a_new_leader_lasts_while_nodes_still_arrive()
    {
        heartbeats.Begin([new("a"), new("b"), new("c")], Second * 6);
        Assert.Equal(Second * 6, heartbeats.Next);
        heartbeats.Heard(new("a"), Second * 5.5, Second);
        heartbeats.Heard(new("b"), Second * 6.25, Second);
        heartbeats.Heard(new("a"), Second * 7, Second); // not an arrival
        Assert.Empty(heartbeats.TakeLate(Second * 7));
        Assert.Equal([new NodeId("c")], heartbeats.TakeLate(Second * 7.25));
    }

    [Fact]
    public void A_node_that_loses_its_new_session_is_not_down_while_others_still_wait_for_theirs()
    {
        heartbeats.Begin([new("a"), new("b"), new("c")], Second * 6);
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.Heard(new("b"), Second, Second);
        Assert.Empty(heartbeats.TakeLate(Second * 5));
        heartbeats.Heard(new("a"), Second * 5, Second);
        Assert.Equal([new NodeId("b"), new NodeId("c")], heartbeats.TakeLate(Second * 6));
    }

    [Fact]
    public void A_node_that_arrives_just_after_the_grace_period_is_being_marked_until_the_entry_is_applied()
    {
        NodeId late = new("late"), silent = new("silent");
        heartbeats.Begin([late, silent], Second * 6);
        heartbeats.Heard(silent, Second, Second);
        var down = heartbeats.TakeLate(Second * 6);
        heartbeats.Heard(late, Second * 6.1, Second);
        Assert.Equal([late], down.Where(heartbeats.IsBeingMarkedUnheard));
        heartbeats.MarkedDown(down);
        Assert.False(heartbeats.IsBeingMarkedUnheard(late));
    }

    [Fact]
    public void A_new_leader_waits_only_three_periods_for_a_manager_that_is_silent_in_raft()
    {
        heartbeats.Begin([new("former"), new("worker")], Second * 6);
        heartbeats.Heard(new("worker"), Second * 2, Second);
        heartbeats.SilentInRaft([new("former")], Second * 3);
        Assert.Empty(heartbeats.TakeLate(Second * 2.9));
        Assert.Equal([new NodeId("former")], heartbeats.TakeLate(Second * 3));
    }

    [Fact]
    public void A_silent_manager_is_not_late_before_the_workers_that_may_be_cut_off_with_it()
    {
        heartbeats.Begin([new("former"), new("worker")], Second * 6);
        heartbeats.SilentInRaft([new("former")], Second * 3);
        Assert.Empty(heartbeats.TakeLate(Second * 5.9));
        Assert.Equal([new NodeId("former"), new NodeId("worker")], heartbeats.TakeLate(Second * 6));
    }

    [Fact]
    public void Only_a_large_cluster_spreads_its_search_for_a_leader_and_has_time_for_it()
    {
        Assert.Equal((TimeSpan.Zero, Second * 6), (Heartbeats.Spread(100), Heartbeats.Grace(Second, 100)));
        Assert.Equal((Second * 100, Second * 404), (Heartbeats.Spread(10_000), Heartbeats.Grace(Second * 100, 10_000)));
    }

    [Fact]
    public void A_node_that_was_heard_is_not_expected_again()
    {
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.Expect(new("a"), Second * 100);
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 4));
    }

    [Fact]
    public void Replies_in_raft_before_the_deadline_do_not_delay_the_loss_of_a_dead_manager()
    {
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.HeardInRaft(new("a"), Second * 3, Second, limit: Second * 30);
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 4));
        heartbeats.HeardInRaft(new("a"), Second * 5, Second, limit: Second * 30);
        Assert.Null(heartbeats.Next);
    }

    [Fact]
    public void An_overdue_manager_is_late_three_periods_after_its_last_reply_in_raft()
    {
        heartbeats.Heard(new("a"), Second, Second);
        heartbeats.HeardInRaft(new("a"), Second * 4, Second, limit: Second * 30);
        heartbeats.HeardInRaft(new("a"), Second * 6, Second, limit: Second * 30);
        Assert.Empty(heartbeats.TakeLate(Second * 8.9));
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 9));
        Assert.Equal(Second * 5, heartbeats.OverdueFor(new("a"), Second * 9));
    }

    [Fact]
    public void A_manager_that_a_new_leader_hears_only_in_raft_has_had_no_session_in_the_term()
    {
        heartbeats.Begin([new("a"), new("b")], Second * 6);
        heartbeats.HeardInRaft(new("a"), Second * 6, Second, limit: Second * 30);
        Assert.Equal([new NodeId("b")], heartbeats.TakeLate(Second * 6));
        Assert.Equal((true, false), (heartbeats.IsUnheard(new("a")), heartbeats.IsBeingMarkedUnheard(new("a"))));
        Assert.Equal([new NodeId("a")], heartbeats.TakeLate(Second * 9));
        Assert.True(heartbeats.IsBeingMarkedUnheard(new("a")));
    }
}
