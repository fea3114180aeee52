using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Has a volume's writes tracked and its freezes measured, for as long as anything copies it.</summary>
internal sealed class CopyTracking(VolumeContext volume)
{
    internal Histogram Freezes { get; } = new();

    internal VolumeWrites Writes { get; } = new(volume.Services.Tracker, volume.Services.Time)
    {
        Unavailable = reason => volume.Services.Log.WritesNotTracked(volume.Name, reason),
        Missed = path => volume.Services.Conditions.Set(
            ConditionTypes.VolumeWriteMissed, volume.Name,
            $"volume {volume.Name}: /{path} has changed without a write that the kernel reported, so copies and backups of the last day "
            + "may miss changes. New ones read every changed file in full. Check the node's disk and memory, then restart the daemon"),
    };

    internal static string? KeyOf(VolumeRole role) =>
        role.Record.Policy.Copies > 0 || role.Record.Move is not null || role.Record.Policy.Backup is { Dump: null } ? "" : null;

    internal static void WriteMetrics(MetricList to, VolumeServices services) => to.Histograms(
        "orch_volume_freeze_seconds", "The freezes of a volume's containers for its copies and backups", "volume", services.Freezes);

    internal async Task RunAsync(CancellationToken stop)
    {
        volume.Services.Freezes[volume.Name] = Freezes;
        Writes.Start();
        try
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, volume.Services.Time, stop);
        }
        finally
        {
            Writes.Stop();
            volume.Services.Freezes.TryRemove(volume.Name, out _);
        }
    }
}
