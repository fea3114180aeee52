using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>Looks for a database in a volume until it finds one. The order of a stack's copies and backups depends on that.</summary>
internal sealed class DatabaseMonitor(ActiveVolume volume)
{
    /// <summary>A new database makes its files soon after its task has started.</summary>
    private const int EarlyLooks = 120;

    private static readonly TimeSpan EarlyInterval = TimeSpan.FromSeconds(1), Interval = TimeSpan.FromSeconds(30);

    internal static string? KeyOf(VolumeRole role) =>
        role.Record is { Stack: not null, Policy: { Copies: > 0 } or { Backup: not null } } ? "" : null;

    internal async Task RunAsync(CancellationToken stop)
    {
        for (var looks = 0; !DatabaseFiles.AreIn(volume.DataFolder); looks = Math.Min(looks + 1, EarlyLooks))
            await Task.Delay(looks < EarlyLooks ? EarlyInterval : Interval, volume.Context.Services.Time, stop);
        volume.Report(status => status with { HasDatabase = true });
    }

    /// <summary>For a shared folder, whose operator is warned for as long as it has such a file.</summary>
    internal async Task WatchSharedAsync(CancellationToken stop)
    {
        for (var looks = 0; ; looks = Math.Min(looks + 1, EarlyLooks))
        {
            if (DatabaseFiles.Find(volume.DataFolder) is var file && file != volume.Observed.DatabaseFile)
                volume.Report(status => status with { DatabaseFile = file });
            await Task.Delay(looks < EarlyLooks ? EarlyInterval : Interval, volume.Context.Services.Time, stop);
        }
    }
}
