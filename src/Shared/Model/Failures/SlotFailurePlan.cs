namespace Orchestrator.Shared.Model.Failures;

/// <summary>The reason why one slot of a service does not run as it should.</summary>
/// <param name="Times">The number of its recent failures.</param>
/// <param name="Next">The time of the next attempt.</param>
/// <param name="GivenUp">The reason why no attempt follows.</param>
/// <param name="Ended">The last task that ended, whose log may have details.</param>
public sealed record SlotFailure(
    string Reason, DateTimeOffset Since, int Times, DateTimeOffset? Next, string? GivenUp, TaskId Newest, TaskId? Ended);

/// <summary>Decides whether a slot fails, for <c>orch top</c>, the dashboard and alerts alike.</summary>
public static class SlotFailurePlan
{
    /// <summary>A task that runs still counts as failing if its slot failed this often within <see cref="CrashLoopWindow"/>.</summary>
    private const int CrashLoop = 2;

    /// <summary>A new task may take this long to find a node and to start before the reason for its wait is a failure.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CrashLoopWindow = TimeSpan.FromMinutes(5);

    /// <param name="tasks">All tasks of one slot in a service, the history included.</param>
    public static SlotFailure? Find(
        IReadOnlyList<ServiceTask> tasks, Service service, IReadOnlyDictionary<NodeId, Node> downNodes, DateTimeOffset now)
    {
        // An update that starts first and is rolled back leaves the older task running, and the failed one as the slot's newest.
        var isPaused = service.UpdateStatus is { IsPaused: true };
        var newest = tasks.MaxBy(t => (!isPaused && t.DesiredState <= TaskState.Running, t.CreatedAt, t.Version.Index))!;
        if (TaskFaults.IsLost(newest, downNodes) && !service.Spec.Mode.IsGlobal)
        {
            var node = downNodes[newest.NodeId];
            var since = node.Status.SilentSince ?? newest.Status.Timestamp;
            return new($"its node {NodeFaults.NameOf(node)} is down", since, 0, null, null, newest.Id, null);
        }

        // Failures of an older spec say nothing about the present one.
        var failures = tasks.Where(t => t.SpecVersion == newest.SpecVersion && TaskFaults.HasFailed(t, service.Spec))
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
            return failures.Count < CrashLoop ? null : Found(failures[0].Status, TaskFaults.FailureReason(failures[0]));
        }

        if (!status.State.IsTerminal() && status.Err is { Length: > 0 } error)
            return now - newest.CreatedAt < StartGrace ? null : Found(status, WithoutTime(error)) with { Times = 0 };
        // The newest task was stopped on purpose, because its slot is no longer wanted.
        return failures.Count == 0 || (status.State.IsTerminal() && failures[0].Id != newest.Id)
            ? null
            : Found(status with { Timestamp = failures[0].Status.Timestamp }, TaskFaults.FailureReason(failures[0]));

        SlotFailure Found(ServiceTaskStatus at, string reason) =>
            new(reason, at.Timestamp, failures.Count, at.NextAttempt, at.GivenUp, newest.Id, failures.Count > 0 ? failures[0].Id : null);
    }

    /// <summary>
    /// A node that cannot get an image names the time of its next attempt. It differs from task to task, and
    /// <see cref="SlotFailure.Next"/> has it. Released nodes put the time into the error text, so it is cut from there.
    /// </summary>
    private static string WithoutTime(string reason) =>
        reason.IndexOf("; next attempt at ", StringComparison.Ordinal) is > 0 and var end ? reason[..end] : reason;
}
