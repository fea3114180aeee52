using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.ProjectFiles;

namespace Orchestrator.Worker.Agent.ProjectFiles;

/// <summary>The primary's job for <see cref="VolumeFiles"/>. It then looks for the first write, which makes the volume data.</summary>
internal sealed class FilesJob(ActiveVolume volume)
{
    /// <summary>A pause is this many times as long as the faster of the last two scans. A single slow one delays no report.</summary>
    private const int PauseFactor = 50;

    /// <summary>Most programs write soon after their start, so the interval begins short, and grows to its limit in half an hour.</summary>
    private const int AgeDivisor = 1000;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    /// <summary>Each attempt may fill the disk for an instant. A new deploy repeats the order at once.</summary>
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromMinutes(5) };

    private readonly VolumeServices services = volume.Context.Services;
    private TimeSpan lastScan;

    private OwnedVolume Record => volume.Role.Record;

    /// <summary>The data must not change during the final copy of a move.</summary>
    internal static string? KeyOf(VolumeRole role) =>
        role.Record.Move is { IsFinal: true } ? null : $"{role.Record.Files?.Number} {role.Record.Files?.Image} {role.Record.IsUsed}";

    internal static string StackOf(OwnedVolume record) =>
        record.Files?.Stack ?? record.Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) ?? "";

    internal async Task RunAsync(CancellationToken stop)
    {
        if (services.Folders is not { } folders)
            return;
        var folder = folders[Record.Name];
        if (Record.Files is not { } order)
        {
            await folder.EndTrialsAsync(StackOf(Record), stop);
            await WatchWritesAsync(folders, stop);
            return;
        }

        var status = await ApplyAsync(folder, order, stop);
        await Task.WhenAll(CompleteAsync(folder, order, status, stop), WatchWritesAsync(folders, stop));
    }

    private async Task<VolumeFilesStatus> ApplyAsync(FolderVolume folder, VolumeFiles order, CancellationToken stop)
    {
        order = order with { IsForFilledVolume = Record.Origin.FilledFrom is not null, IsForSharedFolder = Record.Share is not null };
        var status = await folder.ApplyAsync(order, stop);
        if ((volume.Observed.Files ?? Record.Status.Files) is { } earlier)
        {
            var left = earlier.Image == status.Image
                ? earlier.Conflicts
                : await folder.ListOutdatedAsync(order.Stack, earlier.Conflicts, stop);
            status = status with { Conflicts = [.. left.Union(status.Conflicts, StringComparer.Ordinal)] };
        }

        volume.Report(observed => observed with { Files = status });
        return status;
    }

    /// <summary>Repeats an order that has failed, and ends the conflicts when a user has resolved them.</summary>
    private async Task CompleteAsync(FolderVolume folder, VolumeFiles order, VolumeFilesStatus status, CancellationToken stop)
    {
        for (var attempt = 1; status.Error is not null; attempt++)
        {
            await Task.Delay(Retry.Delay(attempt, 0), services.Time, stop);
            status = await ApplyAsync(folder, order, stop);
        }

        if (status.Conflicts.Count == 0)
            return;
        for (var scan = services.Time.GetTimestamp(); await folder.DiffersAsync(order.Stack, status.Conflicts, stop);)
            scan = await PauseAsync(MaxInterval, scan, stop);
        volume.Report(observed => observed with { Files = status with { Conflicts = [] } });
    }

    private async Task WatchWritesAsync(FolderVolumes folders, CancellationToken stop)
    {
        if (Record.IsMovableGroup)
            return;
        var began = services.Time.GetTimestamp();
        for (var scan = began; Record.Status.IsWritten != true && volume.Observed.IsWritten != true;)
        {
            var isWritten = await ObserveAsync(folders, stop);
            if (isWritten is not null && isWritten != volume.Observed.IsWritten)
                volume.Report(observed => observed with { IsWritten = isWritten });
            var ticks = Math.Clamp(services.Time.GetElapsedTime(began).Ticks / AgeDivisor, MinInterval.Ticks, MaxInterval.Ticks);
            scan = await PauseAsync(Record.IsUsed ? TimeSpan.FromTicks(ticks) : MaxInterval, scan, stop);
        }
    }

    /// <summary>Anybody can name a path, so it is read only while a container mounts it.</summary>
    private async Task<bool?> ObserveAsync(FolderVolumes folders, CancellationToken stop)
    {
        if (Record.NodePath is { } path)
            return folders.ListBinds(path).Any(bind => bind.Source == path) ? PathInspector.HasContent(path) : null;
        try
        {
            // Files whose origin is unknown count as data.
            return await folders[Record.Name].IsWrittenAsync(StackOf(Record), stop) ?? true;
        }
        catch (IOException unreadable)
        {
            services.Log.VolumeJobFailed(Record.Name, "the search for writes", unreadable.Message);
            return true;
        }
    }

    /// <param name="scan">The timestamp at which the last scan began.</param>
    /// <returns>The timestamp after the pause.</returns>
    private async Task<long> PauseAsync(TimeSpan interval, long scan, CancellationToken stop)
    {
        var took = services.Time.GetElapsedTime(scan);
        var pause = interval + ((took < lastScan ? took : lastScan) * PauseFactor);
        lastScan = took;
        await Task.Delay(pause < MaxPause ? pause : MaxPause, services.Time, stop);
        return services.Time.GetTimestamp();
    }
}
