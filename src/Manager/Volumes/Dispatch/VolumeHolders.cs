using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Volumes.Dispatch;

/// <summary>
/// Finds the old tasks whose containers a prune must keep. While a slot's next task has no container, only they hold its local volumes.
/// </summary>
internal static class VolumeHolders
{
    internal static bool Includes(ClusterState state, ServiceTask task) => !task.IsLive && LocalVolumes.Names(task.Spec).Any()
        && SlotOf(state, task).Any(
            next => IsUnprepared(next) && LocalVolumes.Names(next.Spec).Intersect(LocalVolumes.Names(task.Spec)).Any());

    /// <summary>The tasks that the change of another task may add or take out.</summary>
    internal static IEnumerable<ServiceTask> ConcernedBy(ClusterState state, ServiceTask? before, ServiceTask? after) =>
        IsUnprepared(before) != IsUnprepared(after) && (after ?? before) is { } task && LocalVolumes.Names(task.Spec).Any()
            ? SlotOf(state, task).Where(old => !old.IsLive && old.Id != task.Id && NodeFeed.IsAssigned(old))
            : [];

    private static bool IsUnprepared(ServiceTask? task) => task is { IsLive: true, Status.State: < TaskState.Ready };

    private static IEnumerable<ServiceTask> SlotOf(ClusterState state, ServiceTask task) =>
        state.Tasks.InSlot(task.ServiceId, SlotId.For(task));
}
