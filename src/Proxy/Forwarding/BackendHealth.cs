namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// The ejection of a target that fails. A failed connect ejects it at once, other failures when three follow each other. After that time
/// one request probes it, and each further failure doubles the time. A response of any status ends the ejection. Times are of a monotonic
/// clock.
/// </summary>
internal sealed class BackendHealth
{
    internal const int FailuresToEject = 3;

    internal static readonly TimeSpan MinEjection = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan MaxEjection = TimeSpan.FromSeconds(16);

    /// <summary>The time between connects to an unreachable target while all others are ejected too.</summary>
    internal static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Shorter failures are a task's normal end, which the cluster learns by itself.</summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);

    /// <summary>Longer than an ejection. Without requests, nobody knows whether the task has recovered.</summary>
    private static readonly TimeSpan ReportFor = TimeSpan.FromSeconds(30);

    private readonly Lock guard = new();
    private volatile int failures;
    private bool isUnreachable;
    private bool isProbing;
    private string reason = "";
    private TimeSpan ejection;
    private TimeSpan ejectedUntil;
    private TimeSpan lastAttempt;
    private TimeSpan firstFailure;
    private TimeSpan lastFailure;

    internal bool IsHealthy => failures < FailuresToEject;

    /// <summary>Whether a request may go to the target. If the ejection is over, the request is the probe.</summary>
    internal bool TryUse(TimeSpan now)
    {
        if (IsHealthy)
            return true;
        lock (guard)
        {
            if (now < ejectedUntil)
                return false;
            (ejectedUntil, lastAttempt, isProbing) = (now + ejection, now, true);
            return true;
        }
    }

    /// <summary>
    /// The same when all targets are ejected. An ejection must not turn a task with some failures into one with no requests.
    /// </summary>
    internal bool TryUseAsLastResort(TimeSpan now)
    {
        lock (guard)
        {
            if (isUnreachable && now < lastAttempt + RetryInterval)
                return false;
            lastAttempt = now;
            return true;
        }
    }

    /// <summary>
    /// Ends an ejection until the next failure. The response's end would be too late: after a restart, all requests may be WebSockets.
    /// </summary>
    internal void ReportHeaders()
    {
        if (IsHealthy)
            return;
        lock (guard)
            (failures, isUnreachable, isProbing) = (Math.Min(failures, FailuresToEject - 1), false, false);
    }

    /// <summary>Forgets all failures, because a response has ended without one.</summary>
    internal void ReportResponse()
    {
        if (failures == 0)
            return;
        lock (guard)
            (failures, ejection, isUnreachable, isProbing) = (0, TimeSpan.Zero, false, false);
    }

    internal void ReportFailure(ForwardFailure failure, TimeSpan now)
    {
        lock (guard)
        {
            if (failures == 0)
                firstFailure = now;
            var wasHealthy = IsHealthy;
            (lastFailure, lastAttempt, reason, isUnreachable) = (now, now, failure.Reason, failure.Kind == FailureKind.Unreachable);
            failures = isUnreachable ? FailuresToEject : Math.Min(failures + 1, FailuresToEject);

            // Requests that were in flight at the ejection fail too, which says nothing new.
            if (IsHealthy || !(wasHealthy || isProbing))
                return;
            ejection = TimeSpan.FromTicks(Math.Clamp(2 * ejection.Ticks, MinEjection.Ticks, MaxEjection.Ticks));
            (ejectedUntil, isProbing) = (now + ejection, false);
        }
    }

    /// <summary>The reason of a failure that lasts.</summary>
    internal string? FindProblem(TimeSpan now)
    {
        lock (guard)
            return !IsHealthy && lastFailure - firstFailure >= ReportAfter && now - lastFailure < ReportFor ? reason : null;
    }
}
