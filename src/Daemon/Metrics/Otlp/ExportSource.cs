using Orchestrator.Daemon.Metrics.Otlp.Messages;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>Makes the reports for the collector, one after the other.</summary>
internal sealed class ExportSource(DaemonReport report, OtlpSettings settings, TimeProvider time)
{
    private CounterStartTimes starts = new(ProcessReport.StartTime);

    internal async Task<ExportMetricsServiceRequest> ReadAsync(CancellationToken stop)
    {
        var metrics = await report.ReadAsync(stop);
        var now = time.GetUtcNow();
        starts = starts.Next(metrics, now);
        var own = settings.Resource.Select(r => r.Key).ToHashSet(StringComparer.Ordinal);
        return MetricsRequest.Build(metrics, [.. report.Resource().Where(r => !own.Contains(r.Key)), .. settings.Resource], starts, now);
    }
}
