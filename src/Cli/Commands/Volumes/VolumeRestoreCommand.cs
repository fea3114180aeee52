using System.CommandLine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume restore</c>. It reads the repository first, so a wrong password or snapshot changes nothing.</summary>
internal static class VolumeRestoreCommand
{
    private static readonly TimeSpan FormerNameTimeout = TimeSpan.FromSeconds(10);

    internal static Command Create(Shell shell)
    {
        var repository = new RepositoryFlags("Restore on this node (default: the volume's node, unless that node is lost)");
        var of = Flags.Text("--of", "Restore a backup of this other volume, for example to copy production data into staging", "volume");
        var only = Flags.Switch("--only", "Restore only this volume, and not the other volumes of its tasks");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the restore to finish", "-d");
        var name = Flags.One("VOLUME");
        var wanted = new Argument<string?>("SNAPSHOT") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("restore", "Restore a volume from a backup (default: the latest). The current data is kept under another name")
            .WithAction(shell, [.. repository.All, of, only, detach, name, wanted], async (call, stop) =>
        {
            var volume = call.Get(name);
            var before = await call.Client.FindOwnedVolumeAsync(volume, stop);
            var search = new SnapshotSearch(call, repository, volume, before);
            var (list, snapshot) = await search.ChooseAsync(call.Get(of), call.Get(wanted), stop);
            var request = new VolumeRestoreRequest
            {
                Snapshot = snapshot.Id,
                SourceVolume = snapshot.Volume == volume ? null : snapshot.Volume,
                From = repository.ReadPolicy(call),
                With = call.Get(only) ? null : await search.FindOthersAsync(snapshot, stop),
                Node = call.Get(repository.Node) ?? ChooseNode(list, before?.Volume),
            };
            var begun = await call.Client.SendAsync<VolumeRestoreRequest, VolumeOverview>(
                HttpMethod.Post, $"{VolumeQueries.PathOf(volume)}/restore", request, stop);
            await shell.Out.WriteLineAsync(ControlCharacters.Escape(Describe(begun, request, snapshot)));
            if (before is not null && !call.Get(only))
                await UnusedSiblings.WarnAsync(call, begun.Volume, stop);
            if (call.Get(detach))
                return 0;
            List<VolumeOverview> all = [begun];
            foreach (var part in request.With ?? [])
                all.Add(await call.Client.GetAsync<VolumeOverview>(VolumeQueries.PathOf(part.Name), stop));
            foreach (var one in all)
            {
                if (!await FollowAsync(call, one, stop))
                    return VolumeFollower.Interrupted;
            }

            return 0;
        });
    }

    private static string Describe(VolumeOverview begun, VolumeRestoreRequest request, BackupSnapshot snapshot)
    {
        var node = begun.Volume.Reset is { } reset ? reset.Node : begun.Volume.Primary; // null until the leader has chosen one
        return $"Restoring snapshot {SnapshotChoice.Describe(snapshot)}{(request.SourceVolume is { } source ? $" of volume {source}" : "")}"
            + $"{(node is { } chosen ? $" on {begun.NameOf(chosen)}" : "")}"
            + $"{(request.With is { } others ? $", along with {string.Join(", ", others.Select(part => part.Name))}" : "")}.";
    }

    /// <summary>Only the node that has read a folder is known to have it. Null leaves the choice to the leader.</summary>
    private static string? ChooseNode(BackupSnapshotList list, OwnedVolume? before) =>
        BackupRepository.IsFolder(list.Repository) && list.NodeId != before?.Primary ? list.NodeId.Value : null;

    /// <summary>False: the user has stopped the wait.</summary>
    private static async Task<bool> FollowAsync(Invocation call, VolumeOverview begun, CancellationToken stop)
    {
        if (begun.Volume.Restore is { IsSwapping: false, Id: var id })
        {
            // The volume may move or fail over during the download, so the restore's epoch is known only after it.
            bool HasEnded(OwnedVolume seen) => seen.Restore is not { IsDownloading: true } now || now.Id != id;
            if (await VolumeFollower.UntilAsync(call, begun, HasEnded, "restore", stop) is not { } downloaded)
                return false;
            if (downloaded.Volume.Restore is { Error: { } error } failed && failed.Id == id)
                throw new CommandException($"volume {begun.Volume.Name} was not restored, and has kept its data: {error}");
            if ((downloaded.Volume.Restore?.Id ?? id) != id
                || (downloaded.Volume.Reset?.Origin ?? downloaded.Volume.Origin).Snapshot != begun.Volume.Restore.Snapshot)
                throw new CommandException(
                    $"the restore of volume {begun.Volume.Name} was replaced by another change: see \"orch volume inspect\"");
            begun = downloaded;
        }

        if (await VolumeFollower.UntilEpochAsync(call, begun, "restore", "restored", stop) is not { } restored)
            return false;
        if (await WaitForFormerNameAsync(call, restored, stop) is not { } ended)
            return false;
        var epoch = VolumeFollower.RequestedEpoch(begun.Volume);
        foreach (var copy in ended.Volume.FormerCopies.Where(copy => copy.KeptAs is not null && copy.Epoch == epoch - 1))
            await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape(
                $"{ended.NameOf(copy.Node)} keeps the previous data as volume {copy.KeptAs}."));
        if (ended.Volume.FormerCopies.Any(copy => copy is { KeptAs: null, Kind: FormerCopyKind.Diverged } && copy.Epoch == epoch - 1))
            await call.Shell.Out.WriteLineAsync("Its previous data, if any, is kept under another name: see \"orch volume inspect\".");
        return true;
    }

    /// <summary>The primary may name its former data one report later. Another node is not waited for, because it may be down.</summary>
    private static async Task<VolumeOverview?> WaitForFormerNameAsync(Invocation call, VolumeOverview restored, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        return HasEnded(restored.Volume) ? restored : await VolumeFollower.UntilAsync(call, restored, HasEnded, "restore", stop);

        bool HasEnded(OwnedVolume seen) => call.Shell.Time.GetElapsedTime(began) >= FormerNameTimeout
            || !seen.FormerCopies.Any(copy => copy.Node == seen.Primary && copy is { KeptAs: null, Kind: FormerCopyKind.Diverged });
    }
}
