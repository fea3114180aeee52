using Orchestrator.Manager.Roles;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Tests.Unit.Manager.Roles;

public sealed class AbandonedUpgradeTests
{
    private static readonly SwarmSpec Usual = new()
    {
        Labels = new Dictionary<string, string> { ["team"] = "shop" }, Dispatcher = new() { HeartbeatPeriod = TimeSpan.FromSeconds(1.5) },
    };

    [Fact]
    public void The_leader_puts_the_heartbeat_back_five_minutes_after_the_last_renewal()
    {
        var scene = new Scene(swarm: new() { Id = "swarm", Spec = Usual });
        foreach (var lease in (string[])["first/1", "second/1"])
        {
            scene.Now += TimeSpan.FromMinutes(4);
            Assert.Empty(AbandonedUpgradeLoop.Plan(scene.State, scene.Now).Commands);
            var swarm = scene.State.Swarm!;
            scene.Do(new UpdateSwarm(swarm.Version.Index, UpgradeLabels.Hold(swarm.Spec, lease)) { At = scene.Now });
        }

        var due = AbandonedUpgradeLoop.Plan(scene.State, scene.Now).WakeAt;
        Assert.Equal(scene.Now + TimeSpan.FromMinutes(5), due);
        scene.Do(Assert.Single(AbandonedUpgradeLoop.Plan(scene.State, due!.Value).Commands));

        Assert.Equal(Usual.Labels, scene.State.Swarm!.Spec.Labels);
        Assert.Equal(Usual.Dispatcher, scene.State.Swarm.Spec.Dispatcher);
        Assert.Same(Decision.Nothing, AbandonedUpgradeLoop.Plan(scene.State, due.Value));
    }

    [Fact]
    public void A_period_that_is_long_enough_or_that_an_operator_sets_meanwhile_stays()
    {
        var slow = new SwarmDispatcherOptions { HeartbeatPeriod = TimeSpan.FromMinutes(1) };
        Assert.Equal(slow, UpgradeLabels.Hold(Usual with { Dispatcher = slow }, "first/1").Dispatcher);
        Assert.Equal(slow, UpgradeLabels.Release(UpgradeLabels.Hold(Usual, "first/1") with { Dispatcher = slow }).Dispatcher);
    }
}
