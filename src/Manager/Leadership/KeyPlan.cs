using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Preemption.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Leadership;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// The key function: lists the keys that the difference between two states concerns. Whatever a plan reads must have its row here. A key
/// too many costs time. A missing one leaves work undone, and the simulation finds it by comparing with the full pass.
/// </summary>
/// <remarks>The states can be in either order: after a turn that was not accepted, the loop goes back to the committed state.</remarks>
internal static class KeyPlan
{
    private static readonly ResourceKey Capacity = new(Resource.Capacity);
    private static readonly ResourceKey Addresses = new(Resource.Addresses);
    private static readonly ResourceKey Ports = new(Resource.Ports);

    /// <returns>A key may be listed more than once.</returns>
    internal static List<WorkKey> Plan(ClusterState before, ClusterState after)
    {
        if (!ReferenceEquals(before.Swarm, after.Swarm))
            return [WorkKey.Everything];
        var keys = new List<WorkKey>();
        foreach (var change in after.Tasks.ChangesSince(before.Tasks))
            AddTask(keys, after, change.Before, change.After);
        foreach (var change in after.Services.ChangesSince(before.Services))
            AddService(keys, after, change.Key, change.Before, change.After);
        foreach (var change in after.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService))
        {
            // A task without a network needs an address for a route.
            if (after.Services.ContainsKey(change.Key) && before.RouteIndex.Forwards(change.Key) != after.RouteIndex.Forwards(change.Key))
                keys.Add(new SlotRangeKey(change.Key));
        }

        foreach (var change in after.Nodes.ChangesSince(before.Nodes))
            AddNode(keys, after, change.Key);
        foreach (var change in after.Networks.ChangesSince(before.Networks))
            AddNetwork(keys, after, change.Key);
        foreach (var change in after.ClusterVolumes.ChangesSince(before.ClusterVolumes))
            AddClusterVolume(keys, after, change);
        foreach (var dependent in Dependents(before, after).DistinctBy(s => s.Id))
            AddDependent(keys, before, after, dependent);
        VolumeKeyPlan.Add(keys, before, after);
        MigrationKeyPlan.Add(keys, before, after);
        AffinityKeyPlan.Add(keys, before, after);
        PreemptionKeyPlan.Add(keys, before, after);
        AddEvictions(keys, after);
        if (!ReferenceEquals(before.LeavingNetworks, after.LeavingNetworks))
            keys.AddRange(WorkKey.Networks, Addresses);
        if (!ReferenceEquals(before.Attachments, after.Attachments))
            keys.AddRange(WorkKey.Attachments, Addresses, Capacity);
        if (!ReferenceEquals(before.MeasuredNodes, after.MeasuredNodes))
            keys.Add(Capacity); // a standby may wait for a node with disk space
        if (after.Rebalance is { IsActive: true } && after.Differs(before, StateParts.Members | StateParts.Work))
            keys.Add(WorkKey.Rebalance);
        if (!ReferenceEquals(before.Registry, after.Registry))
            keys.Add(Ports);
        if (SlotPlan.IsAtTaskLimit(before) && !SlotPlan.IsAtTaskLimit(after))
            keys.Add(new ResourceKey(Resource.TaskLimit));
        return keys;
    }

    private static void AddTask(List<WorkKey> keys, ClusterState state, ServiceTask? before, ServiceTask? after)
    {
        var task = (after ?? before)!;
        keys.Add(new SlotKey(task.ServiceId, SlotId.For(task)));
        if (before?.Status.State < TaskState.Assigned || after?.Status.State < TaskState.Assigned)
            keys.Add(new WaitingTaskKey(task.Id));
        if (ChangesCapacity(state, task, before, after))
            keys.Add(Capacity);
        if (before is { JobIteration: not null, IsLive: true } && state.ServiceIndex.Global.TryGetValue(task.ServiceId, out var job)
            && !JobTasks.IsOfPresentRun(job, before) && JobTasks.CountPrevious(state.Tasks, job) == 0)
            keys.Add(new SlotRangeKey(job.Id)); // all nodes have waited for the previous run
        PreemptionKeyPlan.AddTask(keys, state, before, after);
        VolumeKeyPlan.AddTask(keys, task);
        if (after is null)
            VolumeKeyPlan.AddDeletedTask(keys, state, task);
        if (task.Spec.Networks.Count > 0 && (KeptAddresses.HasFixed(task.Spec)
            || (state.Services.TryGetValue(task.ServiceId, out var service) && KeptAddresses.AreUsedBy(service.Spec))))
            keys.Add(Addresses); // the slot's next task may wait for this one's address
        if (before is not { NetworksAttachments.Count: > 0 })
            return;
        if (!before.IsGone && after is not { IsGone: false, NetworksAttachments.Count: > 0 })
            keys.Add(Addresses);
        if (state.LeavingNetworks.Count > 0 && after is not { NetworksAttachments.Count: > 0 })
            keys.Add(WorkKey.Networks);
    }

    /// <summary>A task that evicts others and those tasks wait for each other, so any key of their service brings their slots.</summary>
    private static void AddEvictions(List<WorkKey> keys, ClusterState state)
    {
        ServiceId? last = null;
        HashSet<ServiceId>? seen = null;
        for (var i = keys.Count - 1; i >= 0; i--)
        {
            if (keys[i] switch { SlotKey slot => slot.Service, ServiceKey key => key.Service, _ => last } is not { } service
                || service == last)
                continue;
            last = service;
            if (state.Tasks.IndexFor(service).EvictingSlots is not { Count: > 0 } evicting || !(seen ??= []).Add(service))
                continue;
            var tasks = evicting.Keys.SelectMany(slot => state.Tasks.InSlot(service, slot)).Where(t => t.AwaitsHandover).ToList();
            keys.AddRange(tasks.SelectMany(t => t.Handover!.Evicts).Select(state.Tasks.Find).OfType<ServiceTask>().Concat(tasks)
                .Select(t => new SlotKey(service, SlotId.For(t))));
        }
    }

    /// <summary>A task that reserves nothing changes the order of the nodes, but not whether another task fits.</summary>
    private static bool ChangesCapacity(ClusterState state, ServiceTask task, ServiceTask? before, ServiceTask? after)
    {
        if (task.Spec.ContainerSpec?.Mounts.Count > 0 && (LocalVolumes.MayPin(task.Spec) || ClusterMounts.AreIn(task.Spec)))
            return true;
        if ((before?.RunningSince is null) != (after?.RunningSince is null) && KeepsConflictingNetwork(state, task))
            return true;
        var (old, now) = (default(NodeUsage).Add(before, 1), default(NodeUsage).Add(after, 1));
        return old != now && (old with { LiveTasks = 0 } != default || now with { LiveTasks = 0 } != default
            || state.Tasks.IndexFor(task.ServiceId).Templates.Any(static t => t.Template.Placement?.MaxReplicas > 0));
    }

    /// <summary>A host keeps a network that overlaps its own ranges only while a task that has run is on it.</summary>
    private static bool KeepsConflictingNetwork(ClusterState state, ServiceTask task) =>
        task.NetworksAttachments.Count > 0 && state.Nodes.GetValueOrDefault(task.NodeId) is { Description.UsedRanges.Count: > 0 } node
        && task.NetworksAttachments.SelectMany(a => state.Networks.GetValueOrDefault(a.NetworkId)?.Ipam.Config ?? [])
            .Any(config => IpSubnet.Parse(config.Subnet) is { } subnet && HostRanges.Against(node, subnet) is not null);

    private static void AddService(List<WorkKey> keys, ClusterState state, ServiceId id, Service? before, Service? after)
    {
        keys.AddRange(new ServiceKey(id), Addresses, Ports);
        if (before is null || after is null || ConcernsEverySlot(before, after) || RetriesGivenUpTasks(state, before, after))
            keys.Add(new SlotRangeKey(id));
        else if ((SlotPlan.Count(before), SlotPlan.Count(after)) is var (old, now) && old != now)
            keys.Add(new SlotRangeKey(id, Math.Min(old, now) + 1, Math.Max(old, now)));
        if (before is not null && after is not null && !ReferenceEquals(before.VolumeLocations, after.VolumeLocations))
            keys.Add(Capacity);
    }

    /// <summary>A spec that is sent again gives another attempt to the slots whose new task failed for good beside the old one.</summary>
    private static bool RetriesGivenUpTasks(ClusterState state, Service before, Service after) => before.SpecVersion != after.SpecVersion
        && state.Tasks.IndexFor(after.Id).Counts is var counts && counts.Failed + counts.Complete > 0
        && after.Spec.TaskTemplate.RestartPolicy is { Condition: not RestartCondition.Any } or { MaxAttempts: > 0 };

    private static bool ConcernsEverySlot(Service before, Service after) =>
        before.PendingDelete != after.PendingDelete || !ReferenceEquals(before.Spec.TaskTemplate, after.Spec.TaskTemplate)
        || !(before.Spec.EndpointSpec?.Ports ?? []).SequenceEqual(after.Spec.EndpointSpec?.Ports ?? [])
        || !ReferenceEquals(before.FormerPorts, after.FormerPorts)
        || before.Spec.UpdateConfig != after.Spec.UpdateConfig || before.Spec.RollbackConfig != after.Spec.RollbackConfig
        || before.JobStatus?.JobIteration != after.JobStatus?.JobIteration || UpdatePhase(before) != UpdatePhase(after)
        || RunPhase(before) != RunPhase(after) || before.Migration != after.Migration || before.IsStopped != after.IsStopped
        || !ReferenceEquals(before.FormerWriters, after.FormerWriters) || RestartRules(before) != RestartRules(after)
        || StandInRules.HasSeveralReplicas(before) != StandInRules.HasSeveralReplicas(after)
        || KeptAddresses.AreStable(before.Spec) != KeptAddresses.AreStable(after.Spec)
        || SlotProgress.WatchesFirstStart(before) != SlotProgress.WatchesFirstStart(after)
        || before.UpdatesPaused != after.UpdatesPaused || CanaryOptions.Effective(before.Spec) != CanaryOptions.Effective(after.Spec);

    /// <summary>Labels and routes decide these, and leave the template as it is.</summary>
    private static (bool HasComposeLifecycle, bool IsOneShot, bool MayLoop) RestartRules(Service service) =>
        (RestartRule.HasComposeLifecycle(service), OneShotRule.AppliesTo(service), Completion.MayLoop(service.Spec));

    /// <summary>The part of a job's runs that its slots read.</summary>
    private static (int? Running, ulong? FirstKept)? RunPhase(Service service) =>
        service.ScheduleStatus is { } status ? (status.Running?.Number, RunSlotPlan.FirstKept(status)) : null;

    /// <summary>The part of the status that slots read. A completed update is the same for them as none.</summary>
    private static UpdateStatus? UpdatePhase(Service service) =>
        service.UpdateStatus is { IsCompleted: false } status
            ? status with { Message = null, WaitReason = null, CanarySince = null }
            : null;

    private static void AddNode(List<WorkKey> keys, ClusterState state, NodeId node)
    {
        keys.AddRange(new ResourceKey(Resource.Nodes), Capacity, Addresses);
        keys.AddRange(state.Tasks.OnNode(node).Select(task => new SlotKey(task.ServiceId, SlotId.For(task))));
        keys.AddRange(state.ServiceIndex.Global.Keys.Select(service => new SlotKey(service, new(0, node))));
    }

    /// <summary>The order of replacements depends on which volumes exist. That seldom changes, so all services are read.</summary>
    private static void AddClusterVolume(List<WorkKey> keys, ClusterState state, EntryChange<string, StoredClusterVolume> change)
    {
        keys.Add(Capacity);
        if (change.Before is null || change.After is null)
            keys.AddRange(state.Services.Values.Where(s => ClusterMounts.AreIn(s.Spec.TaskTemplate)).Select(s => new SlotRangeKey(s.Id)));
    }

    private static void AddNetwork(List<WorkKey> keys, ClusterState state, NetworkId network)
    {
        keys.AddRange(WorkKey.Networks, Addresses, Capacity);
        keys.AddRange(state.Services.Values.Where(HoldsAddress).Select(s => new ServiceKey(s.Id)));

        bool HoldsAddress(Service service) => service.Endpoint.VirtualIps.Any(v => v.NetworkId == network)
            || (service.SlotAddresses ?? []).Any(a => a.NetworkId == network);
    }

    /// <summary>
    /// The services whose conditions may have changed: their own, or a service that they wait for, or that one's tasks or nodes.
    /// </summary>
    private static IEnumerable<Service> Dependents(ClusterState before, ClusterState after)
    {
        if (before.ServiceIndex.ByDependency.Count == 0 && after.ServiceIndex.ByDependency.Count == 0)
            return [];
        var changed = after.Services.ChangesSince(before.Services).ToList();
        var awaited = changed.Select(change => change.After ?? change.Before)
            .Concat(after.Tasks.ByService.ChangesSince(before.Tasks.ByService)
                .Select(change => after.Services.GetValueOrDefault(change.Key)))
            .Concat(ReferenceEquals(before.Nodes, after.Nodes) ? [] : after.ServiceIndex.Global.Values);
        return awaited.OfType<Service>().SelectMany(s => after.ServiceIndex.DependentsOf(s.Spec.Name))
            .Concat(changed.Select(change => change.After).OfType<Service>());
    }

    private static void AddDependent(List<WorkKey> keys, ClusterState before, ClusterState after, Service service)
    {
        keys.Add(new ServiceKey(service.Id));
        if (!before.Services.TryGetValue(service.Id, out var old))
            return;
        var prepared = after.Tasks.IndexFor(service.Id).PreparedSlots;
        if (DependencyConditions.RestartsSince(before, old) != DependencyConditions.RestartsSince(after, service))
            keys.Add(new SlotRangeKey(service.Id));
        else if (prepared.Count > 0
            && !DependencyConditions.Reasons(before, old).SequenceEqual(DependencyConditions.Reasons(after, service)))
            keys.AddRange(prepared.Keys.Select(slot => new SlotKey(service.Id, slot)));
    }
}
