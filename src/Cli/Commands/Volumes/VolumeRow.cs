using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>A volume or a copy on one node, as a manager's <c>volume ls</c> shows it.</summary>
/// <param name="Role">Empty for a volume that has nothing to do with an owned one.</param>
/// <param name="Owned">Only for the primary.</param>
internal sealed record VolumeRow(Volume Volume, NodeId NodeId, string Node, string Role, VolumeOverview? Owned = null)
{
    internal static VolumeRow From(VolumeOverview owned) =>
        new(ToVolume(owned.Volume), owned.Volume.Primary, owned.NameOf(owned.Volume.Primary), "primary", owned);

    /// <summary>The volume as its node would describe it, as far as the record knows.</summary>
    private static Volume ToVolume(OwnedVolume owned) => new()
    {
        Name = owned.Name, Labels = (owned.Options ?? new()).Labels, Options = (owned.Options?.DriverConfig ?? new()).Options,
    };

    /// <summary>The first two columns are Docker's.</summary>
    internal static Listing<VolumeRow> Listing(DateTimeOffset now) => new(
        [
            new("Driver", "DRIVER", r => r.Volume.Driver),
            new("Name", "VOLUME NAME", r => r.Volume.Name),
            new("Labels", "LABELS", r => CellFormat.Labels(r.Volume.Labels)),
            new("Node", "NODE", r => r.Node) { InTable = r => r.Owned is { } owned ? VolumeText.Node(owned) : r.Node },
            new("Role", "ROLE", r => r.Role),
            new("Size", "SIZE", r => r.Volume.UsageData is { Size: >= 0 } measured ? Humanized.Size(measured.Size)
                : r.Owned is { } owned ? VolumeText.Size(owned.Volume) : ""),
            Column("UsedBy", "USED BY", VolumeText.Users),
            Column("Copies", "COPIES", owned => VolumeText.Copies(owned, now)) with { Brief = Humanized.Abbreviate },
            Column("LastBackup", "LAST BACKUP", owned => VolumeText.LastBackup(owned.Volume, now)) with { Brief = Humanized.Abbreviate },
            Column("Verified", "VERIFIED", owned => VolumeText.Verified(owned.Volume, now)) with { Brief = Humanized.Abbreviate },
            Column("Progress", "PROGRESS", owned => VolumeText.Progress(owned) ?? VolumeText.Waiting(owned.Volume) ?? ""),
            Column("Problems", "PROBLEMS", owned => string.Join("; ", owned.Problems)),
        ],
        ["Driver", "Name", "Node", "Size", "UsedBy", "Copies", "LastBackup"])
    {
        Terminal = new() { Optional = ["Driver", "UsedBy", "Size", "Copies", "Verified", "LastBackup"], Sentences = ["Progress"] },
    };

    private static Column<VolumeRow> Column(string field, string header, Func<VolumeOverview, string> text) =>
        new(field, header, row => row.Owned is { } owned ? text(owned) : "");
}
