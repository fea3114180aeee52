using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The commands and columns of <c>orch volume</c> that only cluster volumes have.</summary>
internal static class ClusterVolumeCommands
{
    /// <summary>The table of <c>volume ls --cluster</c>.</summary>
    internal const string TableFormat = "table {{.Name}}\t{{.Group}}\t{{.Driver}}\t{{.Availability}}\t{{.Status}}";

    private const string NotApplicable = "N/A";

    internal static string Group(Volume volume) => volume.ClusterVolume?.Spec.Group ?? NotApplicable;

    internal static string Availability(Volume volume) => volume.ClusterVolume?.Spec.Availability?.ToWireName() ?? NotApplicable;

    /// <summary>In docker's words, followed by the volume's problem.</summary>
    internal static string Status(Volume volume) => volume.ClusterVolume switch
    {
        null => NotApplicable,
        { PendingDelete: true } => "pending removal",
        { Info: null } => "pending creation",
        { PublishStatus.Count: 0 } => "created",
        { PublishStatus.Count: 1 } => "in use (1 node)",
        { PublishStatus.Count: var nodes } => FormattableString.Invariant($"in use ({nodes} nodes)"),
    } + (volume.ClusterVolume?.Error is { } error ? $": {error}" : "");

    internal static Command Update(Shell shell)
    {
        var (availability, name) = (ClusterVolumeFlags.Availability(), Flags.One("VOLUME"));
        return new Command("update", "Update a volume (cluster volumes only)").WithAction(shell, [availability, name], async (call, stop) =>
        {
            var spec = new ClusterVolumeSpec { Availability = ClusterVolumeFlags.ReadAvailability(call, availability) };
            var wanted = new VolumeUpdateRequest { Spec = spec };
            var volume = (await call.Client.GetAsync<Volume>($"/volumes/{EngineClient.Name(call.Get(name))}", stop)).ClusterVolume
                ?? throw new CommandException($"only cluster volumes can be changed, and {call.Get(name)} is a volume of this host");
            var version = FormattableString.Invariant($"{volume.Version.Index}");
            await call.Client.SendAsync(HttpMethod.Put, EngineClient.Query($"/volumes/{volume.Id}", ("version", version)), wanted, stop);
            return 0;
        });
    }

    internal static Command Release(Shell shell)
    {
        var names = Flags.Several("VOLUME");
        return new Command("release", "Release cluster volumes from nodes that are down and powered off")
            .WithAction(shell, [names], (call, stop) => call.EachAsync(call.Get(names), async name =>
            {
                await call.Client.SendAsync(HttpMethod.Post, $"/orch/cluster-volumes/{EngineClient.Name(name)}/release", stop);
                await call.Shell.Out.WriteLineAsync(name);
            }));
    }
}
