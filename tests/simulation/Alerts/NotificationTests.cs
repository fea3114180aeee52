using System.Net;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Simulation.Alerts.AlertLab;

namespace Orchestrator.Tests.Simulation.Alerts;

/// <summary>The deliveries of alerts, under faults of receivers and leaders.</summary>
public sealed class NotificationTests
{
    private const string Down = "firing warning node host-4 is down", Back = "resolved warning node host-4 is down";

    [Fact]
    public void A_problem_is_announced_once_when_it_has_lasted_and_once_when_it_has_ended()
    {
        var lab = new AlertLab(First);
        var began = lab.Now;
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(3600);
        var ended = lab.Now;
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(3600);

        Assert.Equal([Down, Back], lab.Lines());
        Assert.InRange((lab.Taken[0].At - began).TotalSeconds, 30, 36);
        Assert.InRange((lab.Taken[1].At - ended).TotalSeconds, 30, 36);
        Assert.Equal((0, 0), (lab.State.Alerts.Count, lab.State.Notifications.Count));
    }

    [Fact]
    public void A_short_problem_and_a_short_recovery_send_and_write_nothing()
    {
        var lab = new AlertLab(First);
        Flap(NodeState.Down, NodeState.Ready);
        Assert.Empty(lab.Taken);

        lab.SetNode(4, NodeState.Down);
        lab.RunFor(60);
        Flap(NodeState.Ready, NodeState.Down);
        var index = lab.State.Index;
        lab.RunFor(3600);
        Assert.Equal([Down], lab.Lines());
        Assert.Equal(index, lab.State.Index);

        void Flap(NodeState briefly, NodeState otherwise)
        {
            for (var i = 0; i < 5; i++)
            {
                lab.SetNode(4, briefly);
                lab.RunFor(20);
                lab.SetNode(4, otherwise);
                lab.RunFor(20);
            }
        }
    }

    [Fact]
    public void A_change_of_leader_at_any_moment_loses_nothing_and_repeats_only_a_request_in_flight_with_its_id()
    {
        var repeated = 0;
        for (var tenths = 1; tenths < 400; tenths += tenths < 290 ? 20 : 1)
        {
            var lab = new AlertLab(First);
            foreach (var state in new[] { NodeState.Down, NodeState.Ready })
            {
                lab.SetNode(4, state);
                lab.RunFor(tenths / 10.0);
                lab.ChangeLeader();
                lab.RunFor(100);
            }

            Assert.Equal([Down, Back], lab.Taken.DistinctBy(delivery => delivery.Id).SelectMany(delivery => delivery.Alerts));
            Assert.Equal(2, lab.Taken.DistinctBy(delivery => delivery.Body).Count());
            repeated += lab.Taken.Count - 2;
        }

        Assert.InRange(repeated, 1, 8);
    }

    [Theory]
    [InlineData(500, "status 500")]
    [InlineData(404, "status 404: check its URL")]
    [InlineData(0, "has not responded within 10 s")]
    public void A_failing_receiver_delays_no_other_is_reported_and_gets_everything_in_order_later(int status, string reason)
    {
        var lab = new AlertLab(First, Second);
        lab.Respond = host => host == Second ? new(HttpStatusCode.OK) : status == 0 ? null : new((HttpStatusCode)status);
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(600);
        lab.ChangeLeader();
        lab.RunFor(1);
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(3000);

        Assert.Equal([Down, Back], lab.Lines(Second));
        Assert.Contains(reason, Assert.Single(lab.Conditions), StringComparison.Ordinal);
        Assert.DoesNotContain("/key", Assert.Single(lab.Conditions), StringComparison.Ordinal);
        Assert.InRange(lab.Attempts.Count, 50, 80);

        lab.Respond = _ => new(HttpStatusCode.NoContent);
        lab.RunFor(80);
        Assert.Equal([Down, Back], lab.Lines());
        Assert.Empty(lab.Conditions);
    }

    [Fact]
    public void Retry_After_is_obeyed_and_a_refused_message_does_not_block_the_next_one()
    {
        var lab = new AlertLab(First);
        lab.Respond = _ => lab.Attempts.Count switch
        {
            1 => new(HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(90)) } },
            2 => new(HttpStatusCode.BadRequest),
            _ => new(HttpStatusCode.OK),
        };
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(600);
        Assert.InRange((lab.Attempts[1] - lab.Attempts[0]).TotalSeconds, 90, 91);
        Assert.Contains("is dropped", Assert.Single(lab.Conditions), StringComparison.Ordinal);

        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(60);
        Assert.Equal([Back], lab.Lines());
    }

    [Fact]
    public void A_new_receiver_gets_the_alerts_that_fire_and_without_receivers_nothing_is_kept()
    {
        var lab = new AlertLab(First) { Respond = host => new(host == First ? HttpStatusCode.NotFound : HttpStatusCode.OK) };
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(60);
        lab.Configure(Second);
        lab.RunFor(5);
        Assert.Equal([Down], lab.Lines(Second));
        Assert.Empty(lab.Conditions);

        lab.Configure();
        Assert.Equal((null, 0, 0), (lab.State.Swarm!.Spec.Notifications, lab.State.Alerts.Count, lab.State.Notifications.Count));
    }

    [Fact]
    public void A_quorum_without_a_spare_is_announced_by_the_leader_and_a_lost_one_by_a_single_manager()
    {
        var lab = new AlertLab(First) { Reachable = 2 };
        lab.RunFor(60);
        lab.Reachable = 1;
        lab.RunFor(600);
        lab.Reachable = 3;
        lab.RunFor(60);

        Assert.Equal(
            [
                "firing warning the quorum is at risk", "firing critical manager host-1 finds no leader",
                "resolved critical manager host-1 finds no leader", "resolved warning the quorum is at risk",
            ],
            lab.Lines());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_alert_about_a_missing_leader_ends_after_a_restart_and_without_its_sender(bool isSenderLost)
    {
        var root = Directory.CreateTempSubdirectory("orch-alerts-");
        try
        {
            root.CreateSubdirectory("1");
            root.CreateSubdirectory("2");
            var lab = new AlertLab(root, [First]) { Reachable = 1 };
            lab.RunFor(60);
            lab.Restart();
            lab.RunFor(60);
            if (isSenderLost)
                lab.ForceNewCluster();
            else
                lab.Reachable = 3;
            lab.RunFor(60);
            Assert.Equal(
                ["firing critical manager host-1 finds no leader", "resolved critical manager host-1 finds no leader"], lab.Lines());
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }
}
