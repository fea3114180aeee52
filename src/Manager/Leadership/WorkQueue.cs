using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Leadership;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// The control loop's keys: those that have to be planned, and those that wait for a time or a resource. Everything here is derived from
/// the state, and a new leader begins with the key of the full pass.
/// </summary>
/// <remarks>
/// Services are served in rotation. One that had no work comes before those that have used up a share, as a new flow does in FQ-CoDel
/// (RFC 8290): so a service of one replica waits for one turn, however many large services are busy.
/// </remarks>
internal sealed class WorkQueue
{
    private readonly Dictionary<ServiceId, ServiceWork> services = [];
    private readonly Queue<ServiceWork> fresh = [];
    private readonly Queue<ServiceWork> busy = [];
    private readonly Dictionary<Resource, HashSet<WorkKey>> waiters = [];
    private readonly WakeTimes<WorkKey> timers = new();

    /// <summary>The times of schedules. They are of the host's clock, which may go back.</summary>
    private readonly WakeTimes<WorkKey> hostTimers = new();
    private DateTimeOffset hostTime;

    /// <summary>The newest state whose keys are here. During a turn and after it, this is the state that the turn will lead to.</summary>
    internal ClusterState State { get; private set; } = ClusterState.Empty;

    internal WaitingTasks Unaddressed { get; private set; } = new();
    internal WaitingTasks Unplaced { get; private set; } = new();
    internal VolumeWork Volumes { get; private set; } = new();
    internal bool AreNetworksDirty { get; set; }
    internal bool AreAttachmentsDirty { get; set; }
    internal bool IsRebalanceDirty { get; set; }

    internal bool HasWork =>
        fresh.Count + busy.Count > 0 || Unaddressed.HasWork || Unplaced.HasWork || AreNetworksDirty || AreAttachmentsDirty
        || Volumes.HasWork || IsRebalanceDirty;

    internal DateTimeOffset? NextWake => Decision.Earlier(timers.Next, hostTimers.Next + State.ClockLead);

    internal bool WaitsForHostTime => hostTimers.Next is not null;

    /// <summary>Moves to another state, and adds the keys that the difference concerns.</summary>
    internal void Observe(ClusterState state, DateTimeOffset now)
    {
        var keys = KeyPlan.Plan(State, state);
        State = state;
        foreach (var key in keys)
            Add(key, now);
    }

    internal void AddDue(DateTimeOffset now)
    {
        while (timers.TakeDue(now) is { } key)
            Add(key, now);

        // After the clock was set back, any schedule may have an earlier time.
        var host = now - State.ClockLead;
        while (hostTimers.TakeDue(host < hostTime ? DateTimeOffset.MaxValue : host) is { } key)
            Add(key, now);
        hostTime = host;
    }

    internal void AddAt(DateTimeOffset? time, WorkKey key)
    {
        if (time is { } due)
            timers.Set(key, due);
    }

    internal void AddAtHostTime(DateTimeOffset? time, WorkKey key)
    {
        if (time is { } due)
            hostTimers.Set(key, due);
    }

    /// <summary>Adds the key at the next change of the resource.</summary>
    internal void AddAfter(Resource resource, WorkKey key)
    {
        if (!waiters.TryGetValue(resource, out var keys))
            waiters[resource] = keys = [];
        keys.Add(key);
    }

    internal void Add(WorkKey key, DateTimeOffset now)
    {
        switch (key)
        {
            case SlotKey slot: Dirty(slot.Service, fresh).Add(slot.Slot); break;
            case WaitingTaskKey waiting: Track(waiting.Task, State.Tasks.Find(waiting.Task), now); break;
            case SlotRangeKey range: Dirty(range.Service, fresh).Add(range); break;
            case ServiceKey service: Dirty(service.Service, fresh); break;
            case ResourceKey changed: Wake(changed.Resource, now); break;
            case VolumeKey volume: Volumes.Add(volume.Name); break;
            case VolumeUserKey slot: Volumes.Add(slot.User); break;
            case NetworksKey: AreNetworksDirty = true; break;
            case AttachmentsKey: AreAttachmentsDirty = true; break;
            case RebalanceKey: IsRebalanceDirty = true; break;
            case EverythingKey: Reset(); break;
            default: throw new UnreachableException();
        }
    }

    /// <summary>Puts the task into the group in which it waits, if it does.</summary>
    /// <param name="task">Null: it was deleted.</param>
    internal void Track(TaskId id, ServiceTask? task, DateTimeOffset now)
    {
        if (task is not null && (Unaddressed.Has(task) || Unplaced.Has(task)))
            return;
        Unaddressed.Remove(id);
        Unplaced.Remove(id);

        // The error is part of the group: a task that has the group's explanation already must not hide one that lacks it. A pin to local
        // volumes and a handover depend on the task's slot, so such a task is a group of its own.
        if (task is { IsLive: true, Status.State: TaskState.New })
            Unaddressed.Add(task, (task.ServiceId, task.SpecVersion, task.Status.Err));
        else if (task is { IsLive: true, Status.State: TaskState.Pending })
            Unplaced.Add(
                task,
                task.AwaitsHandover || LocalVolumes.MayPin(task.Spec) ? id : (SchedulingGroup.For(State, task, now), task.Status.Err));
    }

    /// <summary>Takes the next service. It is not queued again before it is given back by <see cref="Release"/>.</summary>
    internal bool TryTake([NotNullWhen(true)] out ServiceWork? work) => fresh.TryDequeue(out work) || busy.TryDequeue(out work);

    /// <param name="hasMore">False: the service is queued again by its next key.</param>
    internal void Release(ServiceWork work, bool hasMore)
    {
        work.IsQueued = hasMore;
        if (hasMore)
            busy.Enqueue(work);
        else if (!State.Services.ContainsKey(work.Id))
            services.Remove(work.Id);
    }

    private ServiceWork Dirty(ServiceId id, Queue<ServiceWork> queue)
    {
        if (!services.TryGetValue(id, out var work))
            services[id] = work = new(id);
        if (!work.IsQueued)
            queue.Enqueue(work);
        work.IsDirty = work.IsQueued = true;
        work.AddWaiting();
        return work;
    }

    private void Wake(Resource resource, DateTimeOffset now)
    {
        if (resource == Resource.Addresses)
            Unaddressed.WakeAll();
        if (resource == Resource.Capacity)
            Unplaced.WakeAll();
        if (!waiters.Remove(resource, out var keys))
            return;
        foreach (var key in keys)
            Add(key, now);
    }

    private void Reset()
    {
        services.Clear();
        fresh.Clear();
        busy.Clear();
        (Unaddressed, Unplaced, AreNetworksDirty, AreAttachmentsDirty) = (new(), new(), true, true);
        (Volumes, IsRebalanceDirty) = (new(), true);

        // A new leader may find a shared folder without a record.
        var shared = State.Services.Values.Select(service => service.Spec.TaskTemplate).Where(SharedFolderMounts.AreMountedBy);
        foreach (var name in State.Volumes.Keys.Concat(shared.SelectMany(SharedFolderMounts.Names)))
            Volumes.Add(name);
        foreach (var id in State.Services.Keys)
            Dirty(id, busy).Add(new SlotRangeKey(id));
    }
}
