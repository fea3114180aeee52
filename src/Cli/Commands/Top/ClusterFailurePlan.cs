using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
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
    /// <summary>A task that runs still counts as failing if its slot failed this often within <see cref="CrashLoopWindow"/>.</summary>
    private const int CrashLoop = 2;

    /// <summary>A new task may take this long to find a node and to start before the reason for its wait is a failure.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CrashLoopWindow = TimeSpan.FromMinutes(5);

    /// <summary>The period for which a rolled-back update is reported. Its service runs as before.</summary>
    private static readonly TimeSpan RollbackReportPeriod = TimeSpan.FromHours(1);

    /// <summary>
    /// Nodes first, because a node that is down often explains the rest; then volumes; then services, those without a running task first.
    /// </summary>
    internal static ImmutableArray<ClusterFailure> Find(ClusterSnapshot snapshot, DateTimeOffset now) =>
    [
        .. snapshot.Nodes.OrderBy(ClusterSnapshot.NameOf, StringComparer.Ordinal).SelectMany(ForNode),
        .. snapshot.Volumes.SelectMany(ForVolume),
        .. snapshot.Services.OrderBy(s => s.ServiceStatus is { RunningTasks: > 0 }).ThenBy(s => s.Spec.Name, StringComparer.Ordinal)
            .SelectMany(s => ForService(s, snapshot, now)),
    ];

    private static IEnumerable<ClusterFailure> ForNode(Node node)
    {
        var (cause, reason) = node switch
        {
            { Status: { State: NodeState.Down, SilentSince: null } } => (FailureCause.NodeLeft, "the node has left the cluster"),
            { Status.State: NodeState.Down } => (FailureCause.NodeUnreachable, "the node is down: the managers no longer hear from it"),
            { Status.State: NodeState.Disconnected } => (FailureCause.NodeUnreachable, "the node has lost its connection to the managers"),
            { Status.State: NodeState.Unknown } => (FailureCause.NodeUnreachable, "the node has not connected to the leader yet"),
            { ManagerStatus.Reachability: Reachability.Unreachable } =>
                (FailureCause.ManagerUnreachable, "the other managers do not reach this manager"),
            _ => default((FailureCause, string?)),
        };
        var (id, name) = (node.Id.Value, ClusterSnapshot.NameOf(node));
        if (reason is not null)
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

        if (service.JobStatus is { } run)
            tasks = tasks.Where(t => t.JobIteration == run.JobIteration);
        // Of thousands of slots, few have a task that failed or waits.
        var suspects = tasks.Where(t => TaskRow.Fault(t.Status) is not null || HasFailed(t, service.Spec) || snapshot.IsLost(t))
            .Select(TaskSlotKey.From).ToHashSet(StringComparer.Ordinal);
        if (suspects.Count == 0)
            yield break;
        var reasons = tasks.GroupBy(TaskSlotKey.From, StringComparer.Ordinal).Where(slot => suspects.Contains(slot.Key))
            .Select(slot => (Place: slot.Key, Fault: ForSlot([.. slot], service, snapshot, now)))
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

    /// <param name="tasks">All tasks of one slot in a service, the history included.</param>
    private static SlotFailure? ForSlot(List<ServiceTask> tasks, Service service, ClusterSnapshot snapshot, DateTimeOffset now)
    {
        // An update that starts first and is rolled back leaves the older task running, and the failed one as the slot's newest.
        var isPaused = service.UpdateStatus is { IsPaused: true };
        var newest = tasks.MaxBy(t => (!isPaused && t.DesiredState <= TaskState.Running, t.CreatedAt, t.Version.Index))!;
        if (snapshot.IsLost(newest) && !service.Spec.Mode.IsGlobal)
        {
            var since = snapshot.DownNodes[newest.NodeId].Status.SilentSince ?? newest.Status.Timestamp;
            return new($"its node {snapshot.NodeName(newest.NodeId)} is down", since, 0, null, null, newest.Id, null);
        }

        // Failures of an older spec say nothing about the present one.
        var failures = tasks.Where(t => t.SpecVersion == newest.SpecVersion && HasFailed(t, service.Spec))
            .OrderByDescending(t => t.Status.Timestamp)
            .ToList();
        var status = newest.Status;
        if (status is { State: TaskState.Running, PortMismatch: { IsTotal: true } mismatch })
            return Found(status, mismatch.Describe()) with { Times = 0, Ended = null };
        if (status is { State: TaskState.Running, NotReady: true, Err: { } notReady })
            return Found(status, notReady) with { Times = 0, Ended = null };
        if (status.State == TaskState.Running)
        {
            failures = failures.FindAll(t => now - t.Status.Timestamp < CrashLoopWindow);
            return failures.Count < CrashLoop ? null : Found(failures[0].Status, Convergence.FailureReason(failures[0]));
        }

        if (!status.State.IsTerminal() && status.Err is { Length: > 0 } error)
            return now - newest.CreatedAt < StartGrace ? null : Found(status, WithoutTime(error)) with { Times = 0 };
        // The newest task was stopped on purpose, because its slot is no longer wanted.
        return failures.Count == 0 || (status.State.IsTerminal() && failures[0].Id != newest.Id)
            ? null
            : Found(status with { Timestamp = failures[0].Status.Timestamp }, Convergence.FailureReason(failures[0]));

        SlotFailure Found(ServiceTaskStatus at, string reason) =>
            new(reason, at.Timestamp, failures.Count, at.NextAttempt, at.GivenUp, newest.Id, failures.Count > 0 ? failures[0].Id : null);
    }

    /// <summary>
    /// A node that cannot get an image names the time of its next attempt. It differs from task to task, and
    /// <see cref="ClusterFailure.Next"/> has it. Released nodes put the time into the error text, so it is cut from there.
    /// </summary>
    private static string WithoutTime(string reason) =>
        reason.IndexOf("; next attempt at ", StringComparison.Ordinal) is > 0 and var end ? reason[..end] : reason;

    /// <summary>A job's tasks are meant to end, and so are those of a service that is not always restarted.</summary>
    private static bool HasFailed(ServiceTask task, ServiceSpec service) => task.Status.State is TaskState.Failed or TaskState.Rejected
        || (task.Status.State == TaskState.Complete && !service.Mode.IsJob
            && service.TaskTemplate.RestartPolicy is not { Condition: not RestartCondition.Any });

    /// <summary>The reason why one slot of a service does not run as it should.</summary>
    private sealed record SlotFailure(
        string Reason, DateTimeOffset Since, int Times, DateTimeOffset? Next, string? GivenUp, TaskId Newest, TaskId? Ended);
}
