namespace Orchestrator.Shared.Model.Failures;

/// <summary>The faults of a node that the managers notice. The node itself reports its conditions.</summary>
public static class NodeFaults
{
    public static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } host ? host : node.Id.Value;

    /// <summary>Null if the managers reach the node.</summary>
    public static string? DescribeAbsence(Node node) => node switch
    {
        { Status: { State: NodeState.Down, SilentSince: null } } => "the node has left the cluster",
        { Status.State: NodeState.Down } => "the node is down: the managers no longer hear from it",
        { Status.State: NodeState.Disconnected } => "the node has lost its connection to the managers",
        { Status.State: NodeState.Unknown } => "the node has not connected to the leader yet",
        { ManagerStatus.Reachability: Reachability.Unreachable } => "the other managers do not reach this manager",
        _ => null,
    };
}
