using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;

namespace Orchestrator.Manager.Alerts;

/// <summary>Finds the problems of one service.</summary>
internal static class ServiceSymptoms
{
    /// <summary>The number of slots from which a reason is chosen.</summary>
    internal const int MaxSlots = 20;

    /// <summary>An older rollback fires no alert, so that a new receiver does not get the failures of last month.</summary>
    private static readonly TimeSpan RollbackPeriod = TimeSpan.FromHours(2);

    internal static IEnumerable<Symptom> List(
        ClusterState state, Service service, ServiceStatus counts, List<SlotFailure> failures, DateTimeOffset now)
    {
        var (key, name) = ($"{AlertKeys.OfService}/{service.Id}", service.Spec.Name);
        Symptom?[] symptoms =
        [
            ServiceFaults.DescribeRun(service) is { } run ? new($"{key}/tasks", name, $"job {name} fails", run)
                : ServiceFaults.IsBetweenRuns(service) ? null
                : ForTasks($"{key}/tasks", service, counts, failures),
            ForUpdate($"{key}/update", state, service, now),
            ServiceFaults.DescribeSchedule(service) is { } why ? new($"{key}/schedule", name, $"job {name} does not run", why) : null,
            service.AutoscaleStatus?.Problem is { } problem
                ? new($"{key}/autoscaling", name, $"service {name} cannot follow its load", problem)
                : null,
        ];
        return symptoms.OfType<Symptom>().Where(symptom => !symptom.IsInconclusive || state.Alerts.ContainsKey(symptom.Key));
    }

    private static Symptom? ForTasks(string key, Service service, ServiceStatus counts, List<SlotFailure> failures)
    {
        var (name, isJob) = (service.Spec.Name, service.Spec.Mode.IsJob);
        if (failures.Count == 0) // new tasks that are still starting have not repaired the service
            return !isJob && counts.RunningTasks < counts.DesiredTasks ? Symptom.Inconclusive(key) : null;
        var worst = failures.GroupBy(failure => failure.Reason, StringComparer.Ordinal).MaxBy(same => same.Count())!.First();
        var isDown = !isJob && counts.RunningTasks == 0;
        var summary = isJob ? $"job {name} fails"
            : isDown ? $"service {name} is down"
            : counts.RunningTasks < counts.DesiredTasks
                ? FormattableString.Invariant($"service {name} runs {counts.RunningTasks} of {counts.DesiredTasks} tasks")
            : $"service {name} keeps failing";
        return new(key, name, summary, worst.GivenUp is { } why ? $"{worst.Reason}; not tried again: {why}" : worst.Reason)
        {
            IsCritical = isDown,
        };
    }

    /// <summary>The alert lasts until an update has succeeded. A pause or a rollback that an operator asked for is no failure.</summary>
    private static Symptom? ForUpdate(string key, ClusterState state, Service service, DateTimeOffset now)
    {
        var (name, update) = (service.Spec.Name, service.UpdateStatus);
        var summary = $"the update of service {name} has failed";
        if (update is { IsPaused: true } && !service.UpdatesPaused)
            return new(key, name, summary, $"it is paused: {LastError(state, service) ?? update.Message}");
        if (update?.State is UpdateState.RollbackStarted or UpdateState.RollbackCompleted
            && state.ServiceHistories.GetValueOrDefault(service.Id)?.Newest.Stamp is { Cause: RevisionCause.AutomaticRollback } stamp)
        {
            return now - stamp.At < RollbackPeriod
                ? new(key, name, summary, $"it was rolled back: {LastError(state, service) ?? update.Message}")
                : Symptom.Inconclusive(key);
        }

        return update is { IsInProgress: true } or { IsPaused: true } ? Symptom.Inconclusive(key) : null;
    }

    /// <summary>The error of a task that the last update has started, or its canary's.</summary>
    private static string? LastError(ClusterState state, Service service) => service.UpdateStatus?.CanaryFailure
        ?? state.Tasks.IndexFor(service.Id).SlotsWithErrors.Keys.Take(MaxSlots).SelectMany(slot => state.Tasks.InSlot(service.Id, slot))
            .Where(task => task.Status.Err is { Length: > 0 }).MaxBy(task => task.CreatedAt)?.Status.Err;
}
