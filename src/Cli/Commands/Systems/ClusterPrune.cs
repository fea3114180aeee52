using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary><c>orch system prune --cluster</c>: prunes every node, and then the cluster's own networks.</summary>
internal static class ClusterPrune
{
    private static Listing<NodePruneReport> Listing { get; } = new(
        [
            new("Node", "NODE", node => node.Hostname),
            new("Containers", "CONTAINERS", node => Number(node.ContainersDeleted.Count)),
            new("Networks", "NETWORKS", node => Number(node.NetworksDeleted.Count)),
            new("Volumes", "VOLUMES", node => Number(node.VolumesDeleted.Count)),
            new("Images", "IMAGES", node => Number(node.ImagesDeleted.Count(item => item.Deleted is not null))),
            new("Reclaimed", "RECLAIMED", node => Humanized.Size4(node.SpaceReclaimed)),
        ],
        ["Node", "Containers", "Networks", "Volumes", "Images", "Reclaimed"]);

    /// <summary>Returns 1 if a node was not pruned. Such nodes are named on stderr.</summary>
    internal static async Task<int> RunAsync(
        Invocation call, SystemPrune.PruneScope scope, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        var path = EngineClient.Query(
            "/orch/prune", ("all", scope.All ? "1" : null), ("volumes", scope.Volumes ? "1" : null),
            ("filters", EngineClient.Filters(filters)));
        var reports = await call.Client.SendRawAsync(
            HttpMethod.Post, path, null, body => ModelJson.Read<IReadOnlyList<NodePruneReport>>(body), stop);
        var nodes = reports.OrderBy(node => node.Hostname, StringComparer.Ordinal).ToList();
        await (await Pruning.NetworksAsync(call, filters, stop)).WriteAsync(call);
        await call.WriteAsync(Listing, nodes.Where(node => node.Problem is null || HasRemoved(node)), null);
        await Pruning.PrintSpaceAsync(call, nodes.Sum(node => node.SpaceReclaimed));
        foreach (var node in nodes.Where(node => node.Problem is not null))
        {
            await call.Shell.WriteErrorAsync(
                ControlCharacters.Escape($"{node.Hostname} was {(HasRemoved(node) ? "pruned only in part" : "not pruned")}: {node.Problem}"));
        }

        return nodes.TrueForAll(node => node.Problem is null) ? 0 : 1;
    }

    private static bool HasRemoved(NodePruneReport node) =>
        node.ContainersDeleted.Count + node.NetworksDeleted.Count + node.VolumesDeleted.Count + node.ImagesDeleted.Count > 0;

    private static string Number(int count) => count.ToString(CultureInfo.InvariantCulture);
}
