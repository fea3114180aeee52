using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>
/// The primary's job for a shared folder: keeps its server running, stops it for a reset, and leaves a plain folder when the volume is no
/// longer shared. A move's final copy and the end of the epoch stop the server as they stop any container of the volume.
/// </summary>
internal sealed class ServerJob(ActiveVolume volume, SharedFolderAgent agent)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1), AdmissionInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>For the files that <c>volume cp</c> or a plain container has deleted. A deploy's are freed at once.</summary>
    private static readonly TimeSpan PruneInterval = TimeSpan.FromHours(1);

    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromSeconds(10) };

    private readonly VolumeServices services = volume.Context.Services;
    private readonly string name = volume.Context.Name;

    private string ConditionSubject => $"{name} (server)";

    internal static string? KeyOf(VolumeRole role) => role.Record switch
    {
        { Move.IsFinal: true } => null,
        { Share: null } => "plain",
        { Reset: not null } => "reset",
        _ => "served",
    };

    internal async Task RunAsync(CancellationToken stop)
    {
        var (record, index) = (volume.Role.Record, new GfidIndex(volume.DataFolder));
        if (record is { Share: not null, Reset: null })
        {
            await ServeAsync(index, stop);
            return;
        }

        if (record.Share is null && !index.Exists)
            return;
        await agent.StopServerAsync(name);
        volume.Report(status => status with { IsServerStopped = record.Share is not null });
        if (record.Share is null)
            await index.RemoveAsync(stop);
    }

    private async Task ServeAsync(GfidIndex index, CancellationToken stop)
    {
        volume.Report(status => status with { IsServerStopped = false });
        var (prunedAt, prunedFiles) = (services.Time.GetTimestamp(), volume.Observed.Files?.Image);
        try
        {
            for (var failures = 0; ; await Task.Delay(failures == 0 ? CheckInterval : Retry.Delay(failures, 0), services.Time, stop))
            {
                var error = await EnsureRunningAsync(stop);
                services.Conditions.Set(ConditionTypes.SharedFolderFailing, ConditionSubject, error);
                failures = error is null ? 0 : failures + 1;
                var isDue = volume.Observed.Files?.Image != prunedFiles || services.Time.GetElapsedTime(prunedAt) > PruneInterval;
                if (error is not null || !isDue)
                    continue;
                (prunedAt, prunedFiles) = (services.Time.GetTimestamp(), volume.Observed.Files?.Image);
                await index.PruneAsync(stop);
            }
        }
        finally
        {
            services.Conditions.Set(ConditionTypes.SharedFolderFailing, ConditionSubject, null);
        }
    }

    /// <summary>Returns the reason if the server has ended by itself, or cannot be started.</summary>
    private async Task<string?> EnsureRunningAsync(CancellationToken stop)
    {
        try
        {
            var servers = agent.Host.Servers;
            if (await servers.RunsAsync(name, stop))
                return null;
            var ended = servers.List().Contains(name) ? await servers.ReadLastErrorAsync(name, stop) : null;

            // The rules of a task's start: the data may be older than a standby's copy, or another node may have taken over.
            while (volume.IsComparing || (volume.Role.NeedsLease && !volume.HoldsLease))
                await Task.Delay(AdmissionInterval, services.Time, stop);
            await FillFromHostAsync();
            await agent.StartServerAsync(name, stop);
            return ended is null ? null : $"the server of the shared folder {name} has ended, and was started again: {ended}";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or VolumeException or RuntimeException)
        {
            return $"the server of the shared folder {name} cannot start: {failure.Message}";
        }
    }

    private Task FillFromHostAsync() =>
        services.Folders?.FillFromHostAsync(name, (volume.Role.Record.Options ?? new()).Labels, volume.Role.Node.Value)
        ?? Task.CompletedTask;
}
