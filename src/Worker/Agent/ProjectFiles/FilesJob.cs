using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.ProjectFiles;

namespace Orchestrator.Worker.Agent.ProjectFiles;

/// <summary>The primary's job for <see cref="VolumeFiles"/>. It then looks for the first write, which makes the volume data.</summary>
internal sealed class FilesJob(ActiveVolume volume)
{
    /// <summary>Most programs write soon after their start, so the interval begins short, and grows to its limit in half an hour.</summary>
    private const int AgeDivisor = 1000;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(2);

    /// <summary>Each attempt may fill the disk for an instant. A new deploy repeats the order at once.</summary>
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromMinutes(5) };

    private readonly VolumeServices services = volume.Context.Services;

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
        for (var pace = new ScanPace(services.Time); await folder.DiffersAsync(order.Stack, status.Conflicts, stop);)
            await pace.PauseAsync(MaxInterval, watch: null, stop);
        volume.Report(observed => observed with { Files = status with { Conflicts = [] } });
    }

    private async Task WatchWritesAsync(FolderVolumes folders, CancellationToken stop)
    {
        if (Record.IsMovableGroup)
            return;
        var (began, pace, mayBeEmpty) = (services.Time.GetTimestamp(), new ScanPace(services.Time), Record.NodePath is null);
        while (Record.Status.IsWritten != true && volume.Observed.IsWritten != true)
        {
            using var watch = mayBeEmpty ? WatchEmpty(folders) : null;
            mayBeEmpty = watch is not null;
            var isWritten = await ObserveAsync(folders, stop);
            if (isWritten is not null && isWritten != volume.Observed.IsWritten)
                volume.Report(observed => observed with { IsWritten = isWritten });
            if (isWritten == true)
                return;
            var ticks = Math.Clamp(services.Time.GetElapsedTime(began).Ticks / AgeDivisor, MinInterval.Ticks, MaxInterval.Ticks);
            await pace.PauseAsync(Record.IsUsed ? TimeSpan.FromTicks(ticks) : MaxInterval, watch, stop);
        }
    }

    /// <summary>Null if only scans can find the first write.</summary>
    private DirectorySubscription? WatchEmpty(FolderVolumes folders)
    {
        try
        {
            return folders.WatchEmpty(Record.Name);
        }
        catch (IOException refused)
        {
            services.Log.VolumeNotWatched(Record.Name, refused.Message);
            return null;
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
}
