using System.CommandLine;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch volume verify</c>: asks the volume's node for a test restore, and waits for its result.</summary>
internal static class VolumeVerifyCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the test to finish", "-d");
        var name = Flags.One("VOLUME");
        return new Command(
            "verify", "Test the latest backup of a volume: restore it into a temporary folder, compare it, and check the repository")
            .WithAction(shell, [detach, name], async (call, stop) =>
        {
            var begun = await call.Client.SendRawAsync(HttpMethod.Post, $"{VolumeQueries.PathOf(call.Get(name))}/verify", body: null,
                static body => ModelJson.Read<VolumeOverview>(body), stop);
            var (volume, request) = (begun.Volume.Name, begun.Volume.VerifyRequest);
            if (call.Get(detach))
            {
                await shell.Out.WriteLineAsync($"A test restore of volume {volume} was requested.");
                return 0;
            }

            if (await VolumeFollower.UntilAsync(
                call, begun, seen => seen.Policy.Backup is null || seen.Status.Verification?.Request >= request, "test", stop)
                    is not { } ended)
                return VolumeFollower.Interrupted;
            await shell.Out.WriteLineAsync(ControlCharacters.Escape((ended.Volume.Policy.Backup, ended.Volume.Status.Verification) switch
            {
                (null, _) => throw new CommandException($"the backups of volume {volume} were turned off during the wait"),
                (_, { Error: { } error }) => throw new CommandException($"test restore of volume {volume}: {error}"),
                var (policy, test) => $"Snapshot {test!.Snapshot} of volume {volume} was restored and compared, and {policy.To} is intact.",
            }));
            return 0;
        });
    }
}
