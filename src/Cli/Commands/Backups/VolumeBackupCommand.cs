using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch volume backup</c>: asks the nodes of a volume or a stack for backups, and waits for the results.</summary>
internal static class VolumeBackupCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the backup to finish", "-d");
        var init = Flags.Switch("--init", "Recreate a repository that has disappeared, and accept the loss of its snapshots");
        var name = Flags.One("VOLUME|STACK");
        name.Description = "A volume, or a stack for one backup of all its volumes that have a backup setting";
        return new Command("backup", "Back up a volume now, together with the other volumes of its tasks")
            .WithAction(shell, [detach, init, name], async (call, stop) =>
        {
            var (all, failures) = (new List<VolumeOverview>(), new List<string>());
            try
            {
                await RequestAsync(call.Get(name), stack: []);
            }
            catch (EngineException unknown) when (unknown.Status is 403 or 404)
            {
                if (await ListOfStackAsync(call, call.Get(name), stop) is not { } volumes)
                    throw;
                foreach (var volume in volumes.Where(volume => !all.Exists(one => one.Volume.Name == volume)))
                    await RequestOneOfStackAsync(volume, volumes.FindAll(other => !all.Exists(one => one.Volume.Name == other)));
            }

            if (call.Get(detach))
            {
                foreach (var one in all)
                    await shell.Out.WriteLineAsync($"A backup of volume {one.Volume.Name} was requested.");
            }
            else if (!await FollowAsync(call, all, failures, stop))
            {
                return VolumeFollower.Interrupted;
            }

            return failures.Count == 0 ? 0 : throw new CommandException(string.Join('\n', failures));

            async Task RequestAsync(string volume, List<string> stack) =>
                all.AddRange(await RequestGroupAsync(call, volume, stack, call.Get(init), stop));

            // A volume that cannot be backed up must not cost the others their backups.
            async Task RequestOneOfStackAsync(string volume, List<string> stack)
            {
                try
                {
                    await RequestAsync(volume, stack);
                }
                catch (EngineException refused)
                {
                    failures.Add(CommandLine.Message(refused));
                }
            }
        });
    }

    /// <summary>Returns the volume, and the other volumes that are backed up with it.</summary>
    /// <param name="stack">The volumes for one backup of a stack.</param>
    private static async Task<List<VolumeOverview>> RequestGroupAsync(
        Invocation call, string volume, List<string> stack, bool isInit, CancellationToken stop)
    {
        var names = stack.Count > 0 ? string.Join(',', stack) : null;
        var path = EngineClient.Query($"{VolumeQueries.PathOf(volume)}/backup", ("init", isInit ? "1" : null), ("set", names));
        var begun = await call.Client.SendRawAsync(
            HttpMethod.Post, path, body: null, static body => ModelJson.Read<VolumeOverview>(body), stop);
        List<VolumeOverview> group = [begun];
        var (ofTasks, set) = (begun.Group ?? [], begun.Volume.BackupSet);
        foreach (var other in ofTasks.Union(set is null ? [] : stack, StringComparer.Ordinal).Where(other => other != volume))
        {
            if (await call.Client.FindOwnedVolumeAsync(other, stop) is { Volume: { Policy.Backup: not null, BackupRequest: > 0 } } found
                && (found.Volume.BackupSet == set || ofTasks.Contains(other, StringComparer.Ordinal)))
                group.Add(found);
        }

        return group;
    }

    /// <summary>Warns of the stack's data that no backup covers. Null if the caller has no such stack.</summary>
    /// <exception cref="CommandException">None of its volumes has a backup setting.</exception>
    private static async Task<List<string>?> ListOfStackAsync(Invocation call, string stack, CancellationToken stop)
    {
        IReadOnlyList<MountOverview> mounts;
        try
        {
            mounts = await call.Client.GetAsync<IReadOnlyList<MountOverview>>($"/orch/stacks/{EngineClient.Name(stack)}/sources", stop);
        }
        catch (EngineException unknown) when (unknown.Status is 400 or 403 or 404)
        {
            return null;
        }

        var hasBackup = mounts.Where(mount => mount is { Users.Count: > 0, Volume: not null })
            .ToLookup(mount => mount.Owned?.Volume is { IsListed: true, Policy.Backup: not null });
        if (!hasBackup[true].Any())
            throw new CommandException($"no volume of stack {stack} has a backup setting: deploy it with x-orch.volumes.backup");
        await call.WarnAsync(hasBackup[false].Where(mount => mount.IsWritten != false)
            .Select(mount => $"WARNING: {mount.Source} is not backed up: no backup setting covers it"));
        return [.. hasBackup[true].Select(mount => mount.Volume!).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>False: the user has stopped the wait.</summary>
    private static async Task<bool> FollowAsync(Invocation call, List<VolumeOverview> all, List<string> failures, CancellationToken stop)
    {
        foreach (var one in all)
        {
            bool HasEnded(OwnedVolume seen) => seen.Policy.Backup is null || seen.Status.Backup?.Request >= one.Volume.BackupRequest;
            if (await VolumeFollower.UntilAsync(call, one, HasEnded, "backup", stop) is not { } ended)
                return false;
            if (FindFailure(ended.Volume) is { } failure)
                failures.Add(failure);
            else
                await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape(Describe(ended.Volume)));
        }

        return true;
    }

    private static string? FindFailure(OwnedVolume volume) =>
        volume.Policy.Backup is null ? $"the backups of volume {volume.Name} were turned off during the wait"
        : volume.Status.Backup?.Error is { } error ? $"backup of volume {volume.Name}: {error}"
        : null;

    private static string Describe(OwnedVolume volume) => volume.Status.Backup?.Snapshot is { } snapshot
        ? $"Saved snapshot {snapshot} of volume {volume.Name} in {volume.Policy.Backup!.To}."
        : $"Volume {volume.Name} has no files yet, so no snapshot was made.";
}
