using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Orchestration;

/// <summary>One slot of a service with its tasks, which may be none.</summary>
internal sealed class Slot
{
    internal Slot(ServiceContext context, SlotId id)
    {
        (Context, Id) = (context, id);
        var all = context.State.Tasks.InSlot(Service.Id, id);
        var run = Service.JobStatus?.JobIteration;
        Tasks = all.RemoveAll(t => t.JobIteration != run);
        Former = Tasks.Length == all.Length ? [] : all.RemoveAll(t => t.JobIteration == run);
        Live = Tasks.RemoveAll(static t => !t.IsLive);
    }

    internal ServiceContext Context { get; }
    internal SlotId Id { get; }
    internal Service Service => Context.Service;

    /// <summary>Oldest first. For a job, those of the present run.</summary>
    internal ImmutableArray<ServiceTask> Tasks { get; }

    /// <summary>The tasks of a job's earlier runs.</summary>
    internal ImmutableArray<ServiceTask> Former { get; }

    /// <summary>More than one only while a new task starts beside the old one.</summary>
    internal ImmutableArray<ServiceTask> Live { get; }

    /// <summary>The task that has done the slot's part of a job's run. It may have got a replacement before that was known.</summary>
    internal ServiceTask? Completed => Service.Spec.Mode.IsJob
        ? Tasks.LastOrDefault(static t => t is { Status.State: TaskState.Complete, DesiredState: < TaskState.Remove })
        : null;

    /// <summary>The task whose end says whether the slot needs another one.</summary>
    internal ServiceTask? Newest => Tasks.LastOrDefault(task => !IsUnusedReplacement(task));

    /// <summary>The slot has a live task, or its work is over: its newest task ended and its policy wants no other.</summary>
    internal bool IsFilled => !Live.IsEmpty || Completed is not null
        || (Newest is { DesiredState: TaskState.Shutdown } newest && !RestartRule.WantsAnother(Service, newest, Tasks));

    /// <summary>
    /// An update works on the slot. A job is run again instead. An update does not wait for the slots of a global service whose nodes are
    /// down, drained or paused: they are updated when the nodes are back. A new task that a node had before its pause still takes over.
    /// </summary>
    internal bool IsUpdatable => !Service.Spec.Mode.IsJob && IsFilled
        && (!Service.Spec.Mode.IsGlobal || Context.State.Nodes.GetValueOrDefault(Id.Node) switch
        {
            null or { Status.State: NodeState.Down } or { Spec.Availability: NodeAvailability.Drain } => false,
            { Status: { ShutdownAt: not null } or { DataRootFailedAt: not null } } => false,
            { Spec.Availability: NodeAvailability.Pause } => Live.Any(t => t.OccupiesNode && Context.IsUpToDate(t)),
            _ => true,
        });

    /// <summary>
    /// Whether the task must have ended before the next one of its slot starts: the service says <c>stop-first</c>, or it states no order
    /// and the task can write to storage that outlives it. The writer of a volume's data is exclusive in either order, and so is a task
    /// whose address the next one gets.
    /// </summary>
    internal bool IsExclusive(ServiceTask task) =>
        WritesOwnedVolume(task.Spec) || KeepsAddresses(task) || Context.HasExclusiveVolume(task.Spec)
        || Service.Spec.UpdateConfig?.Order switch
        {
            "stop-first" => true,
            "start-first" => false,
            _ => TaskVolumes.WritesStorage(task.Spec),
        };

    /// <summary>Whether a task with this template is the one writer of an owned volume, or of the path that one stands for.</summary>
    internal bool WritesOwnedVolume(TaskSpec template)
    {
        var writable = OwnedVolumes(template).Where(mounted => mounted.NeedsOneWriter);
        if (!Context.Rollout.StartFirst)
            return writable.Any();
        if (writable.Any(mounted => !TaskVolumes.AllowsTwoWriters(Context.State, Service, mounted)))
            return true;
        return TaskVolumes.FindExclusivePath(Context.State, Service) is not null;
    }

    internal bool KeepsAddresses(ServiceTask task) => KeptAddresses.AreUsedBy(Service.Spec) || KeptAddresses.HasFixed(task.Spec);

    /// <param name="after">The task whose version the new one gets, if the slot keeps its version. Null: the spec's version.</param>
    internal NewTask CreateTask(TaskState desired, ServiceTask? after = null)
    {
        var kept = after is not null && Context.KeepsVersionOf(after) ? after : null;
        var template = kept?.Spec ?? Service.Spec.TaskTemplate;
        desired = OwnedVolumes(template).Any() || SharedFolderMounts.AreMountedBy(template) ? TaskState.Ready : desired;
        return new(Context.NextTaskId(), Service.Id, Service.SpecVersion.Index, Id.Number, Id.Node, desired)
        {
            TemplateOf = kept?.Id,
            Penalties = PenaltyPlan.Plan(this, template),
            EarlierFailures = FailureStreakPlan.Plan(this, template),
        };
    }

    /// <summary>The live tasks beside this one that have not ended, without a blocked update.</summary>
    internal IEnumerable<ServiceTask> Others(ServiceTask task) =>
        Live.Where(t => t.Id != task.Id && !t.Status.State.IsTerminal() && !IsBlockedUpdate(t, task));

    /// <summary>No live task is newer than this live one, except a blocked update.</summary>
    internal bool IsNewest(ServiceTask task) => Live.Last(t => !IsBlockedUpdate(t, task)).Id == task.Id;

    /// <summary>The tasks of other slots that have to end before this one starts.</summary>
    internal IEnumerable<ServiceTask> EvictedBy(ServiceTask task) => (task.Handover?.Evicts ?? []).Select(Context.State.Tasks.Find)
        .OfType<ServiceTask>().Where(t => t.OccupiesNode && t.NodeId == task.NodeId);

    /// <summary>
    /// The old task may stop for the new one, which serves or is prepared. It also may if the new one waits for an address on the networks
    /// of the old one: a task without an address cannot be prepared. An address that the slot keeps is not freed by a stop.
    /// </summary>
    internal bool MayTakeOver(ServiceTask next, ServiceTask old) => (next.IsServing && !Context.IsLost(next))
        || (Context.IsPrepared(next) && !EvictedBy(next).Any(t => t.IsLive))
        || (next is { AwaitsHandover: true, Status: { State: TaskState.New, Err: not null } } && old.NetworksAttachments.Count > 0
            && !KeepsAddresses(next) && next.Spec.Networks.All(wanted => old.Spec.Networks.Any(held => held.Target == wanted.Target)));

    /// <summary>The task failed as often as its restart policy allows, or may fail only once: nothing comes after it.</summary>
    internal bool IsGivenUp(ServiceTask task) =>
        task.DesiredState == TaskState.Shutdown && RestartRule.EndedByItself(task) && !RestartRule.WantsAnother(Service, task, Tasks);

    /// <summary>The task never ran, and the one that it was to replace has done the work: its silent node came back in time.</summary>
    internal bool IsUnusedReplacement(ServiceTask task) => task is { IsLive: false, RunningSince: null, Replaces: { } link }
        && Tasks.Any(old => old.Id == link.TaskId && Completion.IsDone(old) && ReferenceEquals(old.Spec, task.Spec));

    /// <summary>The live task that was created to replace this one.</summary>
    internal ServiceTask? ReplacementOf(ServiceTask task) => Live.FirstOrDefault(t => t.Replaces?.TaskId == task.Id);

    /// <summary>The live task that this one is to replace.</summary>
    internal ServiceTask? ReplacedBy(ServiceTask task) =>
        task.Replaces is { } replaces ? Live.FirstOrDefault(t => t.Id == replaces.TaskId) : null;

    /// <summary>The live task that takes this one's place: its replacement, or the new task that an update has started beside it.</summary>
    internal ServiceTask? SuccessorOf(ServiceTask task) =>
        ReplacementOf(task) ?? UpdatesOf(task).FirstOrDefault(next => !IsBlockedUpdate(next, task));

    /// <summary>
    /// The live tasks that an update has created for this one. The old task may be up to date again: an update for a dependency's restart
    /// loses its reason when that service is changed.
    /// </summary>
    internal IEnumerable<ServiceTask> UpdatesOf(ServiceTask task) => Context.IsUpToDate(task)
        ? Live.SkipWhile(t => t.Id != task.Id).Skip(1).Where(t => Context.IsUpToDate(t) && ReplacedBy(t) is null)
        : Live.Where(Context.IsUpToDate);

    /// <summary>
    /// The update's new task finds no node. The old version then restarts, and leaves a drained or lost node, as if it were alone.
    /// </summary>
    private bool IsBlockedUpdate(ServiceTask next, ServiceTask old) =>
        SlotProgress.IsBlockedTask(next) && Context.IsUpToDate(next) && Context.KeepsVersionOf(old);

    private IEnumerable<SlotVolume> OwnedVolumes(TaskSpec template) =>
        template.ContainerSpec is { Mounts.Count: > 0 } ? TaskVolumes.Owned(Context.State, Service, template, Id.Number) : [];
}
