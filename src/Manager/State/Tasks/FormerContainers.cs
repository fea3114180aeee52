using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>Finds the earlier tasks of a slot whose container's files a new task may take over. Its node decides whether it does.</summary>
internal static class FormerContainers
{
    /// <summary>Only the node knows whether a container was started or only prepared, so it gets several.</summary>
    private const int MaxTasks = 3;

    /// <summary>The newest first. Files are out of date once the slot has run on another node, or with another template.</summary>
    internal static IEnumerable<ServiceTask> List(ClusterState state, ServiceTask task)
    {
        var isBeforeStart = task.IsLive && task.Status is { State: <= TaskState.Starting, ContainerStatus: null };
        if (!isBeforeStart || !state.Services.TryGetValue(task.ServiceId, out var service))
            return [];
        return ComposeRules.KeepsIdentity(service.Spec.Labels, task) && HasAttemptsToSpare(task) ? ListEarlier(state, task) : [];
    }

    internal static IReadOnlyList<FormerTask> Describe(ClusterState state, ServiceTask task) =>
        [.. List(state, task).Select(old => new FormerTask(old.Id, old is { Status.State: TaskState.Failed, RunningSince: null }))];

    /// <summary>The node with the files for a task that has no node yet. A slot that keeps failing may do better elsewhere.</summary>
    internal static NodeId? FindNode(ClusterState state, ServiceTask task)
    {
        if (task.EarlierFailures is { Count: >= ComposeRules.FailuresUntilCleanStart })
            return null;
        return List(state, task).FirstOrDefault() is { OccupiesNode: false } ended ? ended.NodeId : null;
    }

    /// <summary>
    /// Whether no later task gets the container's own files by design: the service starts each task clean, or a person's update has
    /// replaced this one. Files that a failure or a move has left behind may still be wanted.
    /// </summary>
    internal static bool IsDisposable(ClusterState state, ServiceTask task)
    {
        if (!state.Services.TryGetValue(task.ServiceId, out var service))
            return false;
        if (!ComposeRules.KeepsIdentity(service.Spec.Labels, task))
            return true;
        var later = state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).SkipWhile(other => other.Id != task.Id);
        return !task.IsLive && later.Any(next => next.RunningSince is not null && !ReferenceEquals(next.Spec, task.Spec));
    }

    /// <summary>A start may fail because of the files, and that must not use up the attempt that would have worked.</summary>
    private static bool HasAttemptsToSpare(ServiceTask task) =>
        task.Spec.RestartPolicy is null or { Condition: not RestartCondition.None, MaxAttempts: null or 0 };

    private static IEnumerable<ServiceTask> ListEarlier(ClusterState state, ServiceTask task)
    {
        return state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Where(old => old.Id != task.Id).Reverse()
            .TakeWhile(old => old.RunningSince is null || IsAlike(old))
            .Where(old => old is { Status.ContainerStatus: not null, DesiredState: < TaskState.Remove } && IsAlike(old)).Take(MaxTasks);

        bool IsAlike(ServiceTask old) =>
            ReferenceEquals(old.Spec, task.Spec) && (string.IsNullOrEmpty(task.NodeId.Value) || old.NodeId == task.NodeId);
    }
}
