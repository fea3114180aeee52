using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A failure of a node, a volume, an update or tasks.</summary>
/// <param name="OwnerId">The id of the node or service.</param>
/// <param name="Name">The node, the volume, the service, or its one task that fails.</param>
/// <param name="Reason">The reason, as the cluster reports it.</param>
/// <param name="Since">When the reason was last reported; null: not known.</param>
internal sealed record ClusterFailure(string OwnerId, string Name, string Reason, DateTimeOffset? Since)
{
    /// <summary>The name of the node or service.</summary>
    internal required string Owner { get; init; }

    internal bool IsNode { get; init; }

    internal FailureCause Cause { get; init; }

    /// <summary>The newest task of each slot that fails for this reason; empty for a node or an update.</summary>
    internal IReadOnlyList<TaskId> Tasks { get; init; } = [];

    /// <summary>The last task that ended, whose log may have details.</summary>
    internal TaskId? Ended { get; init; }

    /// <summary>The number of failures of the task that failed most often.</summary>
    internal int Times { get; init; }

    /// <summary>The next attempt of the first task that is tried again.</summary>
    internal DateTimeOffset? Next { get; init; }

    /// <summary>The reason why no task is retried.</summary>
    internal string? GivenUp { get; init; }

    internal string Describe(DateTimeOffset now) => string.Concat(
        Reason,
        Times > 1 ? $" ({Times} times)" : "",
        Next > now ? $"; next attempt in {HumanDuration.Format(Next.Value - now).ToLowerInvariant()}" : "",
        GivenUp is { } why ? $"; not tried again: {why}" : "");
}

/// <summary>Finds the failures in a cluster, and their reasons.</summary>
internal static class ClusterFailurePlan
{
    /// <summary>The period for which a rolled-back update is reported. Its service runs as before.</summary>
    private static readonly TimeSpan RollbackReportPeriod = TimeSpan.FromHours(1);

    /// <summary>
    /// Nodes first, because a node that is down often explains the rest; then volumes; then services, those without a running task first.
    /// </summary>
    internal static ImmutableArray<ClusterFailure> Find(ClusterSnapshot snapshot, DateTimeOffset now) =>
    [
        .. snapshot.Nodes.OrderBy(NodeFaults.NameOf, StringComparer.Ordinal).SelectMany(ForNode),
        .. snapshot.Volumes.SelectMany(ForVolume),
        .. snapshot.Services.OrderBy(s => s.ServiceStatus is { RunningTasks: > 0 }).ThenBy(s => s.Spec.Name, StringComparer.Ordinal)
            .SelectMany(s => ForService(s, snapshot, now)),
    ];

    private static IEnumerable<ClusterFailure> ForNode(Node node)
    {
        var cause = node.Status switch
        {
            { State: NodeState.Down, SilentSince: null } => FailureCause.NodeLeft,
            { State: NodeState.Ready } => FailureCause.ManagerUnreachable,
            _ => FailureCause.NodeUnreachable,
        };
        var (id, name) = (node.Id.Value, NodeFaults.NameOf(node));
        if (NodeFaults.DescribeAbsence(node) is { } reason)
            yield return new(id, name, reason, node.Status.SilentSince) { Owner = name, IsNode = true, Cause = cause };
        foreach (var condition in node.Status.State == NodeState.Down ? [] : node.Status.Conditions)
        {
            yield return new(id, name, $"{condition.Type}: {condition.Message}", condition.Since)
            {
                Owner = name, IsNode = true, Cause = FailureCause.NodeCondition,
            };
        }
    }

    /// <summary>A volume's problems count as those of its first service, or of its node if no service uses it.</summary>
    private static IEnumerable<ClusterFailure> ForVolume(VolumeOverview overview)
    {
        var volume = overview.Volume;
        var id = volume.Users is [var user, ..] ? user.ServiceId.Value : volume.Primary.Value;
        return overview.Problems.Select(problem => new ClusterFailure(id, $"volume {volume.Name}", problem, Since: null)
        {
            Owner = overview.Names.GetValueOrDefault(id, id), IsNode = volume.Users.Count == 0, Cause = FailureCause.Volume,
        });
    }

    private static IEnumerable<ClusterFailure> ForService(Service service, ClusterSnapshot snapshot, DateTimeOffset now)
    {
        var (id, name, tasks) = (service.Id.Value, service.Spec.Name, snapshot.TasksOf[service.Id]);
        if (ForUpdate(service.UpdateStatus, now) is { } update)
        {
            yield return new(id, name, update, service.UpdateStatus!.CompletedAt ?? service.UpdateStatus.StartedAt)
            {
                Owner = name, Cause = service.UpdateStatus.IsPaused ? FailureCause.UpdatePaused : FailureCause.Rollback,
            };
        }

        if (ServiceFaults.DescribeRun(service) is { } result)
            yield return new(id, name, result, service.ScheduleStatus!.LastResult!.EndedAt) { Owner = name, Cause = FailureCause.Run };
        if (ServiceFaults.DescribeSchedule(service) is { } stopped)
            yield return new(id, name, stopped, Since: null) { Owner = name, Cause = FailureCause.Schedule };
        if (service.AutoscaleStatus?.Problem is { } problem)
            yield return new(id, name, $"autoscaling: {problem}", Since: null) { Owner = name, Cause = FailureCause.Autoscaling };
        if (ServiceFaults.IsBetweenRuns(service))
            yield break;
        if (service.JobStatus is { } run)
            tasks = tasks.Where(t => t.JobIteration == run.JobIteration);
        // Of thousands of slots, few have a task that failed or waits.
        var suspects = tasks.Where(t => TaskFaults.IsSuspect(t, service.Spec, snapshot.DownNodes))
            .Select(TaskSlotKey.From).ToHashSet(StringComparer.Ordinal);
        if (suspects.Count == 0)
            yield break;
        var reasons = tasks.GroupBy(TaskSlotKey.From, StringComparer.Ordinal).Where(slot => suspects.Contains(slot.Key))
            .Select(slot => (Place: slot.Key, Fault: SlotFailurePlan.Find([.. slot], service, snapshot.DownNodes, now)))
            .Where(p => p.Fault is not null).GroupBy(p => p.Fault!.Reason, StringComparer.Ordinal);
        foreach (var same in reasons.OrderByDescending(g => g.Count()).ThenBy(g => g.Key, StringComparer.Ordinal))
        {
            var faults = same.Select(p => p.Fault!).ToList();
            var isOne = faults.Count == 1 && !service.Spec.Mode.IsGlobal;
            yield return new(id, isOne ? $"{name}.{same.First().Place}" : name, same.Key, faults.Max(f => f.Since))
            {
                Owner = name,
                Tasks = faults.ConvertAll(f => f.Newest),
                Ended = faults.MaxBy(f => f.Since)!.Ended,
                Times = faults.Max(f => f.Times),
                Next = faults.Min(f => f.Next),
                GivenUp = faults.TrueForAll(f => f.GivenUp is not null) ? faults[0].GivenUp : null,
            };
        }
    }

    private static string? ForUpdate(UpdateStatus? update, DateTimeOffset now) => update?.State switch
    {
        UpdateState.Paused => $"the update is paused: {update.Message}",
        UpdateState.RollbackPaused => $"the rollback is paused: {update.Message}",
        UpdateState.RollbackStarted => $"the update is being rolled back: {update.Message}",
        UpdateState.RollbackCompleted when now - update.CompletedAt < RollbackReportPeriod => "the update was rolled back",
        _ => null,
    };
}
