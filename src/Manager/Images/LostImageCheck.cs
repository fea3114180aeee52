using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Images;

/// <summary>Asks the nodes whether built or loaded images still exist. The records learn of a removal only within a minute.</summary>
internal sealed class LostImageCheck(ClusterState state, Func<NodeId, INodeImages> nodes)
{
    /// <summary>The images that every node that could have them lacks. A holder that does not respond may still have its copy.</summary>
    internal async Task<IReadOnlyList<string>> FindAsync(IEnumerable<string> images, CancellationToken stop)
    {
        var lost = new List<string>();
        foreach (var name in images)
        {
            if (state.Images.GetValueOrDefault(name) is { IsLocal: true } image && await IsLostAsync(image, stop))
                lost.Add(name);
        }

        return lost;
    }

    private async Task<bool> IsLostAsync(ReplicatedImage image, CancellationToken stop)
    {
        // A node that has run a task may have a copy that no record names.
        foreach (var node in image.Holders.Where(state.Nodes.ContainsKey).Union(state.NodeIndex.Managers.Keys).Union(state.Nodes.Keys))
        {
            if (await HasAsync(node, image.Name, stop) ?? image.Holders.Contains(node))
                return false;
        }

        return true;
    }

    /// <summary>Null: the node does not respond.</summary>
    private async Task<bool?> HasAsync(NodeId node, string image, CancellationToken stop)
    {
        if (!ImageSourcePlan.CanServe(state.Nodes.GetValueOrDefault(node)))
            return null;
        try
        {
            return (await nodes(node).CheckAsync(new([image]), stop)).Held.Count > 0;
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
