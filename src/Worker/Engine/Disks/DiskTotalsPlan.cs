using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>Sums an inventory up to the rows of <c>system df</c>.</summary>
internal static class DiskTotalsPlan
{
    private const string Images = "Images", Containers = "Containers", Volumes = "Local Volumes", BuildCache = "Build Cache";

    private static readonly string[] DockerTypes = [Images, Containers, Volumes, BuildCache];

    /// <summary>The order for measuring. Files that a prune would leave to another item then do not count as reclaimable.</summary>
    internal static List<DiskItem> Order(IEnumerable<DiskItem> items) =>
        [.. items.OrderBy(item => item.IsPrunable).ThenBy(item => (int)item.Kind)];

    /// <summary>Docker's four rows come first. The others appear if they have content.</summary>
    internal static List<DiskTotal> Sum(IReadOnlyList<DiskItem> measured, DiskAmount bytes)
    {
        var byType = measured.OrderBy(item => (int)item.Kind).ToLookup(item => TypeOf(item.Kind), StringComparer.Ordinal);
        var rows = DockerTypes.Union(byType.Select(type => type.Key), StringComparer.Ordinal)
            .Select(type => new DiskTotal(type, byType[type].Sum(item => item.Count), byType[type].Count(item => item.IsActive))
            {
                Size = byType[type].Sum(item => item.Usage.Bytes),
                Reclaimable = byType[type].Where(item => item.IsPrunable).Sum(item => item.Usage.Bytes),
            })
            .Where(row => row.Count > 0 || DockerTypes.Contains(row.Type, StringComparer.Ordinal));
        var rest = bytes.Total - bytes.Free - measured.Where(item => !item.IsOnOtherDisk).Sum(item => item.Usage.Bytes);
        return [.. rows, new("Outside Data Root", 0, 0) { Size = Math.Max(0, rest) }];
    }

    private static string TypeOf(DiskItemKind kind) => kind switch
    {
        DiskItemKind.Image => Images,
        DiskItemKind.Container => Containers,
        DiskItemKind.Volume or DiskItemKind.FormerCopy or DiskItemKind.StandbyCopy => Volumes,
        DiskItemKind.BuildCache => BuildCache,
        DiskItemKind.BackupBase => "Backup Bases",
        DiskItemKind.ContainerLog => "Container Logs",
        DiskItemKind.TaskLogs => "Task Logs",
        DiskItemKind.StackFiles => "Stack Files",
        DiskItemKind.Registry => "Registry",
        DiskItemKind.Foreign => "Other Files",
        DiskItemKind.Records => "Records",
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
