using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary>The work of the scheduler, counted in tasks read and bytes allocated.</summary>
public sealed class PlacementCostTests
{
    private static readonly TaskSpec Template = new()
    {
        Resources = new() { Reservations = new() { MemoryBytes = 1 } },
        Placement = new()
        {
            Constraints = ["node.labels.zone!=closed"], MaxReplicas = 10_000,
            Preferences = [new() { Spread = new() { SpreadDescriptor = "node.role" } }],
        },
    };

    [Fact]
    public void Placing_a_task_reads_no_other_task() => Assert.Equal(0, Reads(Busy(10, 1_000), Pending("web", 1)));

    [Fact]
    public void A_task_with_a_host_port_reads_only_the_tasks_with_host_ports()
    {
        var state = Busy(10, 1_000);
        var other = Running(2_000, 1) with { HostPorts = [new() { PublishedPort = 81 }] };
        state = state with { Tasks = state.Tasks.SetItems([other]) };
        Assert.Equal(1, Reads(state, Pending("web", 1) with { HostPorts = [new() { PublishedPort = 80 }] }));
    }

    [Fact]
    public void A_task_with_a_local_volume_reads_only_its_slot()
    {
        var spec = Template with { ContainerSpec = new() { Mounts = [new() { Type = "volume", Source = "data" }] } };
        var (state, service) = (Busy(10, 1_000), new Service { Id = new("web"), Spec = new() { TaskTemplate = spec } });
        var former = Running(2_000, 7) with { Spec = spec, DesiredState = TaskState.Shutdown, RunningSince = Scene.Start };
        state = state with { Services = state.Services.SetItem(service.Id, service), Tasks = state.Tasks.SetItems([former]) };
        var task = Pending("web", former.Slot) with { Id = new("next"), Spec = spec };
        Assert.Equal(former.NodeId, SchedulingGroup.For(state, task, Scene.Start).FixedNode);
        Assert.Equal(1, Reads(state, task));
    }

    [Fact]
    public void A_task_with_a_fixed_node_costs_the_same_among_many_nodes()
    {
        ServiceTask[] task = [Pending("agent", 0) with { NodeId = new("node-7") }];
        Assert.InRange(Allocated(Busy(2_000, 2_000), task), 1, Allocated(Busy(10, 10), task) + 1_000);
    }

    [Fact]
    public void Further_groups_of_one_plan_allocate_nothing_for_each_node()
    {
        Assert.InRange(OfFurtherGroups(Busy(2_000, 0)), 1, 2 * OfFurtherGroups(Busy(100, 0)));

        static long OfFurtherGroups(ClusterState state) =>
            Allocated(state, [.. Enumerable.Range(0, 100).Select(i => Pending($"service-{i}", 1) with { Spec = Template with { } })])
            - Allocated(state, [Pending("service-0", 1)]);
    }

    private static ServiceTask Pending(string service, int slot) => new()
    {
        Id = new($"{service}-{slot}"), ServiceId = new(service), Slot = slot, Spec = Template, DesiredState = TaskState.Running,
        Status = new() { State = TaskState.Pending },
    };

    private static ServiceTask Running(int slot, int node) =>
        Pending("web", slot) with { NodeId = new($"node-{node}"), Status = new() { State = TaskState.Running } };

    private static ClusterState Busy(int nodes, int tasks) => ClusterState.Empty with
    {
        Nodes = Enumerable.Range(0, nodes).Select(i => Scene.NodeOf(i))
            .Aggregate(ClusterState.Empty.Nodes, (map, n) => map.SetItem(n.Id, n)),
        Tasks = ClusterState.Empty.Tasks.SetItems(Enumerable.Range(2, tasks).Select(slot => Running(slot, slot % nodes))),
    };

    private static long Reads(ClusterState state, ServiceTask task)
    {
        var reads = new Counter();
        var decision = SchedulePlan.Plan(state with { Tasks = state.Tasks with { Reads = reads } }, [task], Scene.Start);
        Assert.IsType<PlaceTasks>(Assert.Single(decision.Commands));
        return reads.Value;
    }

    private static long Allocated(ClusterState state, ServiceTask[] tasks)
    {
        Assert.IsType<PlaceTasks>(Assert.Single(SchedulePlan.Plan(state, tasks, Scene.Start).Commands)); // also fills static fields
        var before = GC.GetAllocatedBytesForCurrentThread();
        SchedulePlan.Plan(state, tasks, Scene.Start);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
