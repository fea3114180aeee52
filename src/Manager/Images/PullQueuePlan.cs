using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>
/// Orders the nodes that need a registry's image at the same time. The first of each architecture pulls it, and every node that has it
/// serves a few more. The order follows from the tasks, so all managers give the same one, and a node that is down has left it.
/// </summary>
internal static class PullQueuePlan
{
    private const int NodesPerSource = 4, MaxSources = 64;

    /// <summary>Every task of a service may ask, so one query does not read all of them.</summary>
    private const int MaxQueued = NodesPerSource * MaxSources;

    /// <param name="services">The services for which the node needs the image.</param>
    internal static ImageLocations Plan(ClusterState state, ReplicatedImage image, IEnumerable<ServiceId> services, Node node)
    {
        var tasks = new ImageTasks(state, image.Name, [.. services.SelectMany(id => ListStack(state, id)).Distinct()]);
        var sources = image.Holders.Union(tasks.Prepared.Select(task => task.NodeId)).Where(id => id != node.Id && IsAlike(id))
            .Take(MaxSources).Select(id => ImageSourcePlan.Describe(state.Nodes[id])).ToList();

        // Nodes exchange the chunks of a manager's layers, so they need no order.
        if (sources.Exists(source => source.IsManager))
            return new() { Peers = [.. sources.OrderBy(source => !source.IsManager).Take(ImageSourcePlan.MaxPeers)] };
        var queue = tasks.Pulling.Where(task => task.Status.Err is null && IsAlike(task.NodeId)).Take(MaxQueued)
            .OrderBy(task => task.CreatedAt).ThenBy(task => state.Nodes[task.NodeId].ManagerStatus is null)
            .Select(task => task.NodeId).Distinct();
        var ahead = queue.TakeWhile(id => id != node.Id).Count();
        if (sources.Count == 0)
        {
            // After a failure, the nodes would wait for each other's timeouts, and report their errors one by one.
            return new() { Position = ahead > 0 && tasks.Failed.Any() ? 0 : ahead };
        }

        var first = ahead % sources.Count;
        return new()
        {
            Peers = [.. sources.Skip(first).Concat(sources.Take(first)).Take(ImageSourcePlan.MaxPeers)],
            Position = Math.Max(0, ahead + 1 - (sources.Count * NodesPerSource)),
        };

        bool IsAlike(NodeId id) => state.Nodes.GetValueOrDefault(id) is { } other && ImageSourcePlan.CanServe(other)
            && PulledImages.ArchitectureOf(other) == PulledImages.ArchitectureOf(node);
    }

    /// <summary>The services of one stack often share an image, and get it in one deploy.</summary>
    private static IEnumerable<ServiceId> ListStack(ClusterState state, ServiceId id) =>
        state.Services.GetValueOrDefault(id) is { } service && StackNames.FromLabels(service.Spec.Labels) is { } stack
            ? state.ServiceIndex.InStack(stack).Select(member => member.Id)
            : [id];
}
