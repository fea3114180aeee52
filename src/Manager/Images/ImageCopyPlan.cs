using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>The objects that name an image.</summary>
/// <param name="Volumes">The volumes with standbys whose users run it.</param>
internal sealed record ImageUsers(IReadOnlyCollection<ServiceId> Services, IReadOnlyCollection<string> Volumes, bool IsInStackHistory)
{
    internal bool NeedsRecord(ClusterState state, ReplicatedImage image) =>
        Volumes.Count > 0 || ((Services.Count > 0 || IsInStackHistory) && (image.IsLocal || PulledImages.Contains(image)));
}

/// <summary>
/// Decides which nodes download an image without a task. The standbys of its users' volumes do. An image that no registry has is also kept
/// on two ready nodes, one of them a manager, because nodes ask the managers first.
/// </summary>
/// <param name="Forget">The nodes that have left, and those whose failure no longer matters.</param>
internal sealed record ImageCopyPlan(IReadOnlyList<(NodeId Node, ImageFetchRequest Request)> Fetch, IReadOnlyList<NodeId> Forget)
{
    /// <summary>An image that no node can take is not offered to all of them.</summary>
    private const int MaxWorkers = 3;

    /// <param name="isDelayed">Whether the node has failed to get the image a short time ago.</param>
    internal static ImageCopyPlan Plan(ClusterState state, ReplicatedImage image, ImageUsers users, Func<NodeId, bool> isDelayed)
    {
        var holders = image.Holders.ToHashSet();
        var standbys = (
            from name in users.Volumes
            from node in state.Volumes[name].Standbys
            where !holders.Contains(node) && ImageSourcePlan.CanServe(state.Nodes.GetValueOrDefault(node))
            from use in ImageNames.For(state, state.Volumes[name])
            where use.Image == image.Name
            select (Node: node, Login: state.RegistryLogins.GetValueOrDefault(use.Service.Id)?.For(use.Service, use.Template))).ToList();
        var candidates = Candidates(state, image).ToList();
        var request = new ImageFetchRequest(image.Name)
        {
            From = image.IsLocal && standbys.Count + candidates.Count > 0 ? ImageSourcePlan.Plan(state, image.Name, users.Services) : null,
        };
        var fetch = standbys.Where(standby => !isDelayed(standby.Node)).OrderBy(standby => standby.Login is null)
            .Select(standby => (standby.Node, request with { Login = image.IsLocal ? null : standby.Login?.Credentials }))
            .Concat(candidates.Where(node => request.From!.Peers.Count > 0 && !isDelayed(node))
                .OrderBy(node => image.FailureOn(node) is not null).Take(1).Select(node => (Node: node, request)));
        return new(
            [.. fetch.DistinctBy(one => one.Node)],
            [
                .. image.Holders.Where(node => !state.Nodes.ContainsKey(node)),
                .. image.Failures.Select(failure => failure.Node).Except(candidates).Except(standbys.Select(standby => standby.Node)),
            ]);
    }

    internal static bool HasTwoCopies(ClusterState state, ReplicatedImage image) => ImageHolders.Ready(state, image).Skip(1).Any();

    /// <summary>Whether a copy is missing because of its node, and not because that node has removed it.</summary>
    internal static bool HasLostHolder(ClusterState state, ReplicatedImage image) =>
        ImageHolders.Ready(state, image).Count() < image.Holders.Count;

    internal static bool LacksCopy(ClusterState state, ReplicatedImage image) =>
        image.IsLocal && !(HasTwoCopies(state, image) && ImageHolders.Ready(state, image).Any(ClusterCapability.CountsAsManager));

    /// <summary>The nodes that may take the image's next copy, the best first. Empty if it needs none.</summary>
    internal static IEnumerable<NodeId> Candidates(ClusterState state, ReplicatedImage image)
    {
        if (!LacksCopy(state, image))
            return [];
        var managers = state.NodeIndex.Managers.Values.Where(IsFree).OrderBy(node => node.Spec.Role != NodeRole.Manager);
        var workers = HasTwoCopies(state, image) ? [] : Rotated(state, image.Name).Where(n => !ClusterCapability.CountsAsManager(n));
        return managers.Concat(workers.Where(IsFree).Take(MaxWorkers).OrderBy(node => node.Spec.Availability == NodeAvailability.Drain))
            .Select(node => node.Id);

        bool IsFree(Node node) => ImageSourcePlan.CanServe(node) && !image.Holders.Contains(node.Id);
    }

    /// <summary>All nodes, from one that the repository decides. So its versions, which share layers, go to the same node.</summary>
    internal static IEnumerable<Node> Rotated(ClusterState state, string image)
    {
        var repository = ImageReference.TryParse(image, out var name, out _) ? name!.Repository : image;
        var first = new NodeId(IdText.Cluster(SHA256.HashData(Encoding.UTF8.GetBytes(repository)).AsSpan(0, 17)));
        return state.Nodes.From(first).Concat(state.Nodes.TakeWhile(node => node.Key.CompareTo(first) < 0)).Select(node => node.Value);
    }
}
