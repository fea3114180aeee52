using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Tells a seed from a worker where the file gives neither a restart policy. A seed exits with 0 during the change that starts it, and
/// a second run may delete data. A worker exits later, for example after a number of jobs, and has to come back.
/// </summary>
internal static class RecycleRule
{
    /// <summary>Decides once, when the task reports its exit with 0.</summary>
    internal static bool Restarts(Draft draft, ServiceTask task, ServiceTaskStatus ended)
    {
        if (!draft.Has(ClusterCapabilities.RecycledTasks) || !draft.Services.TryGetValue(task.ServiceId, out var service))
            return false;
        var hasImpliedPolicy = ComposeRules.Has(service.Spec.Labels, ComposeRules.Recycled)
            && task is { JobIteration: null, Spec.RestartPolicy.Condition: RestartCondition.OnFailure };
        if (!hasImpliedPolicy || Migrations.Includes(draft.State, service))
            return false;
        var slot = draft.Tasks.InSlot(service.Id, SlotId.For(task));
        var isServer = ended.Listens.Count > 0 || slot.Any(other => other.Status.Listens.Count > 0);
        var hasRestarted = slot.Any(other => other.Status.IsRecycled && ReferenceEquals(other.Spec, task.Spec));
        if (isServer || hasRestarted)
            return true;

        // A deploy ends while a slow script still runs, but its earlier version has shown what it is.
        var wasScript = slot.Any(IsEarlierScript) && !slot.Any(other => other.Status.IsRecycled);
        var isKnownScript = wasScript && ended.RanFor < OneShotRule.MaxRunTime;
        return !isKnownScript && !IsOfRunningChange(draft, service, task);

        // A restart by hand is the way to bring a worker back that has counted as completed.
        bool IsEarlierScript(ServiceTask other) =>
            Completion.IsDone(other) && other.RunTime < OneShotRule.MaxRunTime && other.Spec.ForceUpdate == task.Spec.ForceUpdate;
    }

    private static bool IsOfRunningChange(Draft draft, Service service, ServiceTask task)
    {
        if (service.UpdateStatus is { IsInProgress: true } update && task.CreatedAt >= update.StartedAt)
            return true;
        var deploy = draft.State.Deploys.GetValueOrDefault(StackNames.FromLabels(service.Spec.Labels) ?? "")?.Status;
        return deploy is { HasEnded: false } && task.CreatedAt >= deploy.StartedAt
            && deploy.Steps.SelectMany(step => step.Services).Any(own => own.Id == service.Id && !own.IsUnchanged);
    }
}
