using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Leadership;

/// <summary>The rows of the key function for preemption.</summary>
internal static class PreemptionKeyPlan
{
    private static readonly ResourceKey Capacity = new(Resource.Capacity);

    /// <summary>A service's priority and dependencies, and whether it is a preview's, decide who may preempt whom.</summary>
    internal static void Add(List<WorkKey> keys, ClusterState before, ClusterState after)
    {
        var hasOtherSpecs = after.Services.ChangesSince(before.Services)
            .Any(change => !ReferenceEquals(change.Before?.Spec, change.After?.Spec));
        if (hasOtherSpecs || !ReferenceEquals(before.Lifetimes, after.Lifetimes))
            keys.Add(Capacity);
    }

    /// <summary>A preemptor and its victims wait for each other. Any replica can make another one spare, or the last.</summary>
    internal static void AddTask(List<WorkKey> keys, ClusterState state, ServiceTask? before, ServiceTask? after)
    {
        var task = (after ?? before)!;
        if (task.Preempts is not null)
            keys.AddRange(PreemptionRules.ListAwaited(state, task).Select(KeyOf).Append(Capacity));
        if (Standing(before) == Standing(after))
            return;
        var reserves = PreemptionRules.Reserves(task.Spec);
        if (reserves && before is { OccupiesNode: true })
            keys.AddRange(state.Tasks.IndexFor(before.NodeId).Preemptors.Values.Select(KeyOf));
        if (reserves || state.Tasks.IndexFor(task.ServiceId).Templates.Any(static t => PreemptionRules.Reserves(t.Template)))
            keys.Add(Capacity);
    }

    /// <summary>Null unless the task occupies a node.</summary>
    private static (bool IsLive, bool IsServing)? Standing(ServiceTask? task) =>
        task is { OccupiesNode: true } ? (task.IsLive, task.IsServing) : null;

    private static WorkKey KeyOf(ServiceTask task) => new SlotKey(task.ServiceId, SlotId.For(task));
}
