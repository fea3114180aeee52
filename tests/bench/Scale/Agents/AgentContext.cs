using System.Collections.Concurrent;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Scale.Day;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>The settings and counters that all simulated agents share.</summary>
internal sealed class AgentContext(ScaleOptions options) : IDisposable
{
    private long running;
    private long sessions;

    /// <summary>The states that a starting task reports. A real agent skips those that pass within a quarter of a second.</summary>
    internal TaskState[] StartStates { get; } = options.Reports switch
    {
        1 => [TaskState.Running],
        2 => [TaskState.Preparing, TaskState.Running],
        _ => [TaskState.Accepted, TaskState.Starting, TaskState.Running],
    };

    /// <summary>The time that a container takes to stop. Without one, a replacement that starts too early would not be seen.</summary>
    internal TimeSpan StopTime { get; } = options.Day is null ? TimeSpan.Zero : TimeSpan.FromMilliseconds(500);

    /// <summary>Null: no invariants are checked.</summary>
    internal TaskLedger? Ledger { get; } = options.Day is null ? null : new();

    /// <summary>
    /// Limits the searches for the leader; null: no limit. Real nodes compute their half of a TLS handshake on processors of their own.
    /// Here, thousands at once may all miss their timeouts.
    /// </summary>
    internal SemaphoreSlim? Dials { get; } = options.Dials is { } limit ? new(limit) : null;

    /// <summary>A real node keeps its connections to the followers, but one process has too few file descriptors for many nodes.</summary>
    internal bool KeepsFollowers { get; } = options.Agents <= 3000;

    /// <summary>Signals by service name. Each completes when the managers have acknowledged that a task of the service runs.</summary>
    internal ConcurrentDictionary<string, TaskCompletionSource> Awaited { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of sessions and searches that failed, by the status of the failure.</summary>
    internal ConcurrentDictionary<string, int> Failures { get; } = new(StringComparer.Ordinal);

    internal Counter Assigned { get; } = new();

    /// <summary>The tasks that were stopped because the managers wanted it.</summary>
    internal Counter Stopped { get; } = new();

    internal Counter Messages { get; } = new();

    internal Counter Reports { get; } = new();

    internal Counter Heartbeats { get; } = new();

    /// <summary>The tasks that run and whose report the managers have acknowledged.</summary>
    internal long Running => Volatile.Read(ref running);

    /// <summary>The agents that have a session and have received their tasks through it.</summary>
    internal long Sessions => Volatile.Read(ref sessions);

    internal void AddRunning(int change) => Interlocked.Add(ref running, change);

    internal void AddSessions(int change) => Interlocked.Add(ref sessions, change);

    public void Dispose() => Dials?.Dispose();
}
