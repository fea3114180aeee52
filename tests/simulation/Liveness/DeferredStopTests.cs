using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>No node routes traffic to a task that stops.</summary>
public sealed class DeferredStopTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 10).Select(s => (ulong)s)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_task_is_stopped_when_no_node_routes_to_it_any_more(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 5);
        var web = Serve(lab);
        var stopped = new List<(TaskId Task, int LedBy)>();
        foreach (var (host, number) in lab.Hosts.Select((h, i) => (h, i)))
        {
            host.Lag = TimeSpan.FromMilliseconds(150 * number);
            host.OnStop = task => stopped.Add((task, lab.Hosts.Count(other => Backends(other).Contains(Address(lab, task)))));
        }

        Update(lab, web, s => s with { TaskTemplate = s.TaskTemplate with { ForceUpdate = 1 } });
        lab.Until(s => s.Services[web].UpdateStatus?.State == UpdateState.Completed, TimeSpan.FromMinutes(2), "all were replaced");
        Assert.Equal(10, stopped.Count);
        Update(lab, web, s => s with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        lab.Until(_ => stopped.Count == 19, Soon, "all but one are stopped");
        Assert.All(stopped, s => Assert.Equal(0, s.LedBy));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_stalled_node_is_not_waited_for_longer_than_the_limit(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 5);
        var web = Serve(lab);
        lab.Hosts[4].Lag = null;
        var before = lab.Hosts.Take(4).Sum(h => h.Running.Count);
        Update(lab, web, s => s with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        var took = lab.Until(
            _ => lab.Hosts.Take(4).Sum(h => h.Running.Count) == 0, DeferredStops.MaxWait * 2, "the others' tasks are stopped");
        Assert.True(before > 0);
        Assert.InRange(took, DeferredStops.MaxWait, DeferredStops.MaxWait + TimeSpan.FromSeconds(1));
    }

    private static ServiceId Serve(LivenessLab lab)
    {
        var id = lab.Create(
            RandomOperator.Service("web", 10) with { EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 8080 }] } });
        lab.UntilSettled(Soon);
        return id;
    }

    private static void Update(LivenessLab lab, ServiceId id, Func<ServiceSpec, ServiceSpec> change)
    {
        var service = lab.State.Services[id];
        Assert.Null(lab.Do(at => new UpdateService(id, service.Version.Index, change(service.Spec)) { At = at }).Refusal);
    }

    private static string Address(LivenessLab lab, TaskId task) => lab.State.Tasks[task].NetworksAttachments[0].Addresses[0].Split('/')[0];

    private static IEnumerable<string> Backends(FakeHost host) => host.Endpoints!.Ports.SelectMany(p => p.Backends);
}
