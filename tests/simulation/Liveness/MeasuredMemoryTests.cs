using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Three managers with 1,000 MiB for tasks: the leader runs a worker, the second a database, and the third small tasks.</summary>
public sealed class MeasuredMemoryTests
{
    private static readonly ManagersView Managers = new(LivenessLab.Id(1), LivenessLab.Id(1),
        [.. Enumerable.Range(1, 3).Select(n => new ManagerMember(new((ulong)n), LivenessLab.Id(n), true, true))]);

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void A_new_leader_knows_the_size_of_the_lost_leaders_task_and_every_manager_has_predicted_its_node(ulong seed)
    {
        var lab = Deploy(seed);
        foreach (var (seat, _) in lab.Managers)
        {
            var report = lab.Run(() => WhatIfRun.PredictAsync(
                new(seat.Cluster.Current, lab.Now, IdSource.FromSystem), new() { Lost = [LivenessLab.Id(1)] }, Managers,
                CancellationToken.None));
            Assert.Equal("host-3", Assert.Single(report.Tasks).To);
        }

        lab.CutManager(1, next: 2);
        lab.CutNode(1);
        lab.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal(LivenessLab.Id(3), lab.State.Tasks.Scan().Single(task => task is { ServiceName: "worker", IsServing: true }).NodeId);
    }

    [Fact]
    public void An_idle_cluster_sends_no_report_and_stores_no_entry()
    {
        var lab = Deploy(seed: 1);
        var (index, reports) = (lab.State.Index, 0);
        lab.Managers[0].Dispatcher.HeartbeatReceived += heartbeat => reports += heartbeat.Capacity is null ? 0 : 1;
        lab.RunFor(TimeSpan.FromMinutes(10));
        Assert.Equal((index, 0), (lab.State.Index, reports));

        lab.Transfer(2);
        lab.RunFor(TimeSpan.FromSeconds(30));
        lab.Hosts[2].MemoryBytes = 300 << 20;
        lab.Until(state => state.MeasuredNodes[LivenessLab.Id(3)].MemoryBytes == 300 << 20, TimeSpan.FromSeconds(20), "the loss is stored");
    }

    private static LivenessLab Deploy(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 3, measuresMemory: true);
        foreach (var host in lab.Hosts)
            host.MemoryOf = task => task.ServiceName == "small" ? 1 << 20 : 550 << 20;
        foreach (var (node, name, replicas) in ((int, string, ulong)[])[(1, "worker", 1), (2, "db", 1), (3, "small", 3)])
        {
            foreach (var other in Enumerable.Range(1, 3))
                lab.SetAvailability(other, other == node ? NodeAvailability.Active : NodeAvailability.Pause);
            lab.Create(RandomOperator.Service(name, replicas));
            lab.UntilSettled(TimeSpan.FromSeconds(20));
        }

        lab.SetAvailability(1, NodeAvailability.Active);
        lab.SetAvailability(2, NodeAvailability.Active);
        lab.Until(state => state.MeasuredServices.Count == 3, TimeSpan.FromSeconds(80), "all services are measured");
        lab.RunFor(TimeSpan.FromSeconds(5));
        return lab;
    }
}
