using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>A volume as a manager's <c>volume ls</c> shows it: one of the manager's own host, or an owned volume on any node.</summary>
internal sealed record VolumeRow(Volume Volume, string Node, VolumeOverview? Owned)
{
    internal static VolumeRow From(VolumeOverview owned) => new(ToVolume(owned.Volume), VolumeText.Node(owned), owned);

    /// <summary>The volume as its node would describe it, as far as the record knows.</summary>
    internal static Volume ToVolume(OwnedVolume owned) => new()
    {
        Name = owned.Name, Labels = (owned.Options ?? new()).Labels, Options = (owned.Options?.DriverConfig ?? new()).Options,
    };

    /// <summary>A volume of this host that only has the name of an owned volume elsewhere keeps a row of its own.</summary>
    internal static IEnumerable<VolumeRow> Merge(IEnumerable<Volume> local, IReadOnlyList<VolumeOverview> owned, InfoReply host)
    {
        var here = owned.Where(v => v.Volume.Primary.Value == host.Swarm.NodeId)
            .ToDictionary(v => v.Volume.Name, StringComparer.Ordinal);
        return local.Select(volume => volume.Driver == "local" && here.TryGetValue(volume.Name, out var overview)
            ? From(overview)
            : new(volume, host.Name, null));
    }

    /// <summary>The first two columns are Docker's.</summary>
    internal static Listing<VolumeRow> Listing(DateTimeOffset now) => new(
        [
            new("Driver", "DRIVER", r => r.Volume.Driver),
            new("Name", "VOLUME NAME", r => r.Volume.Name),
            new("Labels", "LABELS", r => CellFormat.Labels(r.Volume.Labels)),
            new("Node", "NODE", r => r.Owned is { } owned ? owned.NameOf(owned.Volume.Primary) : r.Node) { InTable = r => r.Node },
            Column("Size", "SIZE", owned => VolumeText.Size(owned.Volume)),
            Column("UsedBy", "USED BY", VolumeText.Users),
            Column("Copies", "COPIES", owned => VolumeText.Copies(owned, now)) with { Brief = Humanized.Abbreviate },
            Column("LastBackup", "LAST BACKUP", owned => VolumeText.LastBackup(owned.Volume, now)) with { Brief = Humanized.Abbreviate },
            Column("Progress", "PROGRESS", owned => VolumeText.Progress(owned) ?? ""),
            Column("Problems", "PROBLEMS", owned => string.Join("; ", owned.Problems)),
        ],
        ["Driver", "Name", "Node", "Size", "UsedBy", "Copies", "LastBackup"])
    {
        Terminal = new() { Optional = ["Driver", "UsedBy", "Size", "Copies", "LastBackup"], Sentences = ["Progress"] },
    };

    private static Column<VolumeRow> Column(string field, string header, Func<VolumeOverview, string> text) =>
        new(field, header, row => row.Owned is { } owned ? text(owned) : "");
}
