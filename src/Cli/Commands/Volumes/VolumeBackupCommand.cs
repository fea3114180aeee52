using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume backup</c>: asks the volume's node for a backup, and waits for its result.</summary>
internal static class VolumeBackupCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the backup to end", "-d");
        var init = Flags.Switch("--init", "Go on without the snapshots of a repository that has vanished, and create it again");
        var name = Flags.One("VOLUME");
        return new Command("backup", "Back up a volume now, with the other volumes of its tasks. The snapshots do not expire")
            .WithAction(shell, [detach, init, name], async (call, stop) =>
        {
            var path = EngineClient.Query($"{VolumeQueries.PathOf(call.Get(name))}/backup", ("init", call.Get(init) ? "1" : null));
            var begun = await call.Client.SendRawAsync(
                HttpMethod.Post, path, body: null, static body => ModelJson.Read<VolumeOverview>(body), stop);
            if (call.Get(detach))
            {
                await shell.Out.WriteLineAsync($"A backup of volume {begun.Volume.Name} was requested.");
                return 0;
            }

            List<VolumeOverview> all = [begun];
            foreach (var other in begun.Group ?? [])
            {
                if (await call.Client.FindOwnedVolumeAsync(other, stop)
                    is { Volume: { Policy.Backup: not null, BackupRequest: > 0 } } found)
                    all.Add(found);
            }

            var failures = new List<string>();
            foreach (var one in all)
            {
                bool HasEnded(OwnedVolume seen) => seen.Policy.Backup is null || seen.Status.Backup?.Request >= one.Volume.BackupRequest;
                if (await VolumeFollower.UntilAsync(call, one, HasEnded, "backup", stop) is not { } ended)
                    return VolumeFollower.Interrupted;
                if (FindFailure(ended.Volume) is { } failure)
                    failures.Add(failure);
                else
                    await shell.Out.WriteLineAsync(ControlCharacters.Escape(Describe(ended.Volume)));
            }

            return failures.Count == 0 ? 0 : throw new CommandException(string.Join('\n', failures));
        });
    }

    private static string? FindFailure(OwnedVolume volume) =>
        volume.Policy.Backup is null ? $"the backups of volume {volume.Name} were turned off during the wait"
        : volume.Status.Backup?.Error is { } error ? $"backup of volume {volume.Name}: {error}"
        : null;

    private static string Describe(OwnedVolume volume) => volume.Status.Backup?.Snapshot is { } snapshot
        ? $"Saved snapshot {snapshot} of volume {volume.Name} in {volume.Policy.Backup!.To}."
        : $"Volume {volume.Name} has no files yet, so no snapshot was made.";
}
