using System.Globalization;
using Orchestrator.Manager.Deploys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Problems;

/// <summary>One service that may have a problem, and what has been seen of it. Services come with their counts.</summary>
internal sealed class SuspectService
{
    private readonly Dictionary<SlotId, SlotJudge> judges = [];

    /// <summary>The last problem of the tasks, until the service has been seen to serve.</summary>
    private ClusterProblem? last;
    private DateTimeOffset failedAt;
    private DateTimeOffset? blockedSince;
    private bool isUnserved;

    /// <summary>The slots to look at. One that is found to be in order is removed, and its next failure adds it again.</summary>
    internal HashSet<SlotId> Slots { get; } = [];

    internal ServiceDeadline Deadline { get; } = new();

    internal static bool WasRolledBackByFailure(ClusterState state, Service service) =>
        state.ServiceHistories.GetValueOrDefault(service.Id)?.Newest.Stamp.Cause == RevisionCause.AutomaticRollback;

    internal bool HasNothingToRemember(DateTimeOffset now) =>
        Slots.Count == 0 && last is null && !isUnserved && now - failedAt >= FailureStreak.Window
        && !(now - Deadline.SeenAt < FailureStreak.Window);

    /// <inheritdoc cref="ServiceProblems.List"/>
    internal IEnumerable<ClusterProblem> List(ClusterState state, Service service, DateTimeOffset now, ISet<string> unknown)
    {
        var key = $"{ProblemSubject.Service}/{service.Id}";
        var failures = FindFailures(state, service, now);

        // Between two runs of a job, the result of the last one stands for its tasks.
        List<ClusterProblem> ofTasks = ServiceProblemPlan.FindFailedRun(service) is { } run ? [run]
            : service.ScheduleStatus is { Running: null } || service.Migration?.Hold is not null ? []
            : [.. ServiceProblemPlan.ListTasks(service, failures)];
        isUnserved = OutageProblems.HasNoServingTask(service);
        if (ofTasks.Count == 0 && OutageProblems.FindLateStart(state, service, now) is { } late)
            ofTasks.Add(late);
        if (service.UpdateStatus is { IsInProgress: true } or { IsPaused: true })
            unknown.Add($"{key}/{ProblemTypes.UpdateFailed.Aspect}");
        ClusterProblem?[] others =
        [
            FindUnrepaired(state, service, ofTasks, $"{key}/{ProblemTypes.TasksAspect}", unknown), FindBlockedPorts(state, service, now),
            FindUpdate(state, service), ServiceProblemPlan.FindStoppedSchedule(service), ServiceProblemPlan.FindOverlap(service),
            ofTasks.Count == 0 && HasNoTask(service) ? ServiceProblemPlan.DescribeNoTask(service) : null,
            ServiceProblemPlan.FindStoppedMigration(service), ServiceProblemPlan.FindOutdatedMigration(service),
            service.IsPruned ? ProblemTypes.ServiceAwaitsRemoval.On(ProblemSubject.For(service)) : null,
            ServiceDataPlan.FindSplitVolume(state, service), ServiceDataPlan.FindLeftPath(state, service),
            OutageProblems.FindFailingRequests(state, service),
            service.AutoscaleStatus?.Problem is { } error
                ? ProblemTypes.AutoscalingBlocked.On(ProblemSubject.For(service), ("error", error))
                : null,
        ];
        return ofTasks.Concat(others.OfType<ClusterProblem>());
    }

    internal List<SlotFailure> FindFailures(ClusterState state, Service service, DateTimeOffset now)
    {
        var (failures, attempts, waiting) = (new List<SlotFailure>(), new NextAttempts(state), 0);
        foreach (var slot in Slots)
        {
            var tasks = state.Tasks.InSlot(service.Id, slot).Where(task => task.JobIteration == service.JobStatus?.JobIteration)
                .Select(attempts.Annotate).ToList();
            if (tasks.Count == 0)
            {
                Slots.Remove(slot);
                judges.Remove(slot);
                continue;
            }

            if (!judges.TryGetValue(slot, out var judge))
                judges[slot] = judge = new(slot.Number > 0 ? slot.Number.ToString(CultureInfo.InvariantCulture) : tasks[0].NodeId.Value);
            if (judge.Find(tasks, service, state.NodeIndex.Down, now) is { } failure && !PortProblems.IsUnused(state, service, failure))
                failures.Add(failure);
            else if (judge.IsWaiting)
                waiting++;
            else
                Slots.Remove(slot);
            failedAt = now;
            if (failures.Count == ServiceProblemPlan.MaxSlots || waiting == ServiceProblemPlan.MaxSlots)
                break;
        }

        return failures;
    }

    /// <summary>The time does not count while the holder of a port is a task that is being stopped.</summary>
    internal ClusterProblem? FindBlockedPorts(ClusterState state, Service service, DateTimeOffset now)
    {
        blockedSince = !PortProblems.Block(state, service) ? null : PortProblems.AreAboutToEnd(state, service) ? now : blockedSince ?? now;
        return blockedSince is null
            ? null
            : ProblemTypes.PortsBlocked.On(ProblemSubject.For(service), ("routes", service.Endpoint.Ports.Count == 0))
                with { Since = blockedSince };
    }

    private static bool HasNoTask(Service service) => service is
    {
        Spec.Mode.IsGlobal: true, ServiceStatus: { DesiredTasks: 0, CompletedTasks: 0, PreviousRunTasks: 0 }, ScheduleStatus: null,
        Migration: not { Hold: not null }, IsStopped: false,
    };

    private static ClusterProblem? FindUpdate(ClusterState state, Service service)
    {
        var isAutomatic = WasRolledBackByFailure(state, service);
        var stack = DeployProblems.FindStackToRollBack(state, service);
        if (ServiceProblemPlan.FindUpdate(service, isAutomatic, error: null, stack) is not { } problem)
            return null;
        var failed = state.Tasks.IndexFor(service.Id).SlotsWithErrors.Keys.Take(ServiceProblemPlan.MaxSlots)
            .SelectMany(slot => state.Tasks.InSlot(service.Id, slot)).Where(task => task.Status.Err is { Length: > 0 })
            .MaxBy(task => task.CreatedAt);
        return failed is null ? problem
            : ServiceProblemPlan.FindUpdate(service, isAutomatic, failed.Status.Err, stack)!
                with { IsConfidential = Confidential.IsErrorOf(failed) };
    }

    /// <summary>
    /// Only a task that serves ends a problem of the tasks: new ones that are still starting have repaired nothing, and neither has scaling
    /// to zero. At zero the tasks are gone, so the last problem stays as a past one.
    /// </summary>
    private ClusterProblem? FindUnrepaired(
        ClusterState state, Service service, List<ClusterProblem> found, string key, ISet<string> unknown)
    {
        var counts = service.ServiceStatus!;
        var present = found.Find(problem => problem.Key == key);
        var serves = counts.RunningTasks >= counts.DesiredTasks && counts.RunningTasks + counts.CompletedTasks > 0;
        if (service.Spec.Mode.IsJob || present is not null || serves || service.Migration?.Hold is not null)
        {
            last = service.Spec.Mode.IsJob ? null : present;
            return null;
        }

        var record = state.ProblemRecords.GetValueOrDefault(key);
        if (record is not { IsAcknowledged: true })
            unknown.Add(key);
        if (record is not null || last is null || counts.DesiredTasks > 0)
            return record?.Problem;

        // An operator who scaled the service to zero knows the problem. An autoscaled service fails at its next request.
        return last.Type.On(ProblemSubject.For(service), ("error", last.Argument("error")), ("idle", true)) with
        {
            Severity = service.AutoscaleStatus is null ? ProblemSeverity.Notice : last.Severity,
            Since = last.Since, IsPast = true, IsConfidential = last.IsConfidential,
        };
    }
}
