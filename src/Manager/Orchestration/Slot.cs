using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>A service with its slots, lowest number first.</summary>
internal sealed record ServiceSlots(Service Service, IReadOnlyList<Slot> Slots)
{
    /// <summary>The tasks of a job's earlier runs, which are in none of the slots.</summary>
    internal IEnumerable<ServiceTask> Former { get; init; } = [];
}

/// <summary>One slot of a service: a replica's number, or a global service's node. It has all tasks of that slot, oldest first.</summary>
internal sealed record Slot(int Number, NodeId Node, ImmutableArray<ServiceTask> Tasks)
{
    internal ServiceTask Newest => Tasks[^1];

    /// <summary>Tasks that are meant to run, now or after a delay: more than one only while an update starts the new one first.</summary>
    internal IEnumerable<ServiceTask> Live => Tasks.Where(t => t.DesiredState <= TaskState.Running);

    internal bool HasLive => Live.Any();

    /// <summary>The slot's work is over: its newest task ended and its policy wants no other. It counts as filled.</summary>
    internal bool IsFinished =>
        !HasLive && Newest.DesiredState == TaskState.Shutdown && !WantsAnother(Newest, Newest.UpdatedAt);

    internal bool IsFilled => HasLive || IsFinished;

    /// <summary>For a job, only tasks of the present run count: <see cref="JobPlan"/> removes those of earlier ones.</summary>
    internal static IReadOnlyList<Slot> ForService(Service service, IEnumerable<ServiceTask> tasks)
    {
        var global = service.Spec.Mode.IsGlobal;
        return
        [
            .. tasks.Where(t => t.JobIteration == service.JobStatus?.JobIteration).GroupBy(t => (t.Slot, Node: global ? t.NodeId : default))
                .OrderBy(g => g.Key.Slot).ThenBy(g => g.Key.Node)
                .Select(g => new Slot(g.Key.Slot, g.Key.Node, [.. g.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id)])),
        ];
    }

    /// <summary>Every service that is not being removed, with its slots.</summary>
    internal static IEnumerable<ServiceSlots> All(ClusterState state)
    {
        var byService = state.Tasks.Scan().ToLookup(t => t.ServiceId);
        return state.Services.Values.Where(s => !s.PendingDelete).Select(s => new ServiceSlots(s, ForService(s, byService[s.Id]))
        {
            Former = s.Spec.Mode.IsJob ? byService[s.Id].Where(t => t.JobIteration != s.JobStatus?.JobIteration) : [],
        });
    }

    /// <summary>A task that has to wait for other services is prepared while it waits.</summary>
    internal static TaskState FirstDesired(string? waits) => waits is null ? TaskState.Running : TaskState.Ready;

    /// <summary>
    /// Whether the task must have ended before the next one of its slot starts: the service says <c>stop-first</c>, or it states no order
    /// and the task can write to storage that outlives it.
    /// </summary>
    internal static bool IsExclusive(Service service, ServiceTask task) => service.Spec.UpdateConfig?.Order switch
    {
        "stop-first" => true,
        "start-first" => false,
        _ => task.Spec.ContainerSpec?.Mounts.Any(m => m is { ReadOnly: false, Source.Length: > 0, Type: not "tmpfs" }) ?? false,
    };

    /// <summary>As <see cref="FirstDesired(string?)"/>, for a slot that is filled again while its former task may still stop.</summary>
    internal static TaskState FirstDesired(string? waits, Service service, Slot? slot) =>
        slot is not null && slot.Tasks.Any(t => !t.IsGone && IsExclusive(service, t)) ? TaskState.Ready : FirstDesired(waits);

    internal NewTask CreateTask(
        Service service, TaskId id, TaskState desired, DateTimeOffset? notBefore = null, TaskReplacement? replaces = null) =>
        new(id, service.Id, service.SpecVersion.Index, Number, Node, desired, notBefore, replaces);

    /// <summary>Whether the task, if it has ended by itself, is followed by another one.</summary>
    internal bool WantsAnother(ServiceTask task, DateTimeOffset at) => RestartRule.WantsAnother(task, Tasks, at);

    /// <summary>The task failed as often as its restart policy allows, or may fail only once: nothing comes after it.</summary>
    internal bool IsGivenUp(ServiceTask task) =>
        task.DesiredState == TaskState.Shutdown && RestartRule.EndedByItself(task) && !WantsAnother(task, task.UpdatedAt);

    /// <summary>The live task that was created to replace this one.</summary>
    internal ServiceTask? ReplacementOf(ServiceTask task) => Live.FirstOrDefault(t => t.Replaces?.TaskId == task.Id);

    /// <summary>The live task that this one is to replace.</summary>
    internal ServiceTask? ReplacedBy(ServiceTask task) =>
        task.Replaces is { } replaces ? Live.FirstOrDefault(t => t.Id == replaces.TaskId) : null;

    /// <summary>The new task that an update has already started beside this old one.</summary>
    internal ServiceTask? SuccessorOf(Service service, ServiceTask task) => ReferenceEquals(task.Spec, service.Spec.TaskTemplate)
        ? null
        : Live.FirstOrDefault(t => t.Id != task.Id && ReferenceEquals(t.Spec, service.Spec.TaskTemplate));
}
