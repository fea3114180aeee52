using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>The service has a route without a port, and neither a network nor a published port.</summary>
public sealed class RoutedServiceTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(3);

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 5).Select(s => (ulong)s)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_task_is_stopped_when_no_proxy_has_a_request_for_it_even_if_the_leader_changes(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 4);
        var web = Serve(lab);
        var users = new List<int>();
        foreach (var (number, host) in lab.Hosts.Index())
        {
            host.Proxy.Lag = TimeSpan.FromMilliseconds(100 * number);
            host.Proxy.RequestDuration = TimeSpan.FromMilliseconds(700 * (1 + ((number + (int)seed) % 4)));
            host.OnStop = task => users.Add(lab.Hosts.Count(other => other.Proxy.Uses(Address(lab, task))));
        }

        Update(lab, web, spec => spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = 1 } });
        lab.Until(_ => users.Count == 1, Long, "a task is stopped");
        lab.RunFor(TimeSpan.FromMilliseconds(600 * seed));
        lab.Transfer(2);
        lab.Until(s => s.Services[web].UpdateStatus?.State == UpdateState.Completed && users.Count == 4, Long, "all were replaced");
        Assert.Equal([0, 0, 0, 0], users);
    }

    [Fact]
    public void A_stream_that_never_ends_and_a_proxy_that_hangs_delay_a_stop_for_a_limited_time()
    {
        var lab = new LivenessLab(seed: 1, managers: 1, nodes: 4);
        var web = Serve(lab);
        (lab.Hosts[0].Proxy.RequestDuration, lab.Hosts[1].Proxy.Lag) = (TimeSpan.FromDays(1), null);
        Update(lab, web, spec => spec with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        var took = lab.Until(_ => !lab.Running.Any(), Long, "the tasks are stopped");
        Assert.InRange(took, DeferredStops.MaxWait, DeferredStops.MaxWait * 3);
        Assert.Empty(lab.EverDown);
    }

    [Fact]
    public void The_samples_in_heartbeats_roll_a_canary_back()
    {
        var lab = new LivenessLab(seed: 1, managers: 1, nodes: 4);
        var web = Serve(lab);
        Update(lab, web, spec => spec with
        {
            TaskTemplate = spec.TaskTemplate with { ForceUpdate = 1 },
            UpdateConfig = spec.UpdateConfig! with { FailureAction = "rollback" },
            Orch = spec.Orch! with { Canary = new() { Replicas = 1, MaxErrorShare = 0.1 } },
        });
        lab.Until(_ => lab.Hosts.TrueForAll(host => host.Proxy.Backends.Exists(b => b.IsCanary)), Long, "the canary serves");
        lab.Hosts.ForEach(host => host.Proxy.Samples = [new(web, 4, 2)]);
        lab.Until(s => s.Services[web].UpdateStatus?.State == UpdateState.RollbackCompleted, Long, "the update is rolled back");
    }

    [Fact]
    public void A_node_that_was_away_at_the_removal_of_the_last_route_ends_its_proxy_when_it_returns()
    {
        var lab = new LivenessLab(seed: 1, managers: 1, nodes: 4);
        var web = Serve(lab);
        lab.CutNode(4);
        lab.Do(at => new RemoveService(web) { At = at });
        lab.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal([false, false, false, true], lab.Hosts.Select(host => host.Proxy.IsRunning));
        lab.Heal();
        lab.Until(_ => !lab.Hosts[3].Proxy.IsRunning, Long, "its proxy ends");
    }

    private static ServiceId Serve(LivenessLab lab)
    {
        var id = lab.Create(RandomOperator.Service("web", 4) with { Orch = new() { Routes = [new() { Host = "shop.test" }] } });
        lab.Until(
            _ => lab.Hosts.TrueForAll(host => host.Proxy.Backends.Count(backend => backend.Port == FakeHost.RoutedPort) == 4), Soon,
            "every proxy has the tasks with their port");
        return id;
    }

    private static void Update(LivenessLab lab, ServiceId id, Func<ServiceSpec, ServiceSpec> change)
    {
        var service = lab.State.Services[id];
        Assert.Null(lab.Do(at => new UpdateService(id, service.Version.Index, change(service.Spec)) { At = at }).Refusal);
    }

    private static string Address(LivenessLab lab, TaskId task) => lab.State.Tasks[task].NetworksAttachments[0].Addresses[0].Split('/')[0];
}
