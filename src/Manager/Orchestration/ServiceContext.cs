using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Orchestration;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Orchestration;

/// <summary>One service in one state at one time: the input of its plans. It computes once what all of its slots ask for.</summary>
internal sealed class ServiceContext(ClusterState state, Service service, DateTimeOffset now, IdSource ids)
{
    /// <summary>
    /// A node that has just come back takes no replacements yet: if the whole cluster had lost its network, the other nodes follow within
    /// this time, and the first one must not get the tasks of all.
    /// </summary>
    private static readonly TimeSpan RejoinGrace = TimeSpan.FromSeconds(10);

    private (TaskSpec? Spec, DateTimeOffset? Time) otherNode;
    private bool? isAtTaskLimit;
    private bool? servesNewestVersion;
    private (ObjectVersion? Version, bool IsUsed)? formerTargets;
    private (bool IsKnown, ServiceTask? Task) stable;

    internal ClusterState State => state;
    internal Service Service => service;
    internal DateTimeOffset Now => now;

    /// <summary>The time by the leader's host, which schedules follow. It is behind <see cref="Now"/> after it was set back.</summary>
    internal DateTimeOffset HostTime => now - state.ClockLead;

    /// <summary>The service is a job that waits for its schedule or for a request, so it gets no task.</summary>
    internal bool IsBetweenRuns { get; } = service.ScheduleStatus is { Running: null };

    /// <summary>The service is a job whose present run gets no task yet, because tasks from before its last change still run.</summary>
    internal bool AwaitsPreviousRun { get; } = JobTasks.CountPrevious(state.Tasks, service) > 0;

    /// <summary>The reason why the tasks of its present spec may not start yet; null when they may.</summary>
    internal string? HoldsStart { get; } = DependencyConditions.HoldsStart(state, service, Migrations.VersionOf(service));

    /// <summary>As <see cref="HoldsStart"/>, for a task that may be a restart, or have kept an older version.</summary>
    internal string? HoldsStartOf(ServiceTask task)
    {
        var reason = ReferenceEquals(task.Spec, service.Spec.TaskTemplate)
            ? HoldsStart
            : DependencyConditions.HoldsStart(state, service, task.SpecVersion?.Index ?? 0);
        return reason is null || DependencyConditions.FindEndOfWait(state, service, task) <= now ? null : reason;
    }

    /// <summary>The reason why no task may start while another service still writes its data; null without such a service.</summary>
    internal string? FormerWriterWait { get; } = FormerWriterPlan.FindWait(state, service);

    /// <summary>A task that has to wait for other services is prepared while it waits.</summary>
    internal TaskState FirstDesiredState => (HoldsStart ?? FormerWriterWait) is null ? TaskState.Running : TaskState.Ready;

    internal bool IsRollingBack => service.UpdateStatus?.State is UpdateState.RollbackStarted or UpdateState.RollbackPaused;

    private UpdateConfig? Config => IsRollingBack ? service.Spec.RollbackConfig : service.Spec.UpdateConfig;

    internal Rollout Rollout => field ??= Rollout.From(Config) switch
    {
        { StartFirst: true } stated when HasExclusiveVolume(service.Spec.TaskTemplate) => stated with { StartFirst = false },
        var stated when SafeUpdateRules.StartsFirst(state, service, Config) => stated with { StartFirst = true },
        var stated => stated,
    };

    /// <summary>A cluster volume of the template may keep a task from running beside its predecessor, whatever order is stated.</summary>
    internal bool HasExclusiveVolume(TaskSpec template) => ClusterVolumeRules.AreExclusive(state, template);

    /// <summary>Null unless the service is a set of members.</summary>
    internal MemberSet? Members => field ??= MemberSet.Create(this);

    internal DateTimeOffset UpdateBegan => service.UpdateStatus?.StartedAt ?? now;

    /// <summary>The update has no start time yet. No slot is filled until then, or the update would not watch its task.</summary>
    internal bool AwaitsUpdateStart => service.UpdateStatus is { IsInProgress: true, StartedAt: null };

    /// <summary>Null if the update was never resumed.</summary>
    internal DateTimeOffset? ResumedAt => service.UpdateStatus is { IsResumed: true } status ? status.ResumedAt ?? now : null;

    /// <summary>The canary that limits the update, also before its first status is written; null without a canary.</summary>
    internal CanaryConfig? Canary { get; } = service.UpdateStatus is null or { State: UpdateState.Updating, IsPromoted: false }
        ? CanaryOptions.Effective(service.Spec)
        : null;

    /// <summary>The update takes no further slot, after a failure or on request.</summary>
    internal bool IsPaused => service.UpdatesPaused || service.UpdateStatus is { IsPaused: true };

    /// <summary>
    /// A task that replaces an outdated one outside of the update gets that one's version. This holds while the update is paused, is
    /// limited to its canary, or no new task serves: a restart must not spread a version that may not work. A job or a migration never
    /// repeats an old version.
    /// </summary>
    private bool KeepsVersions => !service.Spec.Mode.IsJob && service.Migration is null
        && (IsPaused || Canary is not null || (!IsRollingBack && !ServesNewestVersion));

    /// <summary>Tasks with a former target port may have the newest template, so then the counts by template do not tell.</summary>
    private bool ServesNewestVersion => servesNewestVersion ??=
        Index.Templates.Any(t => t.Tasks.Serving > 0 && ReferenceEquals(t.Template, service.Spec.TaskTemplate))
        && (service.FormerPorts is null || state.Tasks.OfService(service.Id).Any(t => t.IsServing && HasNewestVersion(t)));

    /// <summary>A serving task of an old version, which new slots get while the update is paused or limited to its canary.</summary>
    internal ServiceTask? StableTask => (stable.IsKnown ? stable : stable = (true, FindStableTask())).Task;

    internal ServiceTasks Index => state.Tasks.IndexFor(service.Id);

    private DateTimeOffset? RestartsSince { get; } = DependencyConditions.RestartsSince(state, service);

    internal bool IsAtTaskLimit => isAtTaskLimit ??= SlotPlan.IsAtTaskLimit(state);

    internal TaskId NextTaskId() => ids.NextTask();

    /// <summary>The task is as the service's spec wants it, so no update replaces it.</summary>
    internal bool IsUpToDate(ServiceTask task) =>
        HasNewestVersion(task) && !(task.CreatedAt < RestartsSince) && !MeshAddress.IsMissing(state, service, task);

    /// <summary>The task has an old version, and its successor gets the same. Its networks, secrets and configs must still exist.</summary>
    internal bool KeepsVersionOf(ServiceTask task) => !HasNewestVersion(task) && KeepsVersions && FindRemoved(task.Spec) is null;

    /// <summary>Names a network, secret or config of the template that is gone; null if all exist. Retired versions do.</summary>
    internal string? FindRemoved(TaskSpec template) =>
        template.Networks.Where(n => !state.Networks.ContainsKey(new(n.Target)) && PredefinedNetworks.Find(n.Target) is null)
            .Select(n => $"network {n.Target}")
            .Concat((template.ContainerSpec?.Secrets ?? []).Where(s => state.FindPayload(s.SecretId) is null)
                .Select(s => $"secret {s.SecretName}"))
            .Concat((template.ContainerSpec?.Configs ?? []).Where(c => state.FindPayload(c.ConfigId) is null)
                .Select(c => $"config {c.ConfigName}"))
            .FirstOrDefault();

    /// <summary>The task awaits its handover and has its node, image, mounts and secrets: it starts once the old one has ended.</summary>
    internal bool IsPrepared(ServiceTask task) =>
        task is { AwaitsHandover: true, Status.State: TaskState.Ready } && HoldsStartOf(task) is null
        && !(task.NotBefore > now) && MayStay(task)
        && TaskVolumes.AreInPlace(state, task) && !PreemptionRules.ListAwaited(state, task).Any();

    /// <summary>The task has no reason to leave its node.</summary>
    internal bool MayStay(ServiceTask task) =>
        !MustLeaveNode(task) && !IsOnSilentNode(task) && !IsMisplaced(task) && !TaskVolumes.MustFollow(state, task)
        && !LeavesFailedDisk(task);

    /// <summary>Only a task without data leaves, and only if its replacement may run beside it: its node may never stop it.</summary>
    internal bool LeavesFailedDisk(ServiceTask task) =>
        NodeOf(task)?.Status is { State: NodeState.Ready, DataRootFailedAt: not null } && StandInRules.MayRunTwice(state, service, task);

    /// <summary>Nothing waits for the end of such a task: it has no data, or is frozen because its data is on another node now.</summary>
    internal bool IsLeftOnFailedDisk(ServiceTask task) =>
        !task.IsLive && NodeOf(task) is { Status.State: NodeState.Ready, DiskFailedAt: not null }
        && (LeavesFailedDisk(task) || TaskVolumes.Used(state, task).Any(volume => volume.Primary != task.NodeId));

    /// <summary>The task's node no longer satisfies its constraints. A global service's slot is removed instead.</summary>
    internal bool IsMisplaced(ServiceTask task) =>
        !service.Spec.Mode.IsGlobal && NodeOf(task) is { } node && !PlacementConstraint.AllHold(task.Spec.Placement, node);

    /// <summary>The task's node is down, but may come back with its tasks.</summary>
    internal bool IsOnSilentNode(ServiceTask task) => NodeOf(task)?.Status is { State: NodeState.Down, SilentSince: not null };

    /// <summary>
    /// The task's node is drained or evicts it for a shutdown, and still receives commands to stop tasks. Both wait for a migration.
    /// </summary>
    internal bool IsOnDrainedNode(ServiceTask task) => NodeOf(task) is { Status.State: not NodeState.Down } node
        && (node.Spec.Availability == NodeAvailability.Drain || node.Evicts(state, task))
        && (node.StopsAllTasks || !Migrations.Needs(state, task)) && TaskVolumes.FindRestartNode(state, task) != node.Id;

    /// <summary>A task follows the services that it runs with as it leaves a drained node.</summary>
    internal bool MustLeaveNode(ServiceTask task) => IsOnDrainedNode(task)
        || (AffinityRules.IsLeftBehind(state, task, task.NodeId) && NodeOf(task) is { Status.State: not NodeState.Down });

    /// <summary>The time from which the task counts as lost with its node; null: the node still runs or stops it.</summary>
    internal DateTimeOffset? LostAt(ServiceTask task)
    {
        if (NodeOf(task) is not { Status.State: NodeState.Down } node)
            return IsLeftOnFailedDisk(task) ? now : null;
        return TaskVolumes.IsFenced(state, task) ? now : NodeLoss.ReplacedAt(state, node) ?? now;
    }

    internal bool IsLost(ServiceTask task) => LostAt(task) <= now;

    /// <summary>The time from which the task of a silent node is replaced: by a stand-in, or else when it is lost.</summary>
    internal DateTimeOffset? ReplacedAt(ServiceTask task) => StandInRules.AppliesTo(state, service, task)
        ? Decision.Earlier(StandInRules.FindStart(state, NodeOf(task)!), LostAt(task))
        : LostAt(task);

    /// <summary>The time from which a node that has come back counts as steady.</summary>
    /// <remarks>A time ahead of the leader's is that of another manager, through which a client changed the node.</remarks>
    internal DateTimeOffset SteadyAt(Node node) => node.UpdatedAt > now ? now : node.UpdatedAt + RejoinGrace;

    internal Node? NodeOf(ServiceTask task) => task.NodeId.Value is { Length: > 0 } ? state.Nodes.GetValueOrDefault(task.NodeId) : null;

    /// <summary>The time from which a node may take the task of a node that is down; null: no node is eligible.</summary>
    internal DateTimeOffset? OtherNodeAvailableAt(ServiceTask task)
    {
        if (!ReferenceEquals(otherNode.Spec, task.Spec))
            otherNode = (task.Spec, FirstAvailable(task.Spec.Placement));
        return otherNode.Time;
    }

    internal bool HasNewestVersion(ServiceTask task) =>
        ReferenceEquals(task.Spec, service.Spec.TaskTemplate) && task.HostPorts.SequenceEqual(HostPorts) && !HasFormerTarget(task);

    private IReadOnlyList<PortConfig> HostPorts => field ??= TaskSteps.HostPorts(service.Spec);

    private bool HasFormerTarget(ServiceTask task)
    {
        if (formerTargets is not { } known || known.Version != task.SpecVersion)
            formerTargets = known = (task.SpecVersion, FormerTargets.AreUsedBy(service, task));
        return known.IsUsed;
    }

    /// <summary>An update takes the slots in their order, so the search passes only those that it has taken.</summary>
    private ServiceTask? FindStableTask()
    {
        if (!IsPaused && Canary is null)
            return null;
        var old = Index.Templates.Where(t => t.Tasks.Serving > 0 && !ReferenceEquals(t.Template, service.Spec.TaskTemplate)).ToList();

        // Of several old versions, the others may be canaries that were never promoted.
        var previous = old.Find(t => ReferenceEquals(t.Template, service.PreviousSpec?.TaskTemplate)).Template;
        return old.Count == 0 && service.FormerPorts is null ? null : state.Tasks.OfService(service.Id)
            .FirstOrDefault(t => t.IsServing && !HasNewestVersion(t) && (previous is null || ReferenceEquals(t.Spec, previous)));
    }

    private DateTimeOffset? FirstAvailable(Placement? placement)
    {
        DateTimeOffset? first = null;
        foreach (var node in state.Nodes.Values)
        {
            if (node is not { Status: { State: NodeState.Ready, ShutdownAt: null }, Spec.Availability: not NodeAvailability.Drain }
                || node.Status.DataRootFailedAt is not null || !PlacementConstraint.AllHold(placement, node))
                continue;
            first = Decision.Earlier(first, SteadyAt(node));
            if (first <= now)
                break;
        }

        return first;
    }
}
