using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The tasks that were given up with their node, or have ended with its boot. They cannot close their connections, so the other nodes
/// reset them. A task that is meant to run is not lost while its node is down, and one that is stopping not before its node is lost.
/// </summary>
internal sealed class LostTasks(EndpointMap map)
{
    /// <summary>For the nodes that have no session at the time of a loss.</summary>
    internal static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    /// <summary>The oldest first.</summary>
    private readonly List<Loss> losses = [];
    private readonly HashSet<TaskId> known = [];

    /// <summary>For each node that is down: the time at which it counts as lost, or null after that time.</summary>
    private readonly Dictionary<NodeId, TimeSpan?> deadlines = [];
    private int expired;
    private int announced;

    /// <summary>The number of losses in this term.</summary>
    internal int Count => expired + losses.Count;

    internal TimeSpan? WakeAt => deadlines.Values.Min();

    /// <summary>Must see each change before the map does.</summary>
    internal void FollowNode(ClusterState before, ClusterState state, NodeId id, TimeSpan now)
    {
        var (old, node) = (before.Nodes.GetValueOrDefault(id), state.Nodes.GetValueOrDefault(id));
        if (node?.Status.State == NodeState.Down)
            deadlines.TryAdd(id, now + NodeLoss.Timeout(state));
        else
            deadlines.Remove(id);
        if (old?.Description?.Boot is { Id.Length: > 0 } boot && node?.Description?.Boot is { Id.Length: > 0 } next && boot.Id != next.Id)
        {
            foreach (var task in before.Tasks.OnNode(id))
                Add(before, task, now);
        }
    }

    /// <summary>Must see each change before the map does, but after the changes of nodes.</summary>
    internal void FollowTask(ClusterState before, ClusterState state, ServiceTask? old, ServiceTask? task, TimeSpan now)
    {
        if (old is not null && task is not { OccupiesNode: true }
            && (deadlines.ContainsKey(old.NodeId) || !state.Nodes.ContainsKey(old.NodeId)))
            Add(before, old, now);
        if (task is null || deadlines.Count == 0)
            return;
        foreach (var one in SharedAddresses.Others(state, task).Append(task).Where(one => IsGivenUp(state, one)))
            Add(state, one, now);
    }

    /// <summary>Ends a turn: adds the tasks whose node has now been down for too long, and marks the nodes for new losses.</summary>
    internal void Publish(ClusterState state, TimeSpan now)
    {
        foreach (var id in WakeAt <= now ? deadlines.Where(node => node.Value <= now).Select(node => node.Key).Order().ToList() : [])
        {
            deadlines[id] = null;
            foreach (var task in state.Tasks.OnNode(id).Where(task => IsGivenUp(state, task)))
                Add(state, task, now);
        }

        if (announced != Count)
            map.Nodes.MarkAll(FeedParts.Urgent);
        announced = Count;
        var old = losses.TakeWhile(loss => now - loss.At > Retention).Select(loss => loss.Task).ToList();
        known.ExceptWith(old);
        losses.RemoveRange(0, old.Count);
        expired += old.Count;
    }

    /// <summary>The addresses to which the node may have connections.</summary>
    /// <param name="since">An earlier <see cref="Count"/>.</param>
    internal List<LostEndpoint> ListFor(NodeEntry node, int since) =>
    [
        .. from loss in losses.Skip(since - expired)
           let isListed = map.FindEndpoints(loss.Service)?.Tasks.Find(loss.Task.Value) is { Node.Location.IsUp: false }
           from endpoint in loss.Endpoints
           where endpoint.Peer != node.Location.Address && (loss.IsPublished || node.Networks.ContainsKey(endpoint.NetworkId))
           select new LostEndpoint(loss.Task, endpoint) { IsListed = isListed },
    ];

    private bool IsGivenUp(ClusterState state, ServiceTask task) => !task.IsLive && deadlines.TryGetValue(task.NodeId, out var deadline)
        && (deadline is null || task.UpdatedAt >= NodeLoss.ReplacedAt(state, state.Nodes[task.NodeId]) || TaskVolumes.IsFenced(state, task)
            || SharedAddresses.IsTaken(state, task));

    /// <remarks>A task that was only prepared has no connections, and may share its address with one that has.</remarks>
    private void Add(ClusterState state, ServiceTask task, TimeSpan now)
    {
        if (task is not { Status.State: TaskState.Starting or TaskState.Running, NetworksAttachments.Count: > 0 }
            || NodeLocation.From(state.Nodes.GetValueOrDefault(task.NodeId)).Address is not { } peer || !known.Add(task.Id))
            return;
        var endpoints = task.NetworksAttachments.SelectMany(
            own => own.Addresses.Select(address => new RemoteEndpoint(own.NetworkId, PlacedTask.Plain(address), peer)));
        losses.Add(new(task.Id, task.ServiceId, [.. endpoints], map.FindEndpoints(task.ServiceId)?.PortPool is not null, now));
    }

    /// <param name="IsPublished">Published ports or routes led to it, so every node may have connections to it.</param>
    private sealed record Loss(TaskId Task, ServiceId Service, List<RemoteEndpoint> Endpoints, bool IsPublished, TimeSpan At);
}
