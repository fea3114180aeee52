using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Preemption.State;

/// <summary>
/// The predicates of preemption that the scheduler, the slots and the volumes share. A preemptor is placed beside its victims, so nothing
/// else takes the room. The victims stop when it is prepared, and it starts when they have ended.
/// </summary>
internal static class PreemptionRules
{
    /// <summary>Room is CPU, memory and generic resources. A task that reserves none neither preempts nor is preempted.</summary>
    internal static bool Reserves(TaskSpec template) =>
        template.Resources?.Reservations is { NanoCpus: > 0 } or { MemoryBytes: > 0 } || ResourceDemand.AreIn(template);

    internal static bool IsPreview(ClusterState state, Service service) => StackLifetime.IsOfPreview(state, service.Spec.Labels);

    /// <summary>A preview never outranks production.</summary>
    internal static ServicePriority PriorityOf(ClusterState state, Service service) => service.Spec.Orch?.Priority switch
    {
        null => ServicePriority.Normal,
        ServicePriority.High when IsPreview(state, service) => ServicePriority.Normal,
        var stated => stated.Value,
    };

    /// <summary>The task is a replica with data of its own, or no task of its service has a node on which it can stay.</summary>
    internal static bool IsLastReplica(ClusterState state, ServiceTask task)
    {
        if (task.JobIteration is not null)
            return false;
        var index = state.Tasks.IndexFor(task.ServiceId);
        return HasRunWithData(state, task) || !index.LiveByNode.Keys.Any(node => KeepsTasks(state, node));
    }

    /// <summary>A victim runs again. A program with a single attempt allows that only by a low priority, a migration never.</summary>
    internal static bool MayBeRepeated(ClusterState state, Service service, ServiceTask task) =>
        service.Migration is null && (RestartRule.MayMove(state, task) || service.Spec.Orch?.Priority == ServicePriority.Low);

    internal static bool KeepsTasks(ClusterState state, NodeId id) => state.Nodes.GetValueOrDefault(id) is
    {
        Status: { State: not NodeState.Down, ShutdownAt: null, DataRootFailedAt: null }, Spec.Availability: not NodeAvailability.Drain,
    };

    /// <summary>The victims that have to end before the task starts.</summary>
    internal static IEnumerable<ServiceTask> ListAwaited(ClusterState state, ServiceTask task) =>
        task.Preempts?.Select(state.Tasks.Find).OfType<ServiceTask>().Where(victim => victim.OccupiesNode) ?? [];

    /// <summary>Null unless the task waits for victims. Once the task has this reason, they stop.</summary>
    internal static WaitReason? ExplainWait(ClusterState state, ServiceTask task) =>
        task.Preempts is not null && ListAwaited(state, task).ToList() is [_, ..] victims
            ? new($"waits for {Name(victims)} to stop and make room", ProblemTypes.TaskPreempts)
            : null;

    /// <summary>The prepared task that needs the victim's room now; null while the victim may keep running.</summary>
    internal static ServiceTask? FindPreemptor(ClusterState state, ServiceTask victim)
    {
        if (!victim.OccupiesNode || !Reserves(victim.Spec))
            return null;
        return state.Tasks.IndexFor(victim.NodeId).Preemptors.Values
            .FirstOrDefault(task => task.Status.Cause == nameof(ProblemTypes.TaskPreempts) && task.Preempts!.Contains(victim.Id));
    }

    /// <summary>The words for the preemptors that hold room on these nodes, and wait for something else than their victims.</summary>
    internal static string NameStuck(ClusterState state, IEnumerable<Node> nodes)
    {
        var stuck = nodes.SelectMany(node => state.Tasks.IndexFor(node.Id).Preemptors.Values)
            .Where(task => task.Status is { Err: not null, Cause: not nameof(ProblemTypes.TaskPreempts) }).ToList();
        return stuck.Count == 0 ? "" : $", such as {Name(stuck)}, which cannot start yet";
    }

    internal static string Name(ServiceTask task) =>
        task.Slot > 0 ? FormattableString.Invariant($"{task.ServiceName}.{task.Slot}") : task.ServiceName;

    internal static string Name(IEnumerable<ServiceTask> tasks) => OnlyCopyText.Join(
        [.. tasks.OrderBy(task => task.ServiceName, StringComparer.Ordinal).ThenBy(task => task.Slot).Select(Name).Distinct()]);

    internal static bool HasRunWithData(ClusterState state, ServiceTask task)
    {
        var hasData = task.Slot > 0 && LocalVolumes.MayPin(task.Spec) && TaskVolumes.WritesStorage(task.Spec);
        return hasData && state.Tasks.InSlot(task.ServiceId, new(task.Slot)).Any(earlier => earlier.RunningSince is not null);
    }
}
