using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A snapshot of the cluster, as the API's watch reports it.</summary>
internal sealed record ClusterSnapshot(IReadOnlyList<Node> Nodes, IReadOnlyList<Service> Services, IReadOnlyList<ServiceTask> Tasks)
{
    private readonly Dictionary<NodeId, string> names = Nodes.ToDictionary(n => n.Id, NameOf);

    internal IReadOnlyList<VolumeOverview> Volumes { get; init; } = [];

    internal IReadOnlyList<RouteLoad> Routes { get; init; } = [];

    internal ILookup<ServiceId, ServiceTask> TasksOf { get; } = Tasks.ToLookup(t => t.ServiceId);

    internal IReadOnlyDictionary<NodeId, Node> DownNodes { get; } =
        Nodes.Where(n => n.Status.State == NodeState.Down).ToDictionary(n => n.Id);

    /// <summary>The task is meant to run on a node that is down. Its state is the last that the node reported.</summary>
    internal bool IsLost(ServiceTask task) =>
        task.DesiredState < TaskState.Shutdown && !task.Status.State.IsTerminal() && DownNodes.ContainsKey(task.NodeId);

    internal static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } host ? host : node.Id.Value;

    /// <summary>The name of a task's node; empty before the task has one.</summary>
    internal string NodeName(NodeId id) => names.GetValueOrDefault(id) ?? id.Value ?? "";
}
