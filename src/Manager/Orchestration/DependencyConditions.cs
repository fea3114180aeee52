using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Decides whether a service has to wait for others. It reads their counts, not their tasks.</summary>
/// <remarks>
/// A service counts as started or healthy as soon as one of its tasks is: from then on its name and its ports lead to a task that serves,
/// and a single replica that cannot run does not block other services.
/// </remarks>
internal static class DependencyConditions
{
    /// <summary>Returns the reason why tasks of the service may not start yet; null when they may.</summary>
    internal static string? HoldsStart(ClusterState state, Service service) =>
        service.Spec.Orch?.DependsOn.Select(need => Reason(state, service, need)).FirstOrDefault(reason => reason is not null);

    /// <summary>
    /// Returns the reason why running tasks of the service may not be replaced yet: updates follow the same order as starts.
    /// </summary>
    internal static string? HoldsUpdate(ClusterState state, Service service)
    {
        foreach (var need in service.Spec.Orch?.DependsOn ?? [])
        {
            if (state.ServiceIndex.Named(need.Service) is { } other && IsBeingUpdated(other, state.Tasks.IndexFor(other.Id)))
                return $"waits for {Short(service, other.Spec.Name)} to be updated ({Detail(state, service, other)})";
            if (Reason(state, service, need) is { } reason)
                return reason;
        }

        return null;
    }

    /// <summary>The service's tasks have to be newer than this, because a service that it restarts with was updated then.</summary>
    internal static DateTimeOffset? RestartsSince(ClusterState state, Service service) => service.Spec.Orch?.DependsOn.Where(d => d.Restart)
        .Max(d => state.ServiceIndex.Named(d.Service)?.UpdateStatus is { IsCompleted: true } update ? update.CompletedAt : null);

    /// <summary>
    /// The service still has old tasks, or new ones that do not run yet. An update that is paused or waits for its promotion does not
    /// count: it can take long, and some tasks run.
    /// </summary>
    private static bool IsBeingUpdated(Service other, ServiceTasks tasks) => other.UpdateStatus is not { IsPaused: true }
        && !CanaryOptions.AwaitsPromotion(other)
        && (tasks.Templates.Any(t => t.Tasks.Unfinished > 0 && !ReferenceEquals(t.Template, other.Spec.TaskTemplate))
            || (other.UpdateStatus is { IsInProgress: true } && tasks.Counts.Starting > 0));

    private static string? Reason(ClusterState state, Service service, ServiceDependency need)
    {
        var name = Short(service, need.Service);
        if (state.ServiceIndex.Named(need.Service) is not { } other)
            return need.Optional ? null : $"waits for {name}, which does not exist";
        var tasks = state.Tasks.IndexFor(other.Id);
        var (holds, words) = need.Condition switch
        {
            DependencyCondition.Started => (tasks.Counts.Started > 0, "be started"),
            DependencyCondition.Healthy => (tasks.Counts.Serving > 0, "be healthy"),
            DependencyCondition.Completed => (HasCompleted(other, tasks), "complete"),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
        return holds || (need.Optional && tasks.Counts.Failed > 0) || WantsNoTask(state, other)
            ? null
            : $"waits for {name} to {words} ({Detail(state, service, other)})";
    }

    /// <summary>
    /// The service is scaled to zero, or global and no node may run it. Others do not wait for a service that was switched off.
    /// </summary>
    private static bool WantsNoTask(ClusterState state, Service other) => (other.AutoscaleStatus is null && ReplicaCount.For(other) == 0)
        || (other.Spec.Mode.IsGlobal && !state.Nodes.Values.Any(n => PlacementConstraint.AllHold(other.Spec.TaskTemplate.Placement, n)));

    private static bool HasCompleted(Service other, ServiceTasks tasks)
    {
        var run = tasks.Templates.Where(t => t.JobIteration == other.JobStatus?.JobIteration.Index).ToList();
        var desired = other.Spec.Mode.IsGlobal ? Math.Max(1, run.Sum(t => t.Slots)) : SlotPlan.Count(other);
        return run.Where(t => other.Spec.Mode.IsJob || ReferenceEquals(t.Template, other.Spec.TaskTemplate))
            .Sum(t => t.CompletedSlots) >= desired;
    }

    /// <summary>Describes the newest task of the other service's first slot. A slot with an error is preferred.</summary>
    private static string Detail(ClusterState state, Service service, Service other)
    {
        var index = state.Tasks.IndexFor(other.Id);
        var slots = index.SlotsWithErrors.Keys.Select(id => state.Tasks.InSlot(other.Id, id)).Where(slot => ErrorOf(slot[^1]) is not null)
            .Concat(index.Slots.Keys.Select(id => state.Tasks.InSlot(other.Id, id)));
        if (slots.FirstOrDefault([]) is not [.., var task] tasks)
            return "it has no task";
        var name = Short(service, other.Spec.Name) + (task.Slot > 0 ? "." + task.Slot.ToString(CultureInfo.InvariantCulture) : "");
        var why = ErrorOf(task);
        if (why is null && task.Status.State <= TaskState.Ready
            && tasks is [.., { Status.State: TaskState.Failed or TaskState.Rejected } before, _])
            return $"{name} failed: {ErrorOf(before) ?? "it ended"}, and is tried again";
        return $"{name} is {task.Status.State.ToString().ToLowerInvariant()}{(why is null ? "" : ": " + why)}";
    }

    private static string? ErrorOf(ServiceTask task) => task.Status.Err is { Length: > 0 } error ? error : null;

    /// <summary>The name as in the stack's file, if both services belong to the same stack.</summary>
    private static string Short(Service service, string name) =>
        service.Spec.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack) && name.StartsWith(stack + "_", StringComparison.Ordinal)
            ? name[(stack.Length + 1)..]
            : name;
}
