using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>Decides whether a node may get an image from a worker, and which nodes it asks.</summary>
public static class ImageSourcePlan
{
    private const int MaxPeers = 5;

    /// <summary>Every task of a service may ask, so one query does not read all of them.</summary>
    private const int MaxTasks = 256;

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
        return services.Count > 0 || state.NodeIndex.Managers.ContainsKey(node)
            || (state.Images.TryGetValue(image, out var record) && ImageReplicaPlan.Candidates(state, record).Contains(node))
            ? Plan(state, image, services)
            : null;
    }

    /// <summary>The image's holders, and then the nodes on which tasks of these services have run it.</summary>
    internal static ImageLocations Plan(ClusterState state, string image, IEnumerable<ServiceId> services)
    {
        var record = state.Images.GetValueOrDefault(image);
        var ofTasks = services.SelectMany(state.Tasks.OfService).Take(MaxTasks)
            .Where(task => (task.RunningSince is not null || task.Status.State is TaskState.Ready or TaskState.Complete)
                && ImageNames.All(task.Spec).Contains(image))
            .Select(task => task.NodeId);
        var peers =
            from id in (record?.Holders ?? []).Union(ofTasks)
            let node = state.Nodes.GetValueOrDefault(id)
            where CanServe(node)
            select new ImagePeer(id, WireGuardNodes.DialAddress(node) ?? "") { IsManager = node.ManagerStatus is not null };
        return new() { Peers = [.. peers.Take(MaxPeers)], ImageId = record?.ImageId };
    }

    /// <summary>Whether other nodes can call this one about its images.</summary>
    internal static bool CanServe(Node? node) =>
        node is { Status.State: NodeState.Ready, Description: not { IsBehindNat: true, WireGuard: null } }
        && ClusterCapabilities.ImageReplicas.IsSupportedBy(node);
}
