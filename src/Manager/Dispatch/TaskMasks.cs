using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The stored values in the messages about a task.</summary>
internal static class TaskMasks
{
    /// <summary>See <see cref="TaskAssignment.StoredValues"/>.</summary>
    internal static IReadOnlyList<string>? ListForNode(ClusterState state, ServiceTask task) =>
        ClusterMasks.For(state).ListIn(StackOf(state, task), task.Spec);

    /// <summary>An error is stored without the values, so nothing that repeats it has them, also after the variable has gone.</summary>
    internal static TaskStatusUpdate Hide(ClusterState state, TaskStatusUpdate update)
    {
        if (update.Status.Err is not { } error || state.Tasks.Find(update.TaskId) is not { } task)
            return update;
        var mask = ClusterMasks.For(state).OfStack(StackOf(state, task));
        return update with { Status = update.Status with { Err = mask.HideInMessage(error) } };
    }

    private static string? StackOf(ClusterState state, ServiceTask task) =>
        state.Services.GetValueOrDefault(task.ServiceId) is { } service ? StackNames.FromLabels(service.Spec.Labels) : null;
}
