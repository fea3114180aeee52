using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The promises of priorities, stated without the plans.</summary>
internal static class PriorityRules
{
    /// <summary>A victim has a lower priority, or is a replica without data whose service keeps another one.</summary>
    /// <returns>The number of tasks that have become victims.</returns>
    internal static int CheckVictims(ClusterState before, ClusterState after)
    {
        var victims = (
            from change in after.Tasks.ChangesSince(before.Tasks)
            where change is { Before.Preempts: null, After.Preempts: not null } or { Before: null, After.Preempts: not null }
            from victim in change.After!.Preempts!.Select(after.Tasks.Find)
            where victim is { IsLive: true }
            select (Preemptor: change.After!, Task: victim!)).ToList();
        foreach (var (preemptor, victim) in victims)
        {
            var (own, other) = (Priority(after, preemptor), Priority(after, victim));
            var keepsOne = after.Tasks.OfService(victim.ServiceId).Any(task => task.Id != victim.Id && task.IsLive && task.OccupiesNode);
            var isSpare = victim is { Slot: > 0, JobIteration: null, Spec.ContainerSpec.Mounts.Count: 0 } && keepsOne;
            var isAllowed = other < own || (other == own && isSpare && preemptor.JobIteration is null);
            if (!isAllowed)
                Assert.Fail($"{preemptor.Name} preempts {victim.Name}\n{Describe(after)}");
        }

        return victims.Count;
    }

    /// <summary>Tasks with ports, data or rules about other services may wait for those, and any task for tasks that stop.</summary>
    internal static void NoTaskWaitsForALowerPriority(ClusterState state)
    {
        var waiting = state.Tasks.Scan().Where(task => task is
        {
            IsLive: true, Status.State: TaskState.Pending, HostPorts.Count: 0, NetworksAttachments.Count: 0,
            Spec: { ContainerSpec.Mounts.Count: 0, Placement: null or { MaxReplicas: 0 } },
        });
        foreach (var task in state.ServiceIndex.ByAffinity.Count > 0 ? [] : waiting)
        {
            var nodes = state.Nodes.Values.Where(node => MayTake(node, task)).ToList();
            var old = task.AwaitsHandover ? state.Tasks.InSlot(task.ServiceId, SlotId.For(task)) : [];
            var vacated = nodes.FindAll(node => state.Tasks.OnNode(node.Id).Any(other => other.OccupiesNode && !other.IsLive));
            if (vacated.Exists(node => Fits(state, node, task, other => !other.IsLive || old.Contains(other) || IsVictim(state, other))))
                continue;
            var held = nodes.Find(node => Fits(state, node, task, other => !other.IsLive || MustGiveWay(state, other, task)));
            if (held is not null)
                Assert.Fail($"{task.Name} waits, while a lower priority holds its room on {held.Id}\n{Describe(state)}");
        }
    }

    private static string Describe(ClusterState state) => string.Concat(
        from task in state.Tasks.Scan()
        where !task.IsGone
        let reserved = task.Spec.Resources?.Reservations ?? new()
        orderby task.NodeId, task.Name
        select $"{task.NodeId} {task.Name} {Priority(state, task)} {reserved.MemoryBytes >> 20} MiB {reserved.NanoCpus / 1e9} CPUs "
            + $"{task.Status.State}/{task.DesiredState} {string.Join(',', task.Preempts ?? [])} {task.Status.Err}\n")
        + string.Join('\n', state.Services.Values.Select(service => StateJson.ServiceSpec.WriteText(service.Spec)));

    private static bool IsVictim(ClusterState state, ServiceTask task) =>
        state.Tasks.OnNode(task.NodeId).Any(other => other.IsLive && other.OccupiesNode && other.Preempts?.Contains(task.Id) == true);

    private static bool MustGiveWay(ClusterState state, ServiceTask other, ServiceTask task)
    {
        var mayRepeat = other.Spec.RestartPolicy?.Condition != RestartCondition.None || Priority(state, other) == ServicePriority.Low;
        var hasDependencies = state.Services[task.ServiceId].Spec.Orch?.DependsOn.Count > 0;
        var mayBeNeeded = hasDependencies && state.ServiceIndex.DependentsOf(other.ServiceName).Any();
        var isMigration = state.Services[other.ServiceId].Migration is not null;
        return Priority(state, other) < Priority(state, task) && mayRepeat && !mayBeNeeded && !isMigration;
    }

    private static bool MayTake(Node node, ServiceTask task) =>
        node is { Status: { State: NodeState.Ready, ShutdownAt: null }, Spec.Availability: NodeAvailability.Active }
        && (task.NodeId.Value is not { Length: > 0 } || task.NodeId == node.Id) && PlacementConstraint.AllHold(task.Spec.Placement, node);

    private static bool Fits(ClusterState state, Node node, ServiceTask task, Func<ServiceTask, bool> leaves)
    {
        var staying = state.Tasks.OnNode(node.Id).Where(other => other.OccupiesNode && !leaves(other)).Append(task)
            .Select(other => other.Spec.Resources?.Reservations ?? new()).ToList();
        var (wanted, size) = (staying[^1], node.Description!.Resources);
        return (wanted.MemoryBytes == 0 || staying.Sum(one => one.MemoryBytes) <= size.MemoryBytes)
            && (wanted.NanoCpus == 0 || staying.Sum(one => one.NanoCpus) <= size.NanoCpus);
    }

    private static ServicePriority Priority(ClusterState state, ServiceTask task) =>
        state.Services[task.ServiceId].Spec.Orch?.Priority ?? ServicePriority.Normal;
}
