using Orchestrator.Shared.Metrics;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The metrics of this host's containers since the daemon started: actions and health checks.</summary>
public sealed class ContainerMetrics(TimeProvider time)
{
    internal const string Create = "create", Start = "start", Stop = "stop", Delete = "delete";

    internal ActionHistograms Actions { get; } = new(time, Create, Start, Stop, Delete);
    internal Counter HealthChecks { get; } = new();
    internal Counter HealthChecksFailed { get; } = new();
}
