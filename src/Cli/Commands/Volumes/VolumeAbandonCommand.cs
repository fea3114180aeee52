using System.CommandLine;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume abandon</c>: lets the tasks of a volume start without its data.</summary>
internal static class VolumeAbandonCommand
{
    internal static Command Create(Shell shell)
    {
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        var name = Flags.One("VOLUME");
        return new Command("abandon", "Give up the data of a volume whose node is lost, so that its tasks start with an empty volume")
            .WithAction(shell, [force, name], async (call, stop) =>
        {
            var path = VolumeQueries.PathOf(call.Get(name));
            var before = await call.Client.GetAsync<VolumeOverview>(path, stop);
            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, Describe(before, call.Now), stop))
                throw new CommandException($"volume {before.Volume.Name} was not abandoned");
            var after = await call.Client.SendRawAsync(
                HttpMethod.Post, $"{path}/abandon", body: null, json => ModelJson.Read<VolumeOverview>(json), stop);
            var (volume, node) = (before.Volume.Name, before.NameOf(before.Volume.Primary));
            if (after.Volume.Reset is null && after.Volume.Epoch == before.Volume.Epoch)
                await shell.Out.WriteLineAsync(
                    $"Volume {volume} continues with its data on {node}. The data that was left behind is not deleted.");
            else
                await shell.Out.WriteLineAsync($"Abandoned the data of {before.Volume.Title} on {node}.");
            return 0;
        });
    }

    internal static string Describe(VolumeOverview overview, DateTimeOffset now)
    {
        var (volume, node) = (overview.Volume, overview.NameOf(overview.Volume.Primary));
        if (volume.NodePath is { } path)
            return ControlCharacters.Escape($"WARNING! The users of {path} may start WITHOUT its files on {node}. No file is deleted.");
        var size = VolumeText.Size(volume) is { Length: > 0 } known ? $" ({known})" : "";
        List<string> lines = [$"WARNING! This discards all data of volume {volume.Name} on {node}{size}."];
        if (volume.FormerCopies.Where(copy => copy.KeptAs == volume.Name).Select(copy => overview.NameOf(copy.Node)).ToList()
            is [_, ..] left)
        {
            lines = [$"WARNING! This discards the data of volume {volume.Name} that its task left behind on {string.Join(", ", left)}.",
                $"If its tasks cannot run on {node}, it discards all data there{size} instead, and then:"];
        }

        if (volume.IsUsed)
            lines.Add($"{VolumeText.Users(overview)} will start on an EMPTY volume.");
        lines.Add($"If {node} comes back, it keeps that data as a volume with another name.");
        if (volume.FormerCopies.LastOrDefault(copy => copy.KeptAs is { } kept && kept != volume.Name) is { } older)
        {
            var from = ShellQuoting.Quote($"{overview.NameOf(older.Node)}:{older.KeptAs}");
            lines.Add($"To continue from an older copy instead: orch volume promote {ShellQuoting.Quote(volume.Name)} --from {from}");
        }

        if (volume.Policy.Backup is not null && volume.Status.Backup?.SnapshotTime is { } instant)
        {
            var name = ShellQuoting.Quote(volume.Name);
            lines.Add($"The last backup was made {VolumeText.Ago(instant, now)}. " + (volume.Policy.Backup.Dump is null
                ? $"To restore it instead: orch volume restore {name}"
                : $"Load it afterwards: orch volume cat {name} {volume.Status.Backup.Snapshot} | orch exec -i TASK COMMAND"));
        }

        return string.Join('\n', lines.Select(ControlCharacters.Escape));
    }
}
