using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Alerts;

public sealed class HeartbeatTests
{
    [Fact]
    public void The_monitor_is_called_each_minute_and_on_its_fail_path_while_an_alert_fires()
    {
        var lab = new AlertLab();
        SetMonitor(lab, $"https://{AlertLab.Monitor}/ping/key?tag=a");
        lab.RunFor(70);
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(60);
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(60);
        Assert.Equal(["/ping/key?tag=a", "/ping/key?tag=a", "/ping/key/fail?tag=a", "/ping/key?tag=a"], lab.Heartbeats);
    }

    [Fact]
    public void The_monitor_outlasts_a_change_of_receivers_and_of_the_leader_until_it_is_removed()
    {
        var lab = new AlertLab(AlertLab.First);
        SetMonitor(lab, $"https://{AlertLab.Monitor}/ping");
        lab.Configure();
        lab.ChangeLeader();
        lab.RunFor(10);
        lab.Heartbeats.Clear();
        lab.RunFor(120);
        SetMonitor(lab, "");
        lab.RunFor(120);
        Assert.Equal((2, null), (lab.Heartbeats.Count, lab.State.Swarm!.Spec.Notifications));
    }

    private static void SetMonitor(AlertLab lab, string url)
    {
        var spec = lab.State.Swarm!.Spec;
        var config = (spec.Notifications ?? new()) with { Heartbeat = new() { Url = url } };
        lab.Do(new UpdateSwarm(lab.State.Swarm.Version.Index, spec with { Notifications = config }) { At = lab.Now });
    }
}
