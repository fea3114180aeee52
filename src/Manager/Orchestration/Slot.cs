using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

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

    /// <summary>The slot has a live task, or its work is over: its newest task ended and its policy wants no other.</summary>
    internal bool IsFilled => !Live.IsEmpty
        || (Tasks is [.., { DesiredState: TaskState.Shutdown } newest] && !RestartRule.WantsAnother(newest, Tasks, newest.UpdatedAt));

    /// <summary>
    /// An update works on the slot. A job is run again instead. An update does not wait for the slots of a global service whose nodes are
    /// down or drained: they are updated when the nodes are back.
    /// </summary>
    internal bool IsUpdatable => !Service.Spec.Mode.IsJob && IsFilled
        && (!Service.Spec.Mode.IsGlobal || Context.State.Nodes.GetValueOrDefault(Id.Node) is
            { Status.State: not NodeState.Down, Spec.Availability: not NodeAvailability.Drain });

    /// <summary>
    /// Whether the task must have ended before the next one of its slot starts: the service says <c>stop-first</c>, or it states no order
    /// and the task can write to storage that outlives it.
    /// </summary>
    internal bool IsExclusive(ServiceTask task) => Service.Spec.UpdateConfig?.Order switch
    {
        "stop-first" => true,
        "start-first" => false,
        _ => task.Spec.ContainerSpec?.Mounts.Any(m => m is { ReadOnly: false, Source.Length: > 0, Type: not "tmpfs" }) ?? false,
    };

    internal NewTask CreateTask(TaskState desired, DateTimeOffset? notBefore = null, TaskReplacement? replaces = null) =>
        new(Context.NextTaskId(), Service.Id, Service.SpecVersion.Index, Id.Number, Id.Node, desired, notBefore, replaces);

    /// <summary>The task failed as often as its restart policy allows, or may fail only once: nothing comes after it.</summary>
    internal bool IsGivenUp(ServiceTask task) =>
        task.DesiredState == TaskState.Shutdown && RestartRule.EndedByItself(task)
            && !RestartRule.WantsAnother(task, Tasks, task.UpdatedAt);

    /// <summary>The live task that was created to replace this one.</summary>
    internal ServiceTask? ReplacementOf(ServiceTask task) => Live.FirstOrDefault(t => t.Replaces?.TaskId == task.Id);

    /// <summary>The live task that this one is to replace.</summary>
    internal ServiceTask? ReplacedBy(ServiceTask task) =>
        task.Replaces is { } replaces ? Live.FirstOrDefault(t => t.Id == replaces.TaskId) : null;

    /// <summary>The live task that takes this one's place: its replacement, or the new task that an update has started beside it.</summary>
    internal ServiceTask? SuccessorOf(ServiceTask task) => ReplacementOf(task) ?? (ReferenceEquals(task.Spec, Service.Spec.TaskTemplate)
        ? null
        : Live.FirstOrDefault(t => ReferenceEquals(t.Spec, Service.Spec.TaskTemplate)));
}
