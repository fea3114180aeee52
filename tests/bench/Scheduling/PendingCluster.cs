using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Bench.Scheduling;

/// <summary>Makes states with ready nodes and pending tasks. All ids are random, as in the product.</summary>
internal static class PendingCluster
{
    internal const string EveryThirdNode = "node.labels.network==special";

    internal static DateTimeOffset Now { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal static ClusterState Build(int nodes, int services, int replicas, IReadOnlyList<string> constraints)
    {
        var all = Enumerable.Range(0, services).Select(number => CreateService(number, replicas, constraints)).ToList();
        return ClusterState.Empty with
        {
            Swarm = new() { Id = IdSource.FromSystem.Next() },
            Nodes = Enumerable.Range(0, nodes).Select(CreateNode).Aggregate(BTreeMap<NodeId, Node>.Empty, (map, n) => map.SetItem(n.Id, n)),
            Services = all.Aggregate(BTreeMap<ServiceId, Service>.Empty, (map, s) => map.SetItem(s.Id, s)),
            Tasks = TaskTable.Empty.SetItems(all.SelectMany(s => Enumerable.Range(1, replicas).Select(slot => CreateTask(s, slot)))),
        };
    }

    /// <summary>Adds a running task to every node, of a service that the state does not list.</summary>
    internal static ClusterState Occupy(ClusterState state)
    {
        var service = CreateService(-1, state.Nodes.Count, []);
        var running = state.Nodes.Keys.Select(
            (node, i) => CreateTask(service, i + 1) with { NodeId = node, Status = new() { State = TaskState.Running } });
        return state with { Tasks = state.Tasks.SetItems(running) };
    }

    private static Node CreateNode(int number) => new()
    {
        Id = new(IdSource.FromSystem.Next()),
        Spec = new() { Labels = new Dictionary<string, string> { ["network"] = number % 3 == 0 ? "special" : "plain" } },
        Status = new() { State = NodeState.Ready },
        Description = new() { Hostname = $"host-{number}", Engine = new() { EngineVersion = Release.Version } },
    };

    private static Service CreateService(int number, int replicas, IReadOnlyList<string> constraints) => new()
    {
        Id = new(IdSource.FromSystem.Next()),
        Spec = new()
        {
            Name = $"service-{number}",
            Mode = new() { Replicated = new() { Replicas = (ulong)replicas } },
            TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" }, Placement = new() { Constraints = constraints } },
        },
    };

    private static ServiceTask CreateTask(Service service, int slot) => new()
    {
        Id = IdSource.FromSystem.NextTask(),
        CreatedAt = Now,
        Spec = service.Spec.TaskTemplate,
        ServiceId = service.Id,
        Slot = slot,
        DesiredState = TaskState.Running,
        Status = new() { State = TaskState.Pending },
    };
}
