using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>
/// Restores one backup of a stack: checks, stops the stack, restores each group of volumes, and starts the stack. The stop is stored in the
/// cluster, so no service runs on a part of the backup, even if this client dies.
/// </summary>
internal sealed class StackRestore(Invocation call, RepositoryFlags repository, string stack, IReadOnlyList<MountOverview> mounts)
{
    private readonly StackBackupSearch search = new(call, repository, stack);
    private readonly RestoreFollower follower = new(call);
    private readonly List<string> failures = [];

    private IEnumerable<MountOverview> Used =>
        mounts.Where(mount => mount is { Users.Count: > 0, Volume: not null }).DistinctBy(mount => mount.Volume);

    private IEnumerable<VolumeOverview> Own => Used.Select(mount => mount.Owned).OfType<VolumeOverview>().Where(IsOwn);

    private string StartCommand => $"orch stack start {ShellQuoting.Quote(stack)}";

    internal async Task<int> RunAsync(string? wanted, CancellationToken stop)
    {
        var saved = Own.Where(one => one.Volume.Policy.Backup is not null).ToList();
        if (saved.Count == 0)
            throw search.Refuse("its services mount no volume with a backup setting: deploy it with x-orch.volumes.backup");
        var backup = await search.ChooseAsync(saved, wanted, stop);
        var restores = search.ListRestores(backup);
        foreach (var restore in restores)
            await CheckAsync(restore, stop);

        var services = await StackStopCommands.ListServicesAsync(call, stack, stop);
        await call.Shell.Out.WriteLineAsync($"Restoring stack {stack} from the backup {SnapshotChoice.Describe(backup.Anchor)}.");
        await TryAsync(() => ReplaceAsync(restores, stop), stop);
        if (failures.Count == 0 && !stop.IsCancellationRequested)
        {
            await call.Shell.Out.WriteLineAsync($"Stack {stack} is restored.");
            return await StartAsync(services, stop);
        }

        await call.WarnAsync(failures);
        if (follower.Changing.Count == 0 && !stop.IsCancellationRequested)
        {
            await call.WarnAsync([$"This restore has changed no volume of stack {stack}. The services that it has stopped start again."]);
            await StartAsync(services, stop);
            return 1;
        }

        await call.WarnAsync(DescribeState(backup, restores));
        return stop.IsCancellationRequested ? VolumeFollower.Interrupted : 1;
    }

    /// <summary>The restore of a stack does not replace the data of another one, which it only mounts.</summary>
    private bool IsOwn(VolumeOverview one) => one.Volume.IsListed && (VolumeQueries.StackOf(one.Volume) ?? stack) == stack;

    private string DescribeSkipped(MountOverview mount) => $"WARNING: {mount.Source} is not restored: " + mount.Owned switch
    {
        null or { Volume: { IsListed: false } or { Policy.Backup: null } } => "no backup setting covers it",
        var other when !IsOwn(other) => $"it belongs to stack {VolumeQueries.StackOf(other.Volume)}",
        _ => "it has no snapshot yet",
    };

    private async Task CheckAsync(GroupRestore restore, CancellationToken stop)
    {
        try
        {
            await call.Client.SendAsync(HttpMethod.Post, $"{VolumeQueries.PathOf(restore.Volume)}/restore/preview", restore.Request, stop);
        }
        catch (EngineException refused)
        {
            throw search.Refuse(refused.Message);
        }
    }

    /// <summary>All groups download at the same time. Each is followed to its end, so that the state after a failure is known.</summary>
    private async Task ReplaceAsync(List<GroupRestore> restores, CancellationToken stop)
    {
        await StackStopCommands.StopAsync(call, stack, call.Shell.Out, stop);
        var begun = new List<VolumeOverview>();
        await TryAsync(async () =>
        {
            foreach (var (volume, snapshot, request) in restores)
                begun.AddRange(await follower.BeginAsync(volume, request, snapshot, stop));
        }, stop);
        foreach (var volume in begun.TakeWhile(_ => !stop.IsCancellationRequested))
            await TryAsync(() => follower.FollowAsync(volume, stop), stop);
        if (failures.Count > 0 || stop.IsCancellationRequested)
            return;
        var others = Own.Select(one => one.Volume.Name).Except(follower.Changing);
        var empty = await LostEmptyVolumes.FindAsync(call, repository, others, stop);
        await LostEmptyVolumes.BeginAgainAsync(call, empty, stop);
        await call.WarnAsync(Used.Where(mount => mount.IsWritten != false).ExceptBy([.. follower.Changing, .. empty], mount => mount.Volume)
            .Select(DescribeSkipped));
    }

    private async Task TryAsync(Func<Task> step, CancellationToken stop)
    {
        try
        {
            await step();
        }
        catch (Exception e) when (e is CommandException or EngineException or EngineUnreachableException or IOException)
        {
            failures.Add(e.Message);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The caller prints the state.
        }
    }

    /// <summary>The services that were stopped before the restore stay stopped.</summary>
    private async Task<int> StartAsync(IReadOnlyList<Service> before, CancellationToken stop)
    {
        List<string> names = [.. before.Where(service => !service.IsStopped).Select(service => service.Spec.Name)];
        var code = names.Count == 0 ? 0 : await StackStopCommands.StartAsync(call, stack, names, stop);
        await call.WarnAsync(StackStopCommands.DescribeStops(before));
        return code;
    }

    private List<string> DescribeState(StackBackup backup, List<GroupRestore> restores)
    {
        var names = backup.Snapshots.Keys.Order(StringComparer.Ordinal).ToList();
        var width = names.Max(name => name.Length);

        // A promotion takes the other volumes of the group along. A volume that was empty and has stayed so needs none.
        var undo = restores.Where(restore => follower.Changing.Contains(restore.Volume) && !HasStayedEmpty(restore))
            .Select(restore => (Name: restore.Volume, Copy: follower.Restored.GetValueOrDefault(restore.Volume))).ToList();
        List<string> lines =
        [
            $"Stack {stack} stays stopped, because its restore is not complete:",
            .. names.Select(name => $"  {name.PadRight(width)}  {DescribeVolume(name)}"),
            $"To complete it: orch volume restore {ShellQuoting.Quote(stack)} {backup.Anchor.ShortId} && {StartCommand}",
        ];
        if (undo.TrueForAll(one => one.Copy is not null))
        {
            var commands = undo.Select(one => $"orch volume promote {ShellQuoting.Quote(one.Name)} --from {ShellQuoting.Quote(one.Copy!)}");
            lines.Add($"To undo it: {string.Join(" && ", commands.Append(StartCommand))}");
        }

        return lines;
    }

    private bool HasStayedEmpty(GroupRestore restore) =>
        restore.Snapshot.IsEmpty && follower.Restored.TryGetValue(restore.Volume, out var copy) && copy is null;

    private string DescribeVolume(string name) => name switch
    {
        _ when follower.Restored.ContainsKey(name) => "is restored",
        _ when follower.Changing.Contains(name) => "may still be being restored: see \"orch volume ls\"",
        _ => "is unchanged",
    };
}
