using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Makes the messages of one session. It collects marks until the next message is taken, so a node that reads slowly gets fewer messages.
/// It keeps no task and no state, only the ids of the tasks that have changed.
/// </summary>
internal sealed class NodeFeed(DispatchState dispatch, NodeEntry node, string session, SessionRequest request)
{
    /// <summary>The number of the message that opens a session. The feed's messages follow it.</summary>
    internal const ulong OpeningSequence = 1;

    private readonly ClusterFeed cluster = new(dispatch, node.Id);
    private readonly ProxyFeed proxy = new(dispatch.Map, node);
    private readonly TableDigest? digest = request.Tables;

    private FeedParts parts = FeedParts.All;
    private HashSet<TaskId>? tasks;
    private HashSet<BackendPool>? pools;
    private ImmutableHashSet<string> payloads = [];

    /// <summary>The last list of volumes that was sent was empty.</summary>
    private bool hasNoVolumes;

    /// <summary>The digest of the cluster volumes that the node was sent last; null: it has none.</summary>
    private string? clusterVolumes;

    /// <summary>The <see cref="LostTasks.Count"/> at the last message.</summary>
    private int losses;

    /// <summary>Null until the first message, which has everything and needs no marks.</summary>
    private NodeTables? tables;

    internal NodeEntry Node { get; } = node;

    /// <summary>The number of the last message.</summary>
    internal ulong Sequence { get; private set; } = OpeningSequence;

    internal bool IsMarked => parts != FeedParts.None || tasks is not null;

    internal bool IsUrgent => parts.HasFlag(FeedParts.Urgent);

    /// <summary>Whether the first message is still to be made.</summary>
    internal bool IsNew => tables is null;

    /// <summary>Whether the session has sent all earlier messages.</summary>
    internal bool IsReady { get; private set; }

    internal static bool IsAssigned([NotNullWhen(true)] ServiceTask? task) =>
        task is { Status.State: >= TaskState.Assigned, NodeId.Value.Length: > 0 };

    /// <summary>See <see cref="TaskAssignment.IsSampled"/>.</summary>
    internal static bool IsSampled(Service? service) =>
        service?.AutoscaleStatus is not null && AutoscaleOptions.Effective(service.Spec) is { MeasuresTasks: true };

    internal void SetReady()
    {
        IsReady = true;
        if (IsMarked)
            dispatch.Queue.Add(this);
    }

    internal void SetBusy() => IsReady = false;

    internal void Mark(FeedParts more) => Mark(more, IsMarked);

    internal void Mark(TaskId task, FeedParts more)
    {
        var wasMarked = IsMarked;
        if (!IsNew)
            (tasks ??= []).Add(task);
        Mark(more, wasMarked);
    }

    internal void Mark(BackendPool pool, FeedParts more)
    {
        if (!IsNew)
            (pools ??= []).Add(pool);
        Mark(more | FeedParts.Rows);
    }

    /// <summary>Returns the messages that bring the node up to date; none if the marked parts have turned out the same.</summary>
    internal IReadOnlyList<Assignments> Take()
    {
        var (state, isFirst) = (dispatch.Map.State, IsNew);
        var (assigned, removed) = TakeTasks(state);
        var plan = parts.HasFlag(FeedParts.Payloads)
            ? PayloadPlan.Plan(state, [.. state.Tasks.OnNode(Node.Id).Where(IsAssigned)], payloads)
            : PayloadPlan.None;
        payloads = plan.IsEmpty ? payloads : plan.After(payloads);
        var networks = (tables ??= new(dispatch.Map, Node, digest)).Networks;
        var (endpoints, overlay) = (parts & (FeedParts.Networks | FeedParts.Peers | FeedParts.Rows)) == FeedParts.None
            ? default
            : tables.Update(parts, pools ?? []);
        var message = new Assignments
        {
            SessionId = session, Sequence = Sequence + 1, Complete = isFirst, Tasks = assigned, RemovedTasks = removed,
            Secrets = plan.Secrets, Configs = plan.Configs, Logins = plan.Logins, RemovedPayloads = plan.Removed,
            Networks = isFirst || !ReferenceEquals(networks, tables.Networks) ? tables.Networks : null,
            EndpointChanges = endpoints, OverlayChanges = overlay, Kept = isFirst ? tables.Kept : [],
            Volumes = parts.HasFlag(FeedParts.Volumes) ? TakeVolumes(state) : null,
            ClusterVolumes = parts.HasFlag(FeedParts.ClusterVolumes) ? TakeClusterVolumes(state) : null,
            LostEndpoints = TakeLosses(),
        };
        message = proxy.AddChanges(message, parts, pools ?? []);
        (parts, tasks, pools) = (FeedParts.None, null, null);
        var isEmpty = plan.IsEmpty && assigned.Count + removed.Count == 0 && !TableCodec.All.Any(table => table.IsIn(message));
        var due = cluster.AddChanges(message) ?? (isEmpty ? null : message);
        var messages = due is not null ? dispatch.Splitter.Split(due, state) : [];
        Sequence += (ulong)messages.Count;
        IsReady &= messages.Count == 0;
        var at = messages.FindLastIndex(part => part.EndpointChanges is not null || ChangesProxy(part));
        var isAwaited = dispatch.Stops.Sent(Node.Id, at < 0 ? null : messages[at].Sequence);
        isAwaited &= ChangesProxy(message) || (tables.HasPeers && HasEndpoints(state));
        if (at >= 0)
            messages[at] = messages[at] with { NeedsConfirmation = isAwaited };
        return messages;
    }

    private static bool ChangesProxy(Assignments message) => message.Proxy is not null || message.BackendChanges.Count > 0;

    /// <summary>False in a cluster in which no task has an address, so that no stop can wait.</summary>
    private static bool HasEndpoints(ClusterState state) => state.Tasks.ByNetwork.Count > 0;

    private void Mark(FeedParts more, bool wasMarked)
    {
        var wasUrgent = IsUrgent;
        parts |= more;
        if (IsReady && (!wasMarked || IsUrgent != wasUrgent))
            dispatch.Queue.Add(this);
    }

    private (List<TaskAssignment> Assigned, List<TaskId> Removed) TakeTasks(ClusterState state)
    {
        if (IsNew)
            return ([.. state.Tasks.OnNode(Node.Id).Where(IsAssigned).Select(task => Assignment(state, task))], []);
        var (assigned, removed) = (new List<TaskAssignment>(), new List<TaskId>());
        foreach (var id in tasks?.Order() ?? Enumerable.Empty<TaskId>())
        {
            if (state.Tasks.Find(id) is { } task)
                assigned.Add(Assignment(state, task));
            else
                removed.Add(id);
        }

        return (assigned, removed);
    }

    private List<LostEndpoint> TakeLosses()
    {
        (var since, losses) = (losses, dispatch.Losses.Count);
        return since < losses ? dispatch.Losses.ListFor(Node, since) : [];
    }

    private List<VolumeAssignment>? TakeVolumes(ClusterState state)
    {
        var volumes = VolumeAssignments.For(state, Node.Id);
        (var hadNone, hasNoVolumes) = (hasNoVolumes, volumes.Count == 0);
        return hadNone && hasNoVolumes ? null : volumes;
    }

    /// <summary>Null if the node has this table already.</summary>
    private ClusterVolumeTable? TakeClusterVolumes(ClusterState state)
    {
        var (table, sent) = (ClusterVolumeFeedPlan.TableFor(state, Node.Id), clusterVolumes);
        clusterVolumes = table.Volumes.Count == 0 ? null : ModelJson.Digest(table);
        return clusterVolumes == sent ? null : table;
    }

    private bool IsStopHeld(ServiceTask task) =>
        task is { IsLive: false, Status.State: TaskState.Running } && (dispatch.Stops.Holds(task.Id) || dispatch.Delays.Holds(task));

    private TaskAssignment Assignment(ClusterState state, ServiceTask task) => new()
    {
        // A node that already knows that the task has to stop ignores this.
        Task = dispatch.Specs.Complete(state, IsStopHeld(task) && !SharedAddresses.IsTaken(state, task)
            ? task with { DesiredState = TaskState.Running }
            : task),
        OthersListen = task.Status.State < TaskState.Running ? dispatch.Listening.For(task.ServiceId) : [],
        MustListen = task.Status.State < TaskState.Running && ListenerRule.MustListen(state, task, dispatch.Listening.For(task.ServiceId)),
        StopGracePeriod = task.IsLive ? null
            : SharedAddresses.IsTaken(state, task) ? TimeSpan.Zero // its node was lost, and another task runs with its address
            : ServiceDefaults.ChangedGracePeriod(state.Services.GetValueOrDefault(task.ServiceId), task),
        IsSampled = task.IsLive && IsSampled(state.ServiceIndex.Autoscaled.GetValueOrDefault(task.ServiceId)),
        Metrics = dispatch.Metrics.For(task.Id),
        StoredValues = TaskMasks.ListForNode(state, task),
        HoldsVolumes = VolumeHolders.Includes(state, task),
        FormerTasks = FormerContainers.Describe(state, task),
        ContainerNames = ComposeContainerNames.List(state, task),
        NamesImageVolumes = StoredMounts.HasUnreadImage(state, state.Services.GetValueOrDefault(task.ServiceId)?.Spec),
        IsPreview = StackLifetime.IsOfPreview(state, state.Services.GetValueOrDefault(task.ServiceId)?.Spec.Labels),
        RoutePorts = dispatch.Map.FindEndpoints(task.ServiceId)?.Rule?.PortsOf(task),
        ServiceLabels = state.Services.GetValueOrDefault(task.ServiceId)?.Spec.Labels!,
    };
}
