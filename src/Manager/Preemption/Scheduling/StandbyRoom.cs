using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Scheduling;

/// <summary>
/// The scheduler's filter that keeps a job out of the room that a failover needs and could not preempt. The job only runs fewer tasks at a
/// time: one that has no other task on a node is exempt, so every job still ends.
/// </summary>
internal static class StandbyRoom
{
    internal static IEnumerable<NodeTest> Tests(ServiceTask task, CandidateSet set)
    {
        if (!Concerns(task, set.State) || task.Spec.Resources?.Reservations is not { } wanted)
            return [];
        var kept = new NodeCache.Column<(long NanoCpus, long MemoryBytes)>(node => Measure(set.State, task, node.Node.Id));
        return
        [
            (node, _) => Leaves(wanted.NanoCpus, kept[node].NanoCpus, node.FreeNanoCpus),
            (node, _) => Leaves(wanted.MemoryBytes, kept[node].MemoryBytes, node.FreeMemory),
        ];

        static bool Leaves(long amount, long forStandby, long free) => amount == 0 || amount + forStandby <= free;
    }

    internal static bool IsExempt(ServiceTask task, CandidateSet set) => Concerns(task, set.State) && set.CountsOf(task.ServiceId).IsEmpty;

    /// <summary>A global job's task, and one with data, could not take another node. The exemption needs a claim.</summary>
    private static bool Concerns(ServiceTask task, ClusterState state)
    {
        var takesAnyNode = task is { JobIteration: not null, Slot: > 0 } && !LocalVolumes.MayPin(task.Spec);
        return takesAnyNode && state.Volumes.Count > 0 && Claim.For(state, task) is not null;
    }

    /// <summary>The reservations of the tasks that the loss of any one other node would bring to this one.</summary>
    private static (long NanoCpus, long MemoryBytes) Measure(ClusterState state, ServiceTask job, NodeId node)
    {
        var byPrimary = (
            from name in state.VolumeIndex.OnNode(node)
            let volume = state.Volumes[name]
            where volume.Standbys.Contains(node)
            from user in volume.Users
            group user by volume.Primary into users
            select users.Distinct().Select(user => FindProtected(state, job, user.ServiceId)).OfType<ResourceAmounts>().ToList()).ToList();
        return byPrimary.Count == 0
            ? default
            : (byPrimary.Max(all => all.Sum(one => one.NanoCpus)), byPrimary.Max(all => all.Sum(one => one.MemoryBytes)));
    }

    /// <summary>The reservations of a volume's user, unless the job outranks that service, or could be preempted by it.</summary>
    private static ResourceAmounts? FindProtected(ClusterState state, ServiceTask task, ServiceId user)
    {
        if (!state.Services.TryGetValue(user, out var service) || !state.Services.TryGetValue(task.ServiceId, out var job))
            return null;
        var (own, other) = (PreemptionRules.PriorityOf(state, job), PreemptionRules.PriorityOf(state, service));
        var needsNoFailover = service.Spec.Mode.IsJob || state.Tasks.IndexFor(user).Counts.Live == 0;
        if (needsNoFailover || own > other)
            return null;
        var isPreemptible = own < other && PreemptionRules.MayBeRepeated(state, job, task);
        return isPreemptible ? null : service.Spec.TaskTemplate.Resources?.Reservations;
    }
}
