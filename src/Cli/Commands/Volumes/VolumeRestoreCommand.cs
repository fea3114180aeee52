using System.CommandLine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume restore</c>. It reads the repository first, so a wrong password or snapshot stops no task.</summary>
internal static class VolumeRestoreCommand
{
    internal static Command Create(Shell shell)
    {
        var repository = new RepositoryFlags("Restore on this node (default: the volume's node, unless that is lost)");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the restore to end", "-d");
        var name = Flags.One("VOLUME");
        var wanted = new Argument<string?>("SNAPSHOT") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("restore", "Continue a volume from a backup, by default the latest. Its present data is kept under another name")
            .WithAction(shell, [.. repository.All, detach, name, wanted], async (call, stop) =>
        {
            var volume = call.Get(name);
            var list = await repository.ListAsync(call, volume, stop);
            var before = (await call.Client.FindOwnedVolumeAsync(volume, stop))?.Volume;
            var choice = SnapshotChoice.Make(list.Snapshots, call.Get(wanted), before?.Id);
            var snapshot = choice.Snapshot ?? throw new CommandException(
                $"volume {volume} cannot be restored from {list.Repository}: {choice.Notice}. \"orch volume snapshots\" lists them");
            if (choice.Notice is { } notice)
                await call.WarnAsync([$"WARNING: {notice}"]);
            var request = new VolumeRestoreRequest
            {
                Snapshot = snapshot.Id, From = repository.ReadPolicy(call), Node = call.Get(repository.Node) ?? ChooseNode(list, before),
            };
            var begun = await call.Client.SendAsync<VolumeRestoreRequest, VolumeOverview>(
                HttpMethod.Post, $"{VolumeQueries.PathOf(volume)}/restore", request, stop);
            var node = begun.Volume.Reset is { } reset ? reset.Node : begun.Volume.Primary; // null until the leader has chosen one
            await shell.Out.WriteLineAsync(ControlCharacters.Escape(
                $"Restoring snapshot {SnapshotChoice.Describe(snapshot)}{(node is { } chosen ? $" on {begun.NameOf(chosen)}" : "")}."));
            return call.Get(detach) ? 0 : await FollowAsync(call, begun, stop);
        });
    }

    /// <summary>Only the node that has read a folder is known to have it. Null leaves the choice to the leader.</summary>
    private static string? ChooseNode(BackupSnapshotList list, OwnedVolume? before) =>
        BackupRepository.IsFolder(list.Repository) && list.NodeId != before?.Primary ? list.NodeId.Value : null;

    private static async Task<int> FollowAsync(Invocation call, VolumeOverview begun, CancellationToken stop)
    {
        if (await VolumeFollower.UntilEpochAsync(call, begun, "restore", "restored", stop) is not { } ended)
            return VolumeFollower.Interrupted;
        var epoch = VolumeFollower.RequestedEpoch(begun.Volume);
        foreach (var copy in ended.Volume.FormerCopies.Where(copy => copy.KeptAs is not null && copy.Epoch == epoch - 1))
            await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape($"{ended.NameOf(copy.Node)} keeps the former data as volume {copy.KeptAs}."));
        if (ended.Volume.FormerCopies.Any(copy => copy is { KeptAs: null, Kind: FormerCopyKind.Diverged } && copy.Epoch == epoch - 1))
            await call.Shell.Out.WriteLineAsync("Its former data, if any, is kept under another name: see \"orch volume inspect\".");
        return 0;
    }
}
