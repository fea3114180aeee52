using System.CommandLine;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch volume restore</c>. It reads the repository first, so a wrong password or snapshot changes nothing.</summary>
internal sealed class VolumeRestoreCommand
{
    private readonly RepositoryFlags repository = new("Restore on this node (default: the volume's node, unless that node is lost)");
    private readonly Option<string?> of =
        Flags.Text("--of", "Restore a backup of this other volume, for example to copy production data into staging", "volume");
    private readonly Option<bool> only = Flags.Switch("--only", "Restore only this volume, and not the other volumes of its tasks");
    private readonly Option<bool> detach =
        Flags.Switch("--detach", "Exit immediately instead of waiting for the restore to finish", "-d");
    private readonly Option<bool> cancel = Flags.Switch("--cancel", "Cancel the restore that is under way, and keep the current data");

    private readonly Argument<string> name = Flags.One("VOLUME|STACK");
    private readonly Argument<string?> wanted = new("SNAPSHOT") { Arity = ArgumentArity.ZeroOrOne };

    internal static Command Create(Shell shell)
    {
        var own = new VolumeRestoreCommand();
        own.name.Description = "A volume, or a stack to stop it, restore all of its volumes from one backup, and start it again";
        return new Command("restore", "Restore a volume from a backup (default: the latest). The current data is kept under another name")
            .WithAction(shell, [.. own.repository.All, own.of, own.only, own.detach, own.cancel, own.name, own.wanted], own.RunAsync);
    }

    private async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        var before = await call.Client.FindOwnedVolumeAsync(call.Get(name), stop);

        if (call.Get(cancel))
            return await CancelAsync(call, before, stop);

        // With --of or --from, a name that no volume has is that of a new volume.
        var mayBeStack = before is null && call.Get(of) is null && repository.ReadPolicy(call) is null;
        if (!mayBeStack || await call.Client.FindMountsAsync(call.Get(name), stop) is not { } mounts)
            return await RestoreVolumeAsync(call, call.Get(name), before, stop);
        if (call.Get(only) || call.Get(detach))
            throw new CommandException($"{call.Get(name)} is a stack, and --only and --detach apply only to a volume");
        return await new StackRestore(call, repository, call.Get(name), mounts).RunAsync(call.Get(wanted), stop);
    }

    /// <summary>A cancellation takes the volume's group along, so each volume of a stack is read before its own.</summary>
    private async Task<int> CancelAsync(Invocation call, VolumeOverview? volume, CancellationToken stop)
    {
        if (call.Get(wanted) is not null || repository.All.Concat([of, only]).OfType<Option>().Any(call.Has))
            throw new CommandException("--cancel takes only the name of a volume or a stack");
        var mounts = volume is null ? await call.Client.FindMountsAsync(call.Get(name), stop) : null;
        List<string> names = mounts is null
            ? [call.Get(name)]
            : [.. mounts.Where(mount => mount.Owned?.Volume.IsRestoring == true).Select(mount => mount.Volume!).Distinct()];
        if (names.Count == 0)
            throw new CommandException($"no volume of stack {call.Get(name)} is being restored");
        foreach (var one in names)
        {
            if (mounts is null || await call.Client.FindOwnedVolumeAsync(one, stop) is { Volume.IsRestoring: true })
                await call.Client.SendAsync(HttpMethod.Post, $"{VolumeQueries.PathOf(one)}/restore/cancel", stop);
            await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape($"The restore of volume {one} is cancelled."));
        }

        return 0;
    }

    private async Task<int> RestoreVolumeAsync(Invocation call, string volume, VolumeOverview? before, CancellationToken stop)
    {
        var (search, follower) = (new SnapshotSearch(call, repository, volume, before), new RestoreFollower(call));
        var isLatest = call.Get(of) is null && call.Get(wanted) is null or SnapshotChoice.Latest;
        if (before is not null && isLatest && await LostEmptyVolumes.IncludesAsync(call, repository, before.Volume, stop))
            return await ConcludeAsync(call, before, restored: [], snapshot: null, stop) ? 0 : 1;
        var (list, snapshot) = await search.ChooseAsync(call.Get(of), call.Get(wanted), stop);
        var request = new VolumeRestoreRequest
        {
            Snapshot = snapshot.Id,
            SourceVolume = snapshot.Volume == volume ? null : snapshot.Volume,
            From = repository.ReadPolicy(call),
            With = call.Get(only) ? null : await search.FindOthersAsync(snapshot, stop),
            Node = call.Get(repository.Node) ?? RestoreFollower.ChooseNode(list, before?.Volume),
        };
        var all = await follower.BeginAsync(volume, request, snapshot, stop);
        if (before is not null && !call.Get(only))
            await UnusedSiblings.WarnAsync(call, all[0].Volume, stop);
        foreach (var one in call.Get(detach) ? [] : all)
        {
            if (!await follower.FollowAsync(one, stop))
                return VolumeFollower.Interrupted;
        }

        await ConcludeAsync(call, all[0], follower.Changing, request is { SourceVolume: null, From: null } ? snapshot : null, stop);
        return 0;
    }

    /// <summary>Handles the volumes that got no snapshot. False: the user may not let an empty one begin again.</summary>
    private async Task<bool> ConcludeAsync(
        Invocation call, VolumeOverview named, HashSet<string> restored, BackupSnapshot? snapshot, CancellationToken stop)
    {
        var group = (call.Get(only) ? [] : named.Group ?? []).Prepend(named.Volume.Name).Except(restored);
        var empty = await LostEmptyVolumes.FindAsync(call, repository, group, stop);
        var hasBegun = await LostEmptyVolumes.BeginAgainAsync(call, empty, stop);
        await WarnOfOthersAsync(call, named.Volume, [.. restored, .. empty], snapshot, stop);
        return hasBegun;
    }

    /// <summary>Rows may name files in another volume, so the user learns which data of the stack stays as it is.</summary>
    /// <param name="snapshot">Null if it belongs to no backup of this stack.</param>
    private static async Task WarnOfOthersAsync(
        Invocation call, OwnedVolume volume, List<string> changed, BackupSnapshot? snapshot, CancellationToken stop)
    {
        if (!volume.IsUsed || VolumeQueries.StackOf(volume) is not { } stack)
            return;
        var others = (await call.Client.FindMountsAsync(stack, stop) ?? [])
            .Where(mount => mount is { Users.Count: > 0, IsWritten: not false, Owned.Volume.IsListed: true })
            .Select(mount => mount.Owned!.Volume).Where(other => !changed.Contains(other.Name)).DistinctBy(other => other.Name).ToList();
        if (others.Count == 0)
            return;
        var advice = snapshot is not null && others.Exists(other => other.Policy.Backup is { Dump: null })
            ? $". To restore all from one backup, run: orch volume restore {ShellQuoting.Quote(stack)} {snapshot.ShortId}"
            : "";
        await call.WarnAsync(
            [$"WARNING: other volumes of stack {stack} are not restored: {string.Join(", ", others.Select(other => other.Name))}{advice}"]);
    }
}
