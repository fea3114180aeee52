using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Api;

/// <summary>Tells a client the managers that this one knows. It asks no leader, so that it also works without one.</summary>
public static class ManagerLists
{
    /// <param name="node">The id of the node that the client's context names.</param>
    public static ManagerListing Build(RunningManager manager, string node)
    {
        var state = manager.Cluster.Current;
        return new()
        {
            ClusterId = state.Swarm?.Id ?? "",
            NodeId = manager.Self.Value,
            HasNode = state.Nodes.ContainsKey(new(node)),
            Managers = [.. NodeLookup.Managers(state).Select(Describe)],
        };
    }

    private static ListedManager Describe(Node node) => new()
    {
        NodeId = node.Id.Value,
        Address = node.Status.Addr,
        Login = node.Spec.Labels.GetValueOrDefault(ManagerListing.LoginLabel),
        IsReady = node.Status.State == NodeState.Ready,
    };
}
