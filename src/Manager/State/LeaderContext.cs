using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.State;

/// <summary>The dependencies of a manager's <see cref="LeaderLoop"/>s. A copy with another logger shares the failures.</summary>
internal sealed record LeaderContext(Cluster Cluster, TimeProvider Time, ILogger Log)
{
    /// <summary>Fewer proposals may fail during a change of leader.</summary>
    private const int FailuresUntilProblem = 5;

    /// <summary>A loop that has not tried again in this time has nothing left to write.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Failure> failures = new(StringComparer.Ordinal);

    /// <summary>The loops whose proposals keep failing.</summary>
    internal IEnumerable<(string Subject, string Message)> Problems() =>
        from failure in failures.Values
        where failure.Count >= FailuresUntilProblem && IsRecent(failure)
        select (failure.Loop, $"the leader cannot store its changes for {failure.Loop}, and keeps trying: {failure.Reason}");

    /// <summary>Returns the number of the loop's failures in a row.</summary>
    internal int AddFailure(string loop, string reason)
    {
        if (!failures.TryGetValue(loop, out var last) || !IsRecent(last))
            last = new(loop, reason, 0, 0);

        // The reason of a problem stays, because it may name a log entry, and each new message would be written to the log.
        var shown = last.Count < FailuresUntilProblem ? reason : last.Reason;
        return (failures[loop] = new(loop, shown, last.Count + 1, Time.GetTimestamp())).Count;
    }

    internal void ClearFailures(string loop) => failures.TryRemove(loop, out _);

    private bool IsRecent(Failure failure) => Time.GetElapsedTime(failure.At) < MaxAge;

    private sealed record Failure(string Loop, string Reason, int Count, long At);
}
