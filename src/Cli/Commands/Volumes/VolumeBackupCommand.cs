using System.CommandLine;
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
        var name = Flags.One("VOLUME");
        return new Command("backup", "Back up a volume now, into the repository of its settings")
            .WithAction(shell, [detach, name], async (call, stop) =>
        {
            var begun = await call.Client.SendRawAsync(HttpMethod.Post, $"{VolumeQueries.PathOf(call.Get(name))}/backup", body: null,
                static body => ModelJson.Read<VolumeOverview>(body), stop);
            if (call.Get(detach))
            {
                await shell.Out.WriteLineAsync($"A backup of volume {begun.Volume.Name} was requested.");
                return 0;
            }

            var request = begun.Volume.BackupRequest;
            if (await VolumeFollower.UntilAsync(
                call, begun, seen => seen.Policy.Backup is null || seen.Status.Backup?.Request >= request, "backup", stop) is not { } ended)
                return VolumeFollower.Interrupted;
            await shell.Out.WriteLineAsync(ControlCharacters.Escape(Describe(ended.Volume)));
            return 0;
        });
    }

    /// <exception cref="CommandException">The backup has failed.</exception>
    private static string Describe(OwnedVolume volume) => (volume.Policy.Backup, volume.Status.Backup) switch
    {
        (null, _) => throw new CommandException($"the backups of volume {volume.Name} were turned off during the wait"),
        (_, { Error: { } error }) => throw new CommandException($"backup of volume {volume.Name}: {error}"),
        ({ } policy, { Snapshot: { } snapshot }) => $"Saved snapshot {snapshot} of volume {volume.Name} in {policy.To}.",
        _ => $"Volume {volume.Name} has no files yet, so no snapshot was made.",
    };
}
