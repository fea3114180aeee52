using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Makes the table by which nodes serve the cluster's registry. It is the same for all nodes.</summary>
internal static class RegistryTablePlan
{
    /// <param name="before">Its table is returned again if the content is the same, so that nodes are not sent it again.</param>
    /// <returns>Null if the registry was never used.</returns>
    internal static RegistryTable? Build(ClusterState state, EndpointMap? before)
    {
        if (state.Registry is not { } setup)
            return null;
        if (before?.Registry is { } same && ReferenceEquals(before.State.Registry, setup)
            && ReferenceEquals(before.State.Nodes, state.Nodes))
            return same;
        var table = new RegistryTable
        {
            Spec = setup.Spec,
            Tokens = setup.Tokens,
            Nodes = [.. state.Nodes.Values.Where(ClusterCapabilities.RegistryServer.IsSupportedBy).Select(Node)],
        };
        return before?.Registry is { } former && ModelJson.Digest(former) == ModelJson.Digest(table) ? former : table;
    }

    private static RegistryNode Node(Node node) => new()
    {
        Id = node.Id,
        Hosts = RegistryHosts.For(node),
        Address = node.ClusterAddr ?? node.ManagerStatus?.Addr ?? "",
        Up = node.Status.State == NodeState.Ready,
    };
}
