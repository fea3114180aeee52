using System.Globalization;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Decides whether a service has to wait for others. It reads their counts, not their tasks.</summary>
/// <remarks>
/// A service counts as started or healthy as soon as one of its tasks is: from then on its name and its ports lead to a task that serves,
/// and a single replica that cannot run does not block other services.
/// </remarks>
internal static class DependencyConditions
{
    /// <summary>After a reboot the order is useful, but a dependency that stays broken must not keep others down.</summary>
    private static readonly TimeSpan MaxRestartWait = LongWaits.FromSeconds(60);

    private static readonly TimeSpan MaxRebootTime = TimeSpan.FromMinutes(10);

    /// <summary>The time from which no dependency holds the task back; null if it is the first of its version in its slot.</summary>
    internal static DateTimeOffset? FindEndOfWait(ClusterState state, Service service, ServiceTask task)
    {
        if (!RestartRule.HasComposeLifecycle(service))
            return null;
        // A short history may have lost the task that ran, but only such a task leaves a delay to its successor.
        var isRestart = task.NotBefore > task.CreatedAt
            || state.Tasks.InSlot(service.Id, SlotId.For(task)).Any(t => t.RunningSince is not null && ReferenceEquals(t.Spec, task.Spec));
        if (!isRestart || !state.Nodes.TryGetValue(task.NodeId, out var node))
            return null;
        if (Awaited(state, service).ToList() is [_, ..] awaited && awaited.TrueForAll(other => IsGivenUp(state, other)))
            return task.CreatedAt;
        // A shutdown makes the task long before its node is back. A node that keeps changing must not prolong the wait for ever.
        var created = state.CountedFrom(task.CreatedAt);
        return Decision.Earlier(Decision.Later(created, node.UpdatedAt), created + MaxRebootTime) + MaxRestartWait;
    }

    /// <summary>Returns the reason why the service's tasks of this version may not start yet; null when they may.</summary>
    internal static string? HoldsStart(ClusterState state, Service service, ulong version) =>
        Needs(state, service, version).Select(need => Reason(state, service, need)).FirstOrDefault(reason => reason is not null);

    /// <summary>The dependencies whose conditions hold back the service's present version.</summary>
    internal static IEnumerable<Service> Awaited(ClusterState state, Service service) =>
        Needs(state, service, Migrations.VersionOf(service)).Where(need => Reason(state, service, need) is not null)
            .Select(need => state.ServiceIndex.Named(need.Service)).OfType<Service>();

    /// <summary>The reasons of all dependencies, whichever version they hold back.</summary>
    internal static IEnumerable<string?> Reasons(ClusterState state, Service service) =>
        (service.Spec.Orch?.DependsOn ?? []).Select(need => Reason(state, service, need))
        .Append(HoldsStart(state, service, Migrations.VersionOf(service)));

    /// <summary>
    /// Returns the reason why running tasks of the service may not be replaced yet: updates follow the same order as starts, and
    /// stop no migration half-way.
    /// </summary>
    internal static string? HoldsUpdate(ClusterState state, Service service)
    {
        if (service.Migration is not null && state.Tasks.OfService(service.Id)
            .Any(task => Migrations.MayBeRunning(task) && !ReferenceEquals(task.Spec, service.Spec.TaskTemplate)))
            return "waits for the end of its previous run";
        foreach (var need in Needs(state, service, Migrations.VersionOf(service)))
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

    /// <summary>A task waits only for the run of a migration that belongs to the task's own version.</summary>
    private static IEnumerable<ServiceDependency> Needs(ClusterState state, Service service, ulong version) =>
        service.Spec.Orch is not { DependsOn: [_, ..] all } ? [] : all.Where(need => need.Condition != DependencyCondition.Completed
            || state.ServiceIndex.Named(need.Service) is not { } migration || Migrations.IsOfVersion(migration, version));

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
            DependencyCondition.Healthy => (tasks.Counts.Serving > 0 || HasDoneItsWork(state, other), "be healthy"),
            DependencyCondition.Completed => (Migrations.HasCompleted(state, other), "complete"),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
        return holds || (need.Optional && IsOutOfOrder(service, tasks)) || WantsNoTask(state, other)
            ? null
            : $"waits for {name} to {words} ({Detail(state, service, other)})";
    }

    /// <summary>Only a deploy starts it again.</summary>
    private static bool IsGivenUp(ClusterState state, Service other) =>
        RestartRule.HasComposeLifecycle(other) && state.Tasks.IndexFor(other.Id).Counts is { Live: 0, Failed: > 0 };

    /// <summary>A setup service that has ended will not be healthy again.</summary>
    private static bool HasDoneItsWork(ClusterState state, Service other) => Dialect.Of(other.Spec.Labels).HasComposeLifecycle
        && state.Tasks.IndexFor(other.Id).Counts.Unfinished == 0 && Migrations.PresentRun(state, other).Exists(run => run.DoneSlots > 0);

    /// <summary>A migration waits for an optional dependency only while that is starting without an error.</summary>
    private static bool IsOutOfOrder(Service service, ServiceTasks dependency) => dependency.Counts.Failed > 0
        || (service.Spec.Orch is { RunsBeforeDeploy: true } && (dependency.SlotsWithErrors.Count > 0 || dependency.Counts.Starting == 0));

    /// <summary>
    /// The service is stopped, scaled to zero, or global and no node may run it. Others do not wait for one that was switched off.
    /// </summary>
    private static bool WantsNoTask(ClusterState state, Service other) => other is { IsStopped: true, Spec.Mode.IsJob: false }
        || (other.AutoscaleStatus is null && ReplicaCount.WhenStarted(other) == 0)
        || (other.Spec.Mode.IsGlobal && !state.Nodes.Values.Any(n => PlacementConstraint.AllHold(other.Spec.TaskTemplate.Placement, n)));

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
