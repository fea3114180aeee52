using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Access.Dispatch;
using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Floating;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Follows the cluster's state by its differences, and marks the feeds of the nodes that each difference concerns. The dispatch loop owns
/// it, with everything that it refers to. It has no clock: callers pass the time.
/// </summary>
internal sealed class DispatchState
{
    /// <summary>A service up to this size is sent ahead of the larger ones, so that these do not hold it up.</summary>
    private const int MaxUrgentTasks = 64;

    private const int TasksPerStep = 2048;

    private readonly NodeDirectory nodes = new();

    internal DispatchState(ILogger log)
    {
        Stops = new(nodes, log);
        Map = new(nodes, Stops);
        Delays = new(Map);
        Registry = new(nodes);
        Losses = new(Map);
    }

    internal EndpointMap Map { get; }
    internal DeferredStops Stops { get; }
    internal DelayedStops Delays { get; }
    internal RegistryNodes Registry { get; }
    internal LostTasks Losses { get; }
    internal ListeningPorts Listening => Map.Listening;
    internal SendQueue Queue { get; } = new();
    internal MessageSplitter Splitter { get; } = new();
    internal AssignedSpecs Specs { get; } = new();
    internal MetricOrders Metrics { get; } = new();
    internal AccessDirectory Access { get; } = new();
    internal IReadOnlyList<ManagerPeer> Managers { get; private set; } = [];
    internal string? TrustedRoots { get; private set; }

    /// <summary>Changes with the folders of the registry that the users' patterns do not cover.</summary>
    internal string ExcludedStacks { get; private set; } = "";

    /// <summary>The time at which <see cref="Advance"/> has work even if the state is the same.</summary>
    internal TimeSpan? WakeAt => new[] { Stops.NextDeadline, Delays.NextEnd, Registry.WakeAt, Losses.WakeAt }.Min();

    /// <summary>Begins a session's feed, in place of the node's earlier one.</summary>
    internal NodeFeed Open(string session, SessionRequest request)
    {
        var node = nodes[request.NodeId];
        Stops.Reconnected(node.Id);
        return node.Feed = new(this, node, session, request);
    }

    internal void Close(NodeFeed feed)
    {
        if (feed.Node.Feed != feed)
            return;
        feed.Node.Feed = null;
        nodes.Prune(feed.Node);
    }

    /// <param name="done">Gets the nodes whose proxies have not confirmed the present state in time, or that are down.</param>
    internal void AwaitProxies(Action<IReadOnlyList<NodeId>> done)
    {
        var proxies = Map.Proxies.Nodes.OrderBy(node => node.Id).ToList();
        Stops.AwaitProxies(
            proxies.Where(node => node.Location.IsUp),
            late => done([.. proxies.Where(n => !n.Location.IsUp).Select(n => n.Id).Union(late)]));
    }

    /// <summary>
    /// Moves on to a newer state in steps of a limited size, and returns the number of changed tasks so far after each. The caller must
    /// enumerate all steps before it uses this object in any other way.
    /// </summary>
    internal IEnumerable<int> Advance(ClusterState state, TimeSpan now)
    {
        var before = Map.State;
        Stops.Expire(now);
        Delays.Expire(now);
        if (!ReferenceEquals(state, before))
        {
            var relocated = FollowNodes(before, state, now);
            FollowCluster(before, state);
            FollowServices(before, state);
            FollowRoutes(before, state);
            if (Access.Follow(before, state))
                nodes.MarkAll(FeedParts.Cluster | FeedParts.Urgent);
            foreach (var id in VolumeAssignments.ConcernedNodes(before, state))
                nodes.Find(id)?.Mark(FeedParts.Volumes | FeedParts.Urgent);
            foreach (var id in ClusterVolumeFeedPlan.Concerned(before, state))
                nodes.Find(id)?.Mark(FeedParts.ClusterVolumes | FeedParts.Urgent);
            var (count, stopping) = (0, new List<ServiceTask>());
            foreach (var (_, old, task) in state.Tasks.ChangesSince(before.Tasks))
            {
                Losses.FollowTask(before, state, old, task, now);
                FollowTask(state, old, task, stopping);
                if (++count % TasksPerStep == 0)
                    yield return count;
            }

            Queue.CountChanges(count, now);
            foreach (var task in relocated.Where(node => node.Networks.Count > 0).SelectMany(node => state.Tasks.OnNode(node.Id)))
                Map.SetTask(state, task.ServiceId, task.Id, task);
            if (before.Swarm is null)
                Stops.DeregisterAll();
            Map.Publish(state);
            foreach (var task in stopping)
            {
                var (isDeferred, isDelayed) = (Stops.Hold(task), Delays.Hold(task, now));
                if (!isDeferred && !isDelayed)
                    nodes.Find(task.NodeId)?.Feed?.Mark(task.Id, Priority(state, task));
            }

            relocated.ForEach(nodes.Prune);
        }

        Losses.Publish(state, now);
        Registry.MarkIfDue(now);
    }

    private static FeedParts Priority(ClusterState state, ServiceTask task) =>
        state.Tasks.IndexFor(task.ServiceId).Slots.Count <= MaxUrgentTasks ? FeedParts.Urgent : FeedParts.None;

    /// <summary>Returns the nodes whose tasks get another location, or begin or cease to serve, because of their node.</summary>
    private List<NodeEntry> FollowNodes(ClusterState before, ClusterState state, TimeSpan now)
    {
        // Containers are taken out at the old location of their node, and added at the new one.
        var containers = state.Attachments.ChangesSince(before.Attachments).ToList();
        foreach (var old in containers.Select(change => change.Before).OfType<Attachment>())
            Map.CountContainer(old, nodes[old.NodeId].Location, -1);
        var relocated = new List<NodeEntry>();
        foreach (var (id, _, stored) in state.Nodes.ChangesSince(before.Nodes))
        {
            var (node, location) = (nodes[id], NodeLocation.From(stored));
            var former = node.Location;
            Losses.FollowNode(before, state, id, now);
            node.Mark(former == location ? FeedParts.Cluster : FeedParts.All);
            if (state.Registry is not null)
                Registry.Set(id, stored);
            if (former == location)
                continue;
            Map.SetNode(node, location);
            relocated.Add(node);
            if (!location.IsConnected)
                Stops.Forget(id);
            foreach (var kept in AttachedPlan.OnNode(state, id).Where(a => ReferenceEquals(a, before.Attachments.GetValueOrDefault(a.Key))))
            {
                Map.CountContainer(kept, former, -1);
                Map.CountContainer(kept, location, 1);
            }
        }

        foreach (var (_, old, container) in containers)
        {
            var node = nodes[(container ?? old)!.NodeId];
            if (container is not null)
                Map.CountContainer(container, node.Location, 1);
            if (old is null || container is null)
                Map.CountMember(node, (container ?? old)!.Container.NetworkId, old is null ? 1 : -1);
        }

        return relocated;
    }

    /// <summary>Follows the few things that concern every node.</summary>
    private void FollowCluster(ClusterState before, ClusterState state)
    {
        var (managers, roots) = (Managers, TrustedRoots);
        if (state.NodeIndex.Managers != before.NodeIndex.Managers && ManagerPeers.From(state) is var now && !managers.SequenceEqual(now))
            Managers = now;
        if (!ReferenceEquals(state.Security, before.Security))
            TrustedRoots = state.Security?.TrustedRootsPem;
        foreach (var node in before.Registry is null && state.Registry is not null ? state.Nodes.Values : [])
            Registry.Set(node.Id, node);
        FollowPatterns(before, state);
        if (!ReferenceEquals(managers, Managers) || roots != TrustedRoots || !ReferenceEquals(state.Registry, before.Registry)
            || (state.Registry is not null && state.Users != before.Users) || FloatingNodes.HaveInputsChanged(before, state)
            || state.Revocations.ChangesSince(before.Revocations).Any(change => change.After is { Removed: true }))
            nodes.MarkAll(FeedParts.Cluster);
        if (state.Swarm?.DataPathPort != before.Swarm?.DataPathPort || state.Swarm?.WireGuard != before.Swarm?.WireGuard
            || WireGuardNodes.Relay(state) != WireGuardNodes.Relay(before))
            nodes.MarkAll(FeedParts.Peers);
    }

    private void FollowPatterns(ClusterState before, ClusterState state)
    {
        if (state.Registry is null || (before.Registry is not null && !PatternRights.HaveInputsChanged(before, state)))
            return;
        var excluded = string.Join(
            '\n', state.Users.Values.Select(stored => string.Join(' ', PatternRights.ListExcluded(state, stored.User.Spec))));
        if (excluded == ExcludedStacks)
            return;
        ExcludedStacks = excluded;
        nodes.MarkAll(FeedParts.Cluster);
    }

    private void FollowServices(ClusterState before, ClusterState state)
    {
        var leaving = state.LeavingNetworks.ChangesSince(before.LeavingNetworks);
        foreach (var change in state.Networks.ChangesSince(before.Networks).Concat(leaving))
            Map.Edit(change.Key).Changed |= FeedParts.Networks;
        var logins = state.RegistryLogins.ChangesSince(before.RegistryLogins).Select(change => change.Key).ToHashSet();
        foreach (var (id, old, service) in state.Services.ChangesSince(before.Services))
        {
            Map.SetService(state, id);
            Delays.SetService(id, service);
            if (!ReferenceEquals(old?.Spec.TaskTemplate, service?.Spec.TaskTemplate) && state.RegistryLogins.ContainsKey(id))
                logins.Add(id);
            if (old is not null && !ReferenceEquals(old.Spec, service?.Spec) && NodeFeed.IsSampled(old) != NodeFeed.IsSampled(service))
                MarkLiveTasks(state, id);
        }

        foreach (var id in ComposeContainerNames.ListChanged(before, state))
            MarkLiveTasks(state, id);
        foreach (var task in Metrics.Follow(before, state).Select(state.Tasks.Find).Where(NodeFeed.IsAssigned))
            nodes.Find(task!.NodeId)?.Feed?.Mark(task.Id, Priority(state, task));
        foreach (var task in logins.SelectMany(before.Tasks.OfService))
            nodes.Find(task.NodeId)?.Mark(FeedParts.Payloads);
    }

    private void FollowRoutes(ClusterState before, ClusterState state)
    {
        Map.Proxies.Follow(before, state);
        foreach (var (id, old, now) in state.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService))
        {
            if (old?.Ports == now?.Ports)
                continue;
            Map.SetService(state, id);
            MarkLiveTasks(state, id);
        }
    }

    private void MarkLiveTasks(ClusterState state, ServiceId service)
    {
        foreach (var task in state.Tasks.OfService(service).Where(task => task.IsLive && NodeFeed.IsAssigned(task)))
            nodes.Find(task.NodeId)?.Feed?.Mark(task.Id, Priority(state, task));
    }

    /// <param name="stopping">Receives the task if its stop may have to wait.</param>
    private void FollowTask(ClusterState state, ServiceTask? old, ServiceTask? task, List<ServiceTask> stopping)
    {
        var any = (task ?? old)!;
        Listening.Update(old, task);
        foreach (var holder in VolumeHolders.ConcernedBy(state, old, task))
            nodes.Find(holder.NodeId)?.Feed?.Mark(holder.Id, FeedParts.None);
        if (old is null || task is null || old.NetworksAttachments.Count + task.NetworksAttachments.Count > 0)
            Map.SetTask(state, any.ServiceId, any.Id, task);
        if (old is not null && task is not null && state.RouteIndex.Forwards(any.ServiceId)
            && !old.Status.Listens.SequenceEqual(task.Status.Listens, StringComparer.Ordinal))
            Map.FindEndpoints(any.ServiceId)?.WithNewPorts.Add(any.Id);

        // A task that has ended stays assigned until it is deleted from the state: its container is kept for its logs.
        (old, task) = (NodeFeed.IsAssigned(old) ? old : null, NodeFeed.IsAssigned(task) ? task : null);
        if (old is null && task is null)
            return;
        var node = nodes[any.NodeId];
        var hasNewNetworks = !ReferenceEquals(old?.NetworksAttachments, task?.NetworksAttachments);
        if (hasNewNetworks)
        {
            foreach (var attachment in task?.NetworksAttachments ?? [])
                Map.CountMember(node, attachment.NetworkId, 1);
            foreach (var attachment in old?.NetworksAttachments ?? [])
                Map.CountMember(node, attachment.NetworkId, -1);
        }

        // The node's own reports are not sent back to it.
        if (old is null or { IsLive: true } && task is { Status.State: TaskState.Running, IsLive: false, NetworksAttachments.Count: > 0 })
            stopping.Add(task);
        else if (hasNewNetworks || old?.DesiredState != task?.DesiredState)
            node.Feed?.Mark(any.Id, Priority(state, any));
        if (node.Feed is not null && NeedsPayloads(old) != NeedsPayloads(task) && PayloadPlan.Concerns(state, any))
            node.Mark(FeedParts.Payloads);
        nodes.Prune(node);

        static bool NeedsPayloads(ServiceTask? one) => one is not null && !one.Status.State.IsTerminal();
    }
}
