using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Decides which services have to wait for others. Used for one state.</summary>
/// <remarks>
/// A service counts as started or healthy as soon as one of its tasks is: from then on its name and its ports lead to a task that serves,
/// and a single replica that cannot run does not block other services.
/// </remarks>
internal sealed class DependencyConditions(ClusterState state)
{
    private readonly Dictionary<ServiceId, string?> starts = [];
    private ILookup<ServiceId, ServiceTask>? tasks;
    private Dictionary<string, Service>? byName;

    /// <summary>Returns the reason why tasks of the service may not start yet; null when they may.</summary>
    internal string? HoldsStart(Service service)
    {
        if (service.Spec.Orch is not { } extension)
            return null;
        if (!starts.TryGetValue(service.Id, out var reason))
            starts[service.Id] = reason = extension.DependsOn.Select(d => Reason(service, d)).FirstOrDefault(r => r is not null);
        return reason;
    }

    /// <summary>
    /// Returns the reason why running tasks of the service may not be replaced yet: updates follow the same order as starts.
    /// </summary>
    internal string? HoldsUpdate(Service service)
    {
        foreach (var need in service.Spec.Orch?.DependsOn ?? [])
        {
            if (Find(need.Service) is { } other && IsBeingUpdated(other))
                return $"waits for {Short(service, other.Spec.Name)} to be updated ({Detail(service, other)})";
            if (Reason(service, need) is { } reason)
                return reason;
        }

        return null;
    }

    /// <summary>The service's tasks have to be newer than this, because a service that it restarts with was updated then.</summary>
    internal DateTimeOffset? RestartsSince(Service service) => (service.Spec.Orch?.DependsOn ?? []).Where(d => d.Restart)
        .Select(d => Find(d.Service)?.UpdateStatus is { IsCompleted: true, CompletedAt: { } at }
            ? at
            : (DateTimeOffset?)null)
        .Max();

    /// <summary>
    /// The service still has old tasks, or new ones that do not run yet. A paused update does not count: it can take long, and some tasks
    /// run.
    /// </summary>
    private bool IsBeingUpdated(Service other) => other.UpdateStatus is not { IsPaused: true }
        && Live(other)
            .Any(t => !IsFresh(other, t)
                || (other.UpdateStatus is { IsInProgress: true } && t.Status.State < TaskState.Running));

    private string? Reason(Service service, ServiceDependency need)
    {
        var name = Short(service, need.Service);
        if (Find(need.Service) is not { } other)
            return need.Optional ? null : $"waits for {name}, which does not exist";
        if (WantsNoTask(other))
            return null;
        var (holds, words) = need.Condition switch
        {
            DependencyCondition.Started => (Tasks(other).Any(HasStarted), "be started"),
            DependencyCondition.Healthy => (Live(other).Any(t => t.Status is { State: TaskState.Running, Err: null }), "be healthy"),
            DependencyCondition.Completed => (HasCompleted(other), "complete"),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
        if (holds || (need.Optional && HasFailedTask(other)))
            return null;
        return $"waits for {name} to {words} ({Detail(service, other)})";
    }

    /// <summary>
    /// The service is scaled to zero, or global and no node may run it. Others do not wait for a service that was switched off.
    /// </summary>
    private bool WantsNoTask(Service other) => other.Spec.Mode.Replicated is { Replicas: 0 }
        || (other.Spec.Mode.IsGlobal && !state.Nodes.Values.Any(n => PlacementConstraint.AllHold(other.Spec.TaskTemplate.Placement, n)));

    private bool HasFailedTask(Service other) => Tasks(other).Any(t => t.Status.State is TaskState.Failed or TaskState.Rejected);

    /// <summary>Describes the newest task of the other service. A task with an error is preferred.</summary>
    private string Detail(Service service, Service other)
    {
        var newest = Tasks(other).GroupBy(t => (t.Slot, t.NodeId)).Select(g => g.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id).ToList())
            .Select(slot => (Now: slot[^1], Before: slot.Count > 1 ? slot[^2] : null))
            .OrderByDescending(s => ErrorOf(s.Now) is not null).ThenBy(s => s.Now.Slot).ThenBy(s => s.Now.Id).FirstOrDefault();
        if (newest.Now is not { } task)
            return "it has no task";
        var name = Short(service, other.Spec.Name) + (task.Slot > 0 ? "." + task.Slot.ToString(CultureInfo.InvariantCulture) : "");
        var why = ErrorOf(task);
        if (why is null && task.Status.State <= TaskState.Ready
            && newest.Before is { Status.State: TaskState.Failed or TaskState.Rejected } before)
            return $"{name} failed: {ErrorOf(before) ?? "it ended"}, and is tried again";
        return $"{name} is {task.Status.State.ToString().ToLowerInvariant()}{(why is null ? "" : ": " + why)}";
    }

    private static string? ErrorOf(ServiceTask task) => task.Status.Err is { Length: > 0 } error ? error : null;

    private static bool HasStarted(ServiceTask task) => task.Status.State switch
    {
        TaskState.Starting => task.Status is { ContainerStatus: not null, RunsHooks: false } && task.DesiredState == TaskState.Running,
        TaskState.Running => task.DesiredState == TaskState.Running,
        TaskState.Complete => true,
        _ => false,
    };

    private bool HasCompleted(Service other)
    {
        var done = Slot.ForService(other, Tasks(other)).Count(s => s.Newest.Status.State == TaskState.Complete && IsFresh(other, s.Newest));
        var desired = other.Spec.Mode.IsGlobal
            ? Math.Max(1, Slot.ForService(other, Tasks(other)).Count)
            : (long)(other.Spec.Mode.ReplicatedJob?.TotalCompletions ?? other.Spec.Mode.Replicated?.Replicas ?? 1);
        return done >= desired;
    }

    private static bool IsFresh(Service service, ServiceTask task) => ReferenceEquals(task.Spec, service.Spec.TaskTemplate);

    private IEnumerable<ServiceTask> Live(Service service) =>
        Tasks(service).Where(t => t.DesiredState <= TaskState.Running && !t.Status.State.IsTerminal());

    private IEnumerable<ServiceTask> Tasks(Service service) => (tasks ??= state.Tasks.Scan().ToLookup(t => t.ServiceId))[service.Id];

    private Service? Find(string name) => (byName ??= ByName()).GetValueOrDefault(name);

    private Dictionary<string, Service> ByName()
    {
        var all = new Dictionary<string, Service>(StringComparer.Ordinal);
        foreach (var service in state.Services.Values.Where(s => !s.PendingDelete))
            all.TryAdd(service.Spec.Name, service);
        return all;
    }

    /// <summary>The name as in the stack's file, if both services belong to the same stack.</summary>
    private static string Short(Service service, string name) =>
        service.Spec.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack) && name.StartsWith(stack + "_", StringComparison.Ordinal)
            ? name[(stack.Length + 1)..]
            : name;
}
