using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Routes come and go on hosts, and networks of the cluster keep clear of them.</summary>
public sealed class UsedRangeTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);
    private static readonly IReadOnlyList<UsedRange> Route =
        [new() { Subnet = "10.9.0.0/16", By = "the host's route 10.9.0.0/16 on eth1" }];

    [Fact]
    public void A_task_waits_while_every_host_uses_its_network_s_addresses_and_runs_where_they_are_free_first()
    {
        var lab = new LivenessLab(1, managers: 1, nodes: 3);
        var web = lab.Create(RandomOperator.Service("web", 0), "10.9.1.0/24");
        lab.Hosts.ForEach(h => h.UsedRanges = Route);
        lab.Until(s => s.Nodes.Values.All(n => n.Description!.UsedRanges.Count == 1), Soon, "the managers know of the routes");
        Scale(lab, web, 2);
        lab.Until(
            s => s.Tasks.Scan().Count(
                t => t.Status is { State: TaskState.Pending,
                    Err: "no suitable node (network's addresses already in use on 3 nodes: 10.9.1.0/24)" }) == 2,
            Soon, "both wait and say for what");
        lab.Hosts[1].UsedRanges = [];
        lab.UntilSettled(Soon);
        Assert.Equal(2, lab.Hosts[1].Running.Count);
    }

    [Fact]
    public void An_existing_network_goes_on_when_its_hosts_get_a_route_that_overlaps_it()
    {
        var lab = new LivenessLab(2, managers: 1, nodes: 2);
        var web = lab.Create(RandomOperator.Service("web", 2), "10.9.1.0/24");
        lab.UntilSettled(Soon);
        lab.Hosts.ForEach(h => h.UsedRanges = Route);
        lab.Until(s => s.Nodes.Values.All(n => n.Description!.UsedRanges.Count == 1), Soon, "the managers know of the routes");
        Scale(lab, web, 5);
        lab.UntilSettled(Soon);
        Assert.Equal(
            "subnet 10.9.2.0/24 is free on no node: on host-1 it overlaps the host's route 10.9.0.0/16 on eth1; on host-2 it overlaps the host's route 10.9.0.0/16 on eth1",
            lab.Do(now =>
                new CreateNetwork(new("another"), new() { Name = "another", Ipam = new() { Config = [new() { Subnet = "10.9.2.0/24" }] } })
                {
                    At = now,
                }).Refusal?.Problems.Single().Message);
    }

    private static void Scale(LivenessLab lab, ServiceId id, ulong replicas)
    {
        var known = lab.State.Services[id];
        Assert.Null(
            lab.Do(now =>
                new UpdateService(id, known.Version.Index, known.Spec with { Mode = new() { Replicated = new() { Replicas = replicas } } })
                {
                    At = now,
                }).Refusal);
    }
}
