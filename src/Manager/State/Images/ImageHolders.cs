using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Images;

/// <summary>Counts the copies of images.</summary>
public static class ImageHolders
{
    /// <summary>The images that services or their histories name, and that no registry and no other ready node has.</summary>
    /// <remarks>It passes over the recorded images.</remarks>
    public static IEnumerable<string> OnlyOn(ClusterState state, NodeId node) => OnlyOn(state, [node]);

    internal static IEnumerable<string> OnlyOn(ClusterState state, IReadOnlyCollection<NodeId> nodes) =>
        from image in state.Images.Values
        where image.IsLocal && image.Holders.Any(nodes.Contains) && Ready(state, image).All(holder => nodes.Contains(holder.Id))
        select image.Name;

    internal static IEnumerable<Node> Ready(ClusterState state, ReplicatedImage image) =>
        image.Holders.Select(state.Nodes.GetValueOrDefault).OfType<Node>().Where(node => node.Status.State == NodeState.Ready);
}
