using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.SharedFolders;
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

    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromSeconds(10) };

    /// <summary>Each repair holds the calls, and an index may stay incomplete, as with a file that has no room for its id.</summary>
    private static readonly Backoff RepairPause = new() { First = TimeSpan.FromSeconds(10), Max = TimeSpan.FromHours(1) };

    private readonly VolumeServices services = volume.Context.Services;
    private readonly string name = volume.Context.Name;
    private readonly FolderServers servers = agent.Host.Servers;
    private readonly ServerWatch watch = new(volume, agent);
    private readonly TimeSpan began = volume.Context.Services.BootTime();
    private TimeSpan nextRepair;
    private int repairs;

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
            await KeepServedAsync(stop);
            return;
        }

        if (record.Share is null && !index.Exists)
            return;
        if (record.Share is null)
            await agent.KillUsersOfMountAsync(name, $"volume {name} is no longer a shared folder", stop);
        await agent.StopServerAsync(name);
        volume.Report(status => status with { IsServerStopped = record.Share is not null });
        if (record.Share is null)
            await index.RemoveAsync(stop);
    }

    private async Task KeepServedAsync(CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = services.Work.UntilDoneAsync("watching a shared folder's server", () => watch.RunAsync(ends.Token), ends.Token);
        try
        {
            await ServeAsync(stop);
        }
        finally
        {
            await ends.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task ServeAsync(CancellationToken stop)
    {
        volume.Report(status => status with { IsServerStopped = false });
        try
        {
            for (var failures = 0; ;)
            {
                var error = await EnsureRunningAsync(stop);
                services.Conditions.Set(ConditionTypes.SharedFolderFailing, ConditionSubject, error);
                ReportStart(error);
                failures = error is null ? 0 : failures + 1;
                await (failures == 0
                    ? services.Admissions.UntilAsync(HasNews, CheckInterval, services.Time, stop)
                    : Task.Delay(Retry.Delay(failures, 0), services.Time, stop));
            }
        }
        finally
        {
            services.Conditions.Set(ConditionTypes.SharedFolderFailing, ConditionSubject, null);
        }

        bool HasNews() => !servers.Has(name) || (volume.Observed.IsServerStarting && agent.IsServed(name));
    }

    private void ReportStart(string? error)
    {
        var observed = volume.Observed;
        var isStarting = observed.IsServerStarting && !agent.IsServed(name);

        // The node's mount may have failed for long at the former primary, which says nothing about this server.
        var mountFault = services.BootTime() - began >= SharedFolderAgent.ReportDelay ? agent.FindLastingFault(name) : null;
        var reason = isStarting ? error ?? mountFault : null;
        if ((isStarting, reason) != (observed.IsServerStarting, observed.ServerError))
            volume.Report(status => status with { IsServerStarting = isStarting, ServerError = reason });
    }

    /// <summary>Returns the reason if the server has ended by itself or has hung, or cannot be started.</summary>
    private async Task<string?> EnsureRunningAsync(CancellationToken stop)
    {
        try
        {
            if (await servers.FindAsync(name, stop) is { } running && !watch.HasKilled)
            {
                watch.Follow(running);
                await KeepIndexRightAsync(stop);
                return null;
            }

            var ended = watch.HasKilled ? "it did not reply to a call, and was killed" : null;
            ended ??= servers.Has(name) ? await servers.ReadLastErrorAsync(name, stop) : null;
            watch.Follow(null);
            if (ended is not null)
                services.Log.VolumeJobFailed(name, "its server", ended);

            // The rules of a task's start: the data may be older than a standby's copy, or another node may have taken over.
            while (volume.IsComparing || (volume.Role.NeedsLease && !volume.HoldsLease))
                await Task.Delay(AdmissionInterval, services.Time, stop);
            await FillFromHostAsync();
            var mayMissWrites = (await ListOtherWritersAsync(stop)).Exists(writer => writer is null || !agent.UsesMount(writer, name));
            await agent.StartServerAsync(name, stop);
            if (mayMissWrites)
                servers.AdmitDirectWriter(name);
            await KeepIndexRightAsync(stop);
            return ended is null ? null : $"the server of the shared folder {name} has ended, and was started again: {ended}";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or VolumeException or RuntimeException)
        {
            return $"the server of the shared folder {name} cannot start: {failure.Message}";
        }
    }

    /// <summary>Keeps other writers from the data. When the last of them has gone, the next server's start repairs the index.</summary>
    private async Task KeepIndexRightAsync(CancellationToken stop)
    {
        var writers = await ListOtherWritersAsync(stop);
        var running = writers.OfType<ContainerSnapshot>().Where(writer => writer is { IsRunning: true, State.Pid: > 0 }).ToList();
        if (running.Exists(writer => !agent.UsesMount(writer, name)))
            servers.AdmitDirectWriter(name);
        else if (running.Count < writers.Count)
            return; // a container that starts, or a copy of files
        else if (!servers.HasStaleIndex(name))
            servers.ExcludeDirectWriters(name);
        else if (services.BootTime() >= nextRepair && DiskFloor.Fits(FileSystemUsage.Read(volume.DataFolder)))
            await RestartForRepairAsync();
    }

    private Task RestartForRepairAsync()
    {
        nextRepair = services.BootTime() + RepairPause.Delay(++repairs, 0);
        return agent.StopServerAsync(name);
    }

    /// <summary>Null stands for a copy of files.</summary>
    private async Task<List<ContainerSnapshot?>> ListOtherWritersAsync(CancellationToken stop) =>
    [
        .. (await volume.Context.Containers.ListWritersAsync(stop)).Where(id => id != SharePaths.ServerId(name))
            .Select(services.Containers.TryFind),
    ];

    private Task FillFromHostAsync() =>
        services.Folders?.FillFromHostAsync(name, (volume.Role.Record.Options ?? new()).Labels, volume.Role.Node.Value)
        ?? Task.CompletedTask;
}
