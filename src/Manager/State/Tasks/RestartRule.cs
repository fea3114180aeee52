using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// Evaluates a service's restart policy. Attempts are counted in the history of the task's slot, which reaping keeps long enough.
/// </summary>
internal static class RestartRule
{
    /// <summary>The shortest delay after a rejected task, even if the policy has none: nothing has changed on its node yet.</summary>
    private static readonly TimeSpan AfterRejection = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan FitTime = TimeSpan.FromHours(1);

    /// <summary>The delay between the task's end and the next attempt.</summary>
    internal static TimeSpan Delay(ServiceTask ended)
    {
        var delay = ended.Spec.RestartPolicy?.Delay ?? Completion.DefaultDelay;
        return ended.Status.State == TaskState.Rejected && delay < AfterRejection ? AfterRejection : delay;
    }

    /// <summary>The task ended although no stop was requested.</summary>
    internal static bool EndedByItself(ServiceTask task) =>
        task.Status.State is TaskState.Complete or TaskState.Failed or TaskState.Rejected;

    /// <summary>
    /// The task ended by itself, and that uses up an attempt. A task whose host had a route to its network's addresses does not: the
    /// scheduler would have let it wait, had it known of the route.
    /// </summary>
    internal static bool WasAttempt(ServiceTask task) => EndedByItself(task) && !task.Status.RangeTaken;

    /// <summary>The task was killed because its node lacked memory.</summary>
    internal static bool LackedNodeMemory(ServiceTask task) =>
        task.Status is { State: TaskState.Failed, Cause: nameof(ProblemTypes.TaskNodeOutOfMemory) };

    /// <summary>The service restarts, moves and waits by Compose's rules. Jobs and migrations have their own in both dialects.</summary>
    internal static bool HasComposeLifecycle(Service service) =>
        service is { Spec.Mode.IsJob: false, Migration: null } && Dialect.Of(service.Spec.Labels).HasComposeLifecycle;

    /// <summary>A scheduled or requested run repeats a task only within a limit. Without one, a failing run would never end.</summary>
    internal static bool HasSingleAttempt(ServiceTask task) => task is { Run: > 0, Spec.RestartPolicy: null or { MaxAttempts: null or 0 } };

    /// <summary>Whether a task that has ended is followed by another one.</summary>
    /// <param name="slot">All tasks of the slot, oldest first.</param>
    internal static bool WantsAnother(Service service, ServiceTask task, IReadOnlyList<ServiceTask> slot) =>
        WantsAnother(service, task, slot, OneShotRule.IsGivenUp(service, task, slot));

    /// <param name="isGivenUp">See <see cref="OneShotRule"/>.</param>
    internal static bool WantsAnother(Service service, ServiceTask task, IReadOnlyList<ServiceTask> slot, bool isGivenUp)
    {
        if (task.Status.RangeTaken || ((WasInterrupted(task) || IsFirstShortage(task)) && HasComposeLifecycle(service)))
            return true;
        if (isGivenUp)
            return false;
        var policy = task.Spec.RestartPolicy ?? new();
        if (policy.Condition == RestartCondition.None || Completion.IsDone(task) || HasSingleAttempt(task))
            return false;
        return policy.MaxAttempts is not ({ } max and > 0) || CountRestarts(slot, task, policy.Window ?? TimeSpan.Zero) < max;
    }

    /// <summary>
    /// Whether a task that has to leave its node, or was lost with it, is replaced on another one. This does not count as a restart.
    /// </summary>
    internal static bool MayMove(ClusterState state, ServiceTask task) => task.Spec.RestartPolicy?.Condition != RestartCondition.None
        || (state.Services.TryGetValue(task.ServiceId, out var service) && HasComposeLifecycle(service));

    /// <summary>The cluster has stopped the task, or its node has lost the running container, as in a power cut.</summary>
    private static bool WasInterrupted(ServiceTask task) =>
        !EndedByItself(task) || task is { RunningSince: not null, Status.Cause: nameof(ProblemTypes.TaskFailed) };

    /// <summary>
    /// A lack of memory is the node's fault, as a power cut is. But a program that fits nowhere must not repeat for ever, so each node
    /// counts only once, unless the task had fitted there for a long time. The tasks of a global service remember no nodes.
    /// </summary>
    private static bool IsFirstShortage(ServiceTask task) => LackedNodeMemory(task)
        && (task.RunTime >= FitTime || (task.Slot > 0 && (task.Penalties ?? []).All(penalty => penalty.NodeId != task.NodeId)));

    /// <summary>
    /// Counts the tasks of this spec version that were made because the one before ended by itself. Only the time in which tasks ran uses
    /// up the window: if delays did, a window shorter than the delays would never hold enough attempts, and the limit would have no effect.
    /// </summary>
    private static ulong CountRestarts(IReadOnlyList<ServiceTask> slot, ServiceTask task, TimeSpan window)
    {
        var same = slot.Where(t => t.SpecVersion == task.SpecVersion && !HasGivenWay(t)).ToList();
        var (count, ran) = (0UL, TimeSpan.Zero);
        for (var i = same.Count - 1; i > 0; i--)
        {
            ran += same[i].Status.State.IsTerminal() ? same[i].RunTime : TimeSpan.Zero;
            if (window > TimeSpan.Zero && ran >= window)
                break;
            count += WasAttempt(same[i - 1]) ? 1UL : 0;
        }

        return count;

        // A tentative task that never took over was no attempt of the slot.
        bool HasGivenWay(ServiceTask other) => other is { IsTentative: true, Replaces: { } link, IsLive: false }
            && (other.RunningSince is null || slot.Any(t => t.Id == link.TaskId && (t.IsLive || t.Id == task.Id)));
    }
}
