using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>Requests restores, waits for them, and remembers how far each volume has come.</summary>
internal sealed class RestoreFollower(Invocation call)
{
    private static readonly TimeSpan FormerNameTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The volumes that may have other data than before. A request without a response counts.</summary>
    internal HashSet<string> Changing { get; } = new(StringComparer.Ordinal);

    /// <summary>The volumes whose snapshots are in place, each with the copy of its previous data as <c>NODE:NAME</c>, if known.</summary>
    internal Dictionary<string, string?> Restored { get; } = new(StringComparer.Ordinal);

    /// <summary>Only the node that has read a folder is known to have it. Null leaves the choice to the leader.</summary>
    internal static string? ChooseNode(BackupSnapshotList list, OwnedVolume? before) =>
        BackupRepository.IsFolder(list.Repository) && list.NodeId != before?.Primary ? list.NodeId.Value : null;

    /// <summary>Returns the volume, and then the others of the request.</summary>
    internal async Task<List<VolumeOverview>> BeginAsync(
        string volume, VolumeRestoreRequest request, BackupSnapshot snapshot, CancellationToken stop)
    {
        List<string> others = [.. (request.With ?? []).Select(part => part.Name)];
        Changing.UnionWith([volume, .. others]);
        VolumeOverview begun;
        try
        {
            begun = await call.Client.SendAsync<VolumeRestoreRequest, VolumeOverview>(
                HttpMethod.Post, $"{VolumeQueries.PathOf(volume)}/restore", request, stop);
        }
        catch (EngineException refused) when (refused.Status < 500)
        {
            Changing.ExceptWith([volume, .. others]);
            throw;
        }

        await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape(Describe(begun, request, snapshot)));
        List<VolumeOverview> all = [begun];
        foreach (var other in others)
            all.Add(await call.Client.GetAsync<VolumeOverview>(VolumeQueries.PathOf(other), stop));
        return all;
    }

    /// <summary>False: the user has stopped the wait.</summary>
    internal async Task<bool> FollowAsync(VolumeOverview begun, CancellationToken stop)
    {
        if (begun.Volume.Restore is { IsSwapping: false, Id: var id })
        {
            // The volume may move or fail over during the download, so the restore's epoch is known only after it.
            bool HasEnded(OwnedVolume seen) => seen.Restore is not { IsDownloading: true } now || now.Id != id;
            if (await VolumeFollower.UntilAsync(call, begun, HasEnded, "restore", stop) is not { } downloaded)
                return false;
            if (downloaded.Volume.Restore is { Error: { } error } failed && failed.Id == id)
            {
                Changing.Remove(begun.Volume.Name);
                throw new CommandException($"volume {begun.Volume.Name} was not restored, and has kept its data: {error}");
            }

            if ((downloaded.Volume.Restore?.Id ?? id) != id
                || (downloaded.Volume.Reset?.Origin ?? downloaded.Volume.Origin).Snapshot != begun.Volume.Restore.Snapshot)
                throw new CommandException(
                    $"the restore of volume {begun.Volume.Name} was replaced by another change: see \"orch volume inspect\"");
            begun = downloaded;
        }

        if (await VolumeFollower.UntilEpochAsync(call, begun, "restore", "restored", stop) is not { } restored)
            return false;
        Restored[begun.Volume.Name] = null;
        if (await WaitForFormerNameAsync(restored, stop) is not { } ended)
            return false;
        var epoch = VolumeFollower.RequestedEpoch(begun.Volume);
        foreach (var copy in ended.Volume.FormerCopies.Where(copy => copy.KeptAs is not null && copy.Epoch == epoch - 1))
        {
            Restored[begun.Volume.Name] ??= $"{ended.NameOf(copy.Node)}:{copy.KeptAs}";
            await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape(
                $"{ended.NameOf(copy.Node)} keeps the previous data as volume {copy.KeptAs}."));
        }

        if (ended.Volume.FormerCopies.Any(copy => copy is { KeptAs: null, Kind: FormerCopyKind.Diverged } && copy.Epoch == epoch - 1))
            await call.Shell.Out.WriteLineAsync("Its previous data, if any, is kept under another name: see \"orch volume inspect\".");
        return true;
    }

    private static string Describe(VolumeOverview begun, VolumeRestoreRequest request, BackupSnapshot snapshot)
    {
        var node = begun.Volume.Reset is { } reset ? reset.Node : begun.Volume.Primary; // null until the leader has chosen one
        return $"Restoring snapshot {SnapshotChoice.Describe(snapshot)}{(request.SourceVolume is { } source ? $" of volume {source}" : "")}"
            + $"{(node is { } chosen ? $" on {begun.NameOf(chosen)}" : "")}"
            + $"{(request.With is { } others ? $", along with {string.Join(", ", others.Select(part => part.Name))}" : "")}.";
    }

    /// <summary>The primary may name its former data one report later. Another node is not waited for, because it may be down.</summary>
    private async Task<VolumeOverview?> WaitForFormerNameAsync(VolumeOverview restored, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        return HasEnded(restored.Volume) ? restored : await VolumeFollower.UntilAsync(call, restored, HasEnded, "restore", stop);

        bool HasEnded(OwnedVolume seen) => call.Shell.Time.GetElapsedTime(began) >= FormerNameTimeout
            || !seen.FormerCopies.Any(copy => copy.Node == seen.Primary && copy is { KeptAs: null, Kind: FormerCopyKind.Diverged });
    }
}
