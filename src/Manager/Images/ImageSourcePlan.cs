using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>Decides whether a node may get an image from a worker, and which nodes it asks.</summary>
public static class ImageSourcePlan
{
    internal const int MaxPeers = 5;

    /// <summary>Null if the node is a worker that needs the image for no task, no command, no standby and no second copy.</summary>
    public static ImageLocations? Locate(ClusterState state, ImageLocationQuery query)
    {
        var (image, node) = query;
        var ofTasks = state.Tasks.OnNode(node).Where(task => task.IsLive && ImageNames.All(task.Spec).Contains(image))
            .Select(t => t.ServiceId);
        var ofStandbys =
            from name in state.VolumeIndex.OnNode(node)
            where state.Volumes[name].Standbys.Contains(node)
            from use in ImageNames.For(state, state.Volumes[name])
            where use.Image == image
            select use.Service.Id;
        var ofCommands = OneOffPermit.OnNode(state, node).Where(permit => permit.Image == image).Select(permit => permit.ServiceId);
        var services = ofTasks.Union(ofStandbys).Union(ofCommands).ToList();
        var record = state.Images.GetValueOrDefault(image) ?? new(image);
        var isPulled = PulledImages.Contains(record);
        if (services.Count == 0 && isPulled)
            services = PulledImagePlan.ListServices(state, record, node);
        var isManager = state.NodeIndex.Managers.ContainsKey(node);
        if (services.Count == 0 && !isManager && !ImageCopyPlan.Candidates(state, record).Contains(node))
            return null;
        return isPulled && state.Nodes.TryGetValue(node, out var asking)
            ? PullQueuePlan.Plan(state, record, services, asking)
            : Plan(state, image, services);
    }

    /// <summary>The image's holders, and then the nodes on which tasks of these services have run it.</summary>
    internal static ImageLocations Plan(ClusterState state, string image, IEnumerable<ServiceId> services)
    {
        var record = state.Images.GetValueOrDefault(image);
        var peers = (record?.Holders ?? []).Union(new ImageTasks(state, image, services).Prepared.Select(task => task.NodeId))
            .Select(state.Nodes.GetValueOrDefault).OfType<Node>().Where(CanServe).Select(Describe);
        return new() { Peers = [.. peers.Take(MaxPeers)], ImageId = record?.ImageId };
    }

    internal static ImagePeer Describe(Node node) =>
        new(node.Id, WireGuardNodes.DialAddress(node) ?? "") { IsManager = node.ManagerStatus is not null };

    /// <summary>Whether other nodes can call this one about its images.</summary>
    internal static bool CanServe(Node? node) =>
        node is { Status.State: NodeState.Ready, Description: not { IsBehindNat: true, WireGuard: null } };
}
