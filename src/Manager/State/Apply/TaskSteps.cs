using System.Globalization;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that create, place, update and delete tasks.</summary>
internal static class TaskSteps
{
    /// <summary>As JSON reads it, so that the leader, which does not parse its own turns, stores the same as the others.</summary>
    private static readonly NodeId NoNode = new("");

    /// <summary>JSON has durations as 64 bits of nanoseconds.</summary>
    private const long MaxRunTicks = long.MaxValue / TimeSpan.NanosecondsPerTick;

    internal static void Create(Draft draft, CreateTasks command)
    {
        TaskTable? earlier = null; // read once, because each read brings the indexes up to date
        foreach (var plan in command.Tasks)
        {
            if (!draft.Services.TryGetValue(plan.ServiceId, out var service) || service.PendingDelete
                || service.SpecVersion.Index != plan.SpecVersion || draft.FindTask(plan.Id) is not null
                || service.ScheduleStatus is { Running: null })
                continue;
            var model = plan.TemplateOf is { } id ? draft.FindTask(id) : null;
            if (plan.TemplateOf is not null && model?.ServiceId != service.Id)
                continue;
            var task = new ServiceTask
            {
                Id = plan.Id,
                CreatedAt = draft.At,
                Spec = model?.Spec ?? service.Spec.TaskTemplate,
                ServiceId = service.Id,
                ServiceName = service.Spec.Name,
                Name = TaskName(service.Spec.Name, plan),
                SpecVersion = model?.SpecVersion ?? service.SpecVersion,
                Slot = plan.Slot,
                NodeId = plan.NodeId.Value is { Length: > 0 } ? draft.Nodes.GetValueOrDefault(plan.NodeId)?.Id ?? plan.NodeId : NoNode,
                DesiredState = plan.DesiredState,
                NotBefore = plan.NotBefore,
                Replaces = plan.Replaces,
                Handover = TaskCompaction.Compact(plan.Handover),
                Penalties = plan.Penalties,
                EarlierFailures = plan.EarlierFailures,
                PreemptedBy = plan.PreemptedBy,
                JobIteration = service.JobStatus?.JobIteration,
                Run = service.ScheduleStatus?.Running?.Number ?? 0,
                HostPorts = model?.HostPorts ?? HostPorts(service.Spec),
                Status = new() { Timestamp = draft.At, State = TaskState.New, Message = "created" },
            };
            if (draft.Has(ApplyChanges.ReplicaIdentity) && SlotHostnames.IsKept(service, task))
            {
                earlier ??= draft.Tasks;
                task = task with { SlotHostname = SlotHostnames.Choose(service, task, earlier.InSlot(service.Id, SlotId.For(task))) };
            }

            draft.Put(null, task);
        }
    }

    internal static void SetDesired(Draft draft, SetDesiredStates command)
    {
        foreach (var change in command.Tasks)
        {
            if (draft.FindTask(change.Id) is { } task && task.DesiredState < change.State)
                draft.Put(task, task with { DesiredState = change.State });
        }
    }

    internal static void Attach(Draft draft, AttachTasks command)
    {
        foreach (var plan in command.Tasks)
        {
            if (draft.FindTask(plan.Id) is { } task && task.Status.State == TaskState.New)
            {
                draft.Put(task, task with
                {
                    NetworksAttachments = TaskCompaction.Compact(plan.Attachments, task.Spec, draft.Networks),
                    Status = new() { Timestamp = draft.At, State = TaskState.Pending, Message = "pending task scheduling" },
                });
            }
        }
    }

    internal static void Place(Draft draft, PlaceTasks command)
    {
        foreach (var plan in command.Tasks)
        {
            if (draft.FindTask(plan.Id) is { } task && task.Status.State == TaskState.Pending
                && draft.Nodes.TryGetValue(plan.NodeId, out var node) && PublicationSteps.MayAttach(draft, plan))
            {
                var victims = task.IsLive && plan.Preempts is [_, ..] ? plan.Preempts : null;
                draft.Put(task, task with
                {
                    NodeId = node.Id,
                    Preempts = victims,
                    DesiredState = victims is null ? task.DesiredState : TaskState.Ready,
                    Volumes = PublicationSteps.Attach(task, plan),
                    AssignedGenericResources = plan.AssignedGenericResources is [_, ..] units ? units : null,
                    Status = new() { Timestamp = draft.At, State = TaskState.Assigned, Message = "scheduler assigned task to node" },
                });
            }
        }
    }

    internal static void Explain(Draft draft, ExplainTasks command)
    {
        foreach (var plan in command.Tasks)
        {
            var cause = draft.Has(ApplyChanges.ProblemCodes) ? plan.Cause : null;
            if (draft.FindTask(plan.Id) is { } task && MayExplain(task))
                draft.Put(task, task with { Status = task.Status with { Timestamp = draft.At, Err = plan.Error, Cause = cause } });
        }
    }

    /// <summary>The task waits for a node, or is ready and waits for its turn. In all other states its node reports on it.</summary>
    private static bool MayExplain(ServiceTask task) =>
        task.Status.State < TaskState.Assigned || task is { Status.State: TaskState.Ready, DesiredState: TaskState.Ready };

    internal static void Delete(Draft draft, DeleteTasks command)
    {
        var gone = command.Ids.Distinct().Select(draft.FindTask).OfType<ServiceTask>().Where(t => t.IsGone).ToList();
        if (draft.Has(ApplyChanges.VolumeLocations))
            RememberVolumes(draft, gone);
        if (draft.Has(ApplyChanges.ReplicaIdentity))
            RememberHostnames(draft, gone);
        foreach (var task in gone)
            draft.Remove(task);
    }

    /// <summary>
    /// Writes into services where their slots' local volumes are, before the tasks that record it are deleted: by a short history, a crash
    /// loop, scaling down, or a job's next run. An owned volume needs none of this: its record has the node.
    /// </summary>
    private static void RememberVolumes(Draft draft, List<ServiceTask> gone)
    {
        var users = gone.Where(t => t.Slot > 0 && LocalVolumes.Names(t.Spec).Count() > TaskVolumes.Used(draft.State, t).Count()).ToList();
        if (users.Count == 0)
            return;
        var ids = users.Select(t => (TaskId?)t.Id).ToHashSet();
        foreach (var ofService in users.GroupBy(t => t.ServiceId))
        {
            if (!draft.Services.TryGetValue(ofService.Key, out var service) || service.PendingDelete)
                continue;
            var lost = ofService.Select(t => t.Slot).Distinct()
                .SelectMany(slot => LocalVolumes.Locations(service, slot, draft.Tasks.InSlot(service.Id, new(slot))).Take(1))
                .Where(best => ids.Contains(best.Task)).Select(best => best.Location).ToList();
            if (lost.Count == 0)
                continue;
            draft.Record(service with { VolumeLocations = [.. lost.UnionBy(service.VolumeLocations, l => l.Slot).OrderBy(l => l.Slot)] });
        }
    }

    /// <summary>A slot has no tasks while its stack is stopped, or its service is scaled down.</summary>
    private static void RememberHostnames(Draft draft, List<ServiceTask> gone)
    {
        foreach (var ofService in gone.GroupBy(t => t.ServiceId))
        {
            if (!draft.Services.TryGetValue(ofService.Key, out var service) || service.PendingDelete)
                continue;
            var named = ofService.Where(t => SlotHostnames.IsKept(service, t)).ToList();
            var ids = named.Select(t => t.Id).ToHashSet();
            var lost = named.Select(SlotId.For).Distinct()
                .Select(slot => SlotHostnames.FindLost(service, draft.Tasks.InSlot(service.Id, slot), ids)).OfType<InheritedHostname>()
                .ToList();
            if (lost.Count > 0)
                draft.Record(service with { InheritedHostnames = [.. service.InheritedHostnames ?? [], .. lost] });
        }
    }

    /// <summary>A node can report only on its own tasks, and a task's state never goes back. Other updates are ignored.</summary>
    internal static void Report(Draft draft, ReportTasks command)
    {
        foreach (var report in command.Nodes)
        {
            foreach (var update in report.Updates)
            {
                if (draft.FindTask(update.TaskId) is not { } task || task.NodeId != report.NodeId
                    || task.Status.State.IsTerminal() || update.Status.State < task.Status.State || task.Status.State < TaskState.Assigned)
                    continue;
                var status = Merge(draft, task.Status, update.Status);
                var isRecycled = status.State == TaskState.Complete && RecycleRule.Restarts(draft, task, status);
                draft.Put(task, task with
                {
                    Status = TaskCompaction.Compact(isRecycled ? status with { IsRecycled = true } : status),
                    RunningSince = task.RunningSince ?? (update.Status.State == TaskState.Running ? draft.At : null),
                });
            }
        }
    }

    /// <summary>Keeps what a report does not repeat, and drops what a manager of an older release would drop.</summary>
    private static ServiceTaskStatus Merge(Draft draft, ServiceTaskStatus stored, ServiceTaskStatus reported)
    {
        var hasNetworkStatus = draft.Has(ApplyChanges.TaskNetworkStatus);
        return reported with
        {
            ContainerStatus = reported.ContainerStatus ?? stored.ContainerStatus,
            Listens = !hasNetworkStatus ? [] : reported.Listens.Count > 0 ? reported.Listens : stored.Listens,
            Cause = draft.Has(ApplyChanges.ProblemCodes) ? reported.Cause : null,
            RangeTaken = reported.RangeTaken && hasNetworkStatus,
            AwaitsListener = reported.AwaitsListener && draft.Has(ApplyChanges.ListenerStatus),
            NotReady = reported.NotReady && draft.Has(ApplyChanges.ReadinessChecks),
            IsPaused = reported.IsPaused && draft.Has(ClusterCapabilities.PausedTasks),
            IsRecycled = false,
            CleanStart = draft.Has(ApplyChanges.ReplicaIdentity) ? reported.CleanStart ?? stored.CleanStart : null,
            OomKills = draft.Has(ApplyChanges.OomKills) ? Math.Max(reported.OomKills, stored.OomKills) : 0,
            PortMismatch = draft.Has(ApplyChanges.PortMismatches) ? reported.PortMismatch : null,
            RanFor = draft.Has(ApplyChanges.SingleClockDurations) ? RanFor(stored, reported) : default,
        };
    }

    /// <summary>Both timestamps are the node's. A clock that was set back counts as one that stood still.</summary>
    private static TimeSpan RanFor(ServiceTaskStatus stored, ServiceTaskStatus reported) => stored.State != TaskState.Running
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(stored.RanFor.Ticks + Math.Max(0, (reported.Timestamp - stored.Timestamp).Ticks), MaxRunTicks));

    /// <summary>Without <c>allow</c>, so that a change of it replaces no task.</summary>
    internal static IReadOnlyList<PortConfig> HostPorts(ServiceSpec spec) =>
        TaskCompaction.Compact((spec.EndpointSpec?.Ports ?? []).Where(p => p.PublishMode == "host").Select(p => p with { Allow = [] }));

    private static string TaskName(string service, NewTask plan) =>
        plan.NodeId.Value is { Length: > 0 } node
            ? $"{service}.{node}.{plan.Id}"
            : string.Create(CultureInfo.InvariantCulture, $"{service}.{plan.Slot}.{plan.Id.Value}");
}
