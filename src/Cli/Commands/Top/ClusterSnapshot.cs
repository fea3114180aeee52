using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A snapshot of the cluster, as the API's watch reports it.</summary>
internal sealed record ClusterSnapshot(IReadOnlyList<Node> Nodes, IReadOnlyList<Service> Services, IReadOnlyList<ServiceTask> Tasks)
{
    private readonly Dictionary<NodeId, string> names = Nodes.ToDictionary(n => n.Id, NodeFaults.NameOf);

    internal IReadOnlyList<ClusterProblem> Problems { get; init; } = [];

    internal IReadOnlyList<RouteLoad> Routes { get; init; } = [];

    internal ILookup<ServiceId, ServiceTask> TasksOf { get; } = Tasks.ToLookup(t => t.ServiceId);

    internal IReadOnlyDictionary<NodeId, Node> DownNodes { get; } =
        Nodes.Where(n => n.Status.State == NodeState.Down).ToDictionary(n => n.Id);

    internal bool IsLost(ServiceTask task) => TaskFaults.IsLost(task, DownNodes);

    /// <summary>The name of a task's node; empty before the task has one.</summary>
    internal string NodeName(NodeId id) => names.GetValueOrDefault(id) ?? id.Value ?? "";
}
