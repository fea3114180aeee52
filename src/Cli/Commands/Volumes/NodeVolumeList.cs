using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The volumes and copies on the disks of all nodes, each with its role in the cluster's records.</summary>
internal sealed class NodeVolumeList(IReadOnlyList<NodeStorage> nodes, IReadOnlyList<VolumeOverview> owned)
{
    private readonly Dictionary<string, VolumeOverview> records = owned.ToDictionary(v => v.Volume.Name, StringComparer.Ordinal);

    /// <summary>The records stand in for a node that does not respond.</summary>
    internal IEnumerable<VolumeRow> Rows =>
        nodes.SelectMany(node => (node.Usage?.Volumes ?? []).Select(volume => ToRow(node.NodeId, node.Hostname, volume)))
            .Concat(owned.SelectMany(Recorded)).DistinctBy(row => (row.NodeId, row.Volume.Name)).Where(row => IsListed(row.Volume));

    internal IEnumerable<string> Warnings => nodes.Where(node => node.Usage is null).OrderBy(node => node.Hostname, StringComparer.Ordinal)
        .Select(node => $"WARNING: {node.Hostname} may have more volumes: {node.Problem}");

    /// <param name="volume">Empty: all.</param>
    internal static string PathOf(string volume) => $"/orch/storage?volume={Uri.EscapeDataString(volume)}";

    /// <summary>Without sizes. Empty if the daemon is not a manager, or the user is a deployer.</summary>
    internal static async Task<IReadOnlyList<NodeStorage>> AskAsync(EngineClient client, string volume, CancellationToken stop)
    {
        try
        {
            // A deployer's attempt would stand in the audit log as a refusal.
            var mayBeUser = client.Address is { Tcp: not null } or { Token: not null };
            var isDeployer = mayBeUser && (await client.GetAsync<UserSpec>("/orch/whoami", stop)).Role == UserRole.Deployer;
            return isDeployer ? [] : await client.GetAsync<IReadOnlyList<NodeStorage>>($"{PathOf(volume)}&size=0", stop);
        }
        catch (EngineException e) when (VolumeQueries.IsUnknown(e))
        {
            return [];
        }
    }

    /// <summary>A copy may lack the labels of its original.</summary>
    private bool IsListed(Volume volume) => DataVolumes.IsListed(volume.Labels)
        && records.GetValueOrDefault(VolumeCopyNames.FindOriginal(volume) ?? "") is null or { Volume.IsListed: true };

    internal VolumeRow ToRow(NodeId node, string hostname, Volume volume)
    {
        var original = VolumeCopyNames.FindOriginal(volume);
        var overview = volume.Driver == "local" ? records.GetValueOrDefault(original ?? volume.Name) : null;
        return original is null && overview?.Volume.Primary == node
            ? VolumeRow.From(overview) with { Volume = volume }
            : new(volume, node, hostname, FindRole(node, volume.Name, overview?.Volume) ?? (original is null ? "" : "orphaned"));
    }

    private static string? FindRole(NodeId node, string name, OwnedVolume? record) => VolumeCopyNames.ParseInternal(name)?.Kind switch
    {
        _ when record is null => null,
        VolumeCopyNames.Received => record.Standbys.Contains(node) ? "standby" : record.Move?.Target == node ? "move-target" : null,
        var kind when VolumeCopyNames.IsForBackups(kind) && record.Policy.Backup is null => null,
        VolumeCopyNames.Restoring when record.Restore?.Node == node => VolumeCopyNames.Restoring,
        { } kind => record.Primary == node ? kind : null,
        null => record.FormerCopies.FirstOrDefault(copy => copy.Node == node && copy.KeptAs == name) is not { } kept ? null
            : kept.Kind == FormerCopyKind.Source ? "move-source" : "diverged",
    };

    private IEnumerable<VolumeRow> Recorded(VolumeOverview overview)
    {
        var record = overview.Volume;
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [VolumeCopyNames.KeptLabel] = record.Name };
        var received = new Volume { Name = VolumeCopyNames.Internal(record.Name, VolumeCopyNames.Received) };
        return
        [
            VolumeRow.From(overview),
            .. from standby in record.Status.Standbys
               where standby.Epoch > 0
               select ToRow(standby.Node, overview.NameOf(standby.Node), received),
            .. from copy in record.FormerCopies
               where copy.KeptAs is not null && !nodes.Any(node => node.NodeId == copy.Node && node.Usage is not null)
               select ToRow(copy.Node, overview.NameOf(copy.Node), new() { Name = copy.KeptAs!, Labels = labels }),
        ];
    }
}
