using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Problems;

/// <summary>The result of a service's last change. Not in Docker's API.</summary>
public sealed record ServiceVerdict(VerdictState State, ServiceProgress Progress)
{
    /// <summary>The problem that has failed the change, or the one that will if it lasts.</summary>
    public ClusterProblem? Problem { get; init; }
}

[JsonNames]
public enum VerdictState
{
    [JsonStringEnumMemberName("progressing")] Progressing,

    /// <summary>The service runs as its spec says, or the change waits for an operator.</summary>
    [JsonStringEnumMemberName("running")] Running,

    [JsonStringEnumMemberName("failed")] Failed,
}

/// <summary>The change that a verdict is about. By default it is the service's last one, whenever that was.</summary>
/// <param name="Since">The log index before the change. Tasks that had ended by then do not count.</param>
/// <param name="Began">No grace period begins earlier, because the change may have removed the cause of a wait.</param>
public sealed record ChangeScope(ulong? Since = null, DateTimeOffset Began = default)
{
    /// <summary>A person has asked for the rollback, so it is no failure.</summary>
    public bool IsRollback { get; init; }

    /// <summary>Only the number of replicas has changed, so the ports of tasks that run are not judged.</summary>
    public bool IsScaling { get; init; }

    /// <summary>Replaces the monitor period of every service.</summary>
    public TimeSpan? Monitor { get; init; }

    public TimeSpan MonitorPeriod(Service service) => Monitor
        ?? ((IsRollback ? service.Spec.RollbackConfig : service.Spec.UpdateConfig)?.Monitor is { Ticks: > 0 } stated
            ? stated
            : UpdateConfig.DefaultMonitor);
}
