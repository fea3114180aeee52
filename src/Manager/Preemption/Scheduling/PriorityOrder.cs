using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Scheduling;

/// <summary>Gives free room to the tasks that would otherwise preempt those that have just got it.</summary>
internal static class PriorityOrder
{
    /// <summary>
    /// The highest priority first, and in it the pinned tasks. Last replicas follow them if some task has waited before; while there is
    /// room, that would only split their groups. The rest keeps its order.
    /// </summary>
    internal static SchedulingGroup[] Apply(ClusterState state, SchedulingGroup[] groups)
    {
        var priorities = new Dictionary<ServiceId, ServicePriority>();
        var isShort = false;
        foreach (var task in groups.Select(group => group.Task).Where(task => PreemptionRules.Reserves(task.Spec)))
        {
            isShort |= task.Status.Err is not null;
            if (!priorities.ContainsKey(task.ServiceId) && state.Services.TryGetValue(task.ServiceId, out var service))
                priorities[task.ServiceId] = PreemptionRules.PriorityOf(state, service);
        }

        if (!isShort && priorities.Values.All(priority => priority == ServicePriority.Normal))
            return groups;
        var last = groups.Select(group => group.Task).DistinctBy(task => task.ServiceId)
            .Where(task => isShort && Claim.For(state, task) is { IsLastReplica: true }).Select(task => task.Id).ToHashSet();
        return
        [
            .. groups.OrderByDescending(group => priorities.GetValueOrDefault(group.Service)).ThenBy(group => group.Pin is null)
                .ThenByDescending(group => last.Contains(group.Task.Id)),
        ];
    }
}
