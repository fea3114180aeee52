using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Standbys.State;

/// <summary>The zones of a volume's copies: the values of the node attribute in its setting <c>spread</c>.</summary>
internal static class CopySpread
{
    internal static string? FindAttribute(OwnedVolume volume) =>
        volume.Options?.Labels.GetValueOrDefault(VolumeLabels.Spread) is { } name ? NodeAttributes.Find(name) : null;

    /// <summary>A node without the label may be in any zone. As in constraints, letter case does not matter.</summary>
    internal static bool AddsZone(ClusterState state, string attribute, NodeId node, IEnumerable<NodeId> others) =>
        FindZone(state, attribute, node) is { } zone
        && !others.Any(other => zone.Equals(FindZone(state, attribute, other), StringComparison.OrdinalIgnoreCase));

    /// <summary>Only complete copies count, so the problem lasts until a better standby has the data.</summary>
    internal static ClusterProblem? FindProblem(ClusterState state, OwnedVolume volume)
    {
        if (FindAttribute(volume) is not { } attribute || !volume.IsUsed || volume.IsChanging)
            return null;
        var nodes = volume.Standbys.Where(node => volume.CopyOn(node) is not null).Prepend(volume.Primary).ToList();
        var zones = nodes.Where((node, i) => AddsZone(state, attribute, node, nodes.Take(i))).Count();
        if (nodes.Count == 1 || zones >= Math.Min(nodes.Count, volume.Policy.Copies + 1))
            return null;
        var locations = nodes.Select(node => $"{VolumeReasons.Hostname(state, node)} ({FindZone(state, attribute, node) ?? "no value"})");
        return ProblemTypes.StandbyNotSpread.On(
            VolumeReasons.Subject(volume), ("attribute", attribute), ("nodes", string.Join(", ", locations)));
    }

    private static string? FindZone(ClusterState state, string attribute, NodeId id) =>
        state.Nodes.TryGetValue(id, out var node) && NodeAttributes.GetValue(node, attribute) is { Length: > 0 } zone ? zone : null;
}
