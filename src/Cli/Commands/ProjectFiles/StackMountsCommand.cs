using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary><c>orch stack mounts</c></summary>
internal static class StackMountsCommand
{
    private const string Unknown = "unknown";

    internal static Command Create(Shell shell)
    {
        var (format, quiet, name) = (Flags.Format(), Flags.Quiet("Only display the sources"), Flags.One("STACK"));
        return new Command("mounts", "List the files, folders and volumes that a stack mounts, and which of them have data")
            .WithAction(shell, [format, quiet, name], async (call, stop) =>
        {
            var sources = await ReadAsync(call.Client, call.Get(name), stop);
            var chosen = call.FormatOf(null, format, quiet, brief: "{{.Source}}");
            await call.WriteAsync(Listing(call.Now), sources, chosen);
            if (chosen is not (null or "table"))
                return 0;
            await call.WarnAsync(sources.SelectMany(source => new HeldBackText(source.Source).List(source.HeldBack ?? [])));
            await call.WarnAsync(VolumeText.Warnings(sources.DistinctBy(s => s.Volume).Select(s => s.Owned).OfType<VolumeOverview>()));
            return 0;
        });
    }

    private static async Task<IReadOnlyList<MountOverview>> ReadAsync(EngineClient client, string stack, CancellationToken stop)
    {
        return await client.GetAsync<IReadOnlyList<MountOverview>>($"/orch/stacks/{EngineClient.Name(stack)}/sources", stop);
    }

    private static Listing<MountOverview> Listing(DateTimeOffset now) => new(
        [
            new("Source", "SOURCE", s => s.Source),
            new("Kind", "KIND", s => s.Kind),
            new("Volume", "VOLUME", s => s.Volume ?? ""),
            Column("Node", "NODE", owned => owned.NameOf(owned.Volume.Primary))
                with { InTable = s => s.Owned is { } owned ? VolumeText.Node(owned) : "" },
            new("Size", "SIZE", s => s.SizeBytes is { } bytes ? Humanized.Size(bytes) : Unknown),
            new("Written", "WRITTEN", s => s.IsWritten switch { true => "yes", false => "no", null => Unknown }),
            Column("Copies", "COPIES", owned => VolumeText.Copies(owned, now)) with { Brief = Humanized.Abbreviate },
            Column("LastBackup", "LAST BACKUP", owned => VolumeText.LastBackup(owned.Volume, now)) with { Brief = Humanized.Abbreviate },
            new("UsedBy", "USED BY", s => string.Join(',', s.Users.Select(Describe))),
        ],
        ["Source", "Kind", "Volume", "Node", "Size", "Written", "Copies", "LastBackup", "UsedBy"])
    {
        Terminal = new() { Optional = ["UsedBy", "Size", "Copies", "LastBackup"] },
    };

    private static Column<MountOverview> Column(string field, string header, Func<VolumeOverview, string> text) =>
        new(field, header, source => source.Owned is { } owned ? text(owned) : "");

    private static string Describe(MountUser user) => $"{user.Service}:{user.Target}{(user.ReadOnly ? ":ro" : "")}".TrimEnd(':');
}
