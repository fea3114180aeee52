using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Floating;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Manager.Api;

/// <summary>Lets each of the nodes look for an address on its LAN. Returns one observation for each node, in their order.</summary>
public delegate Task<IReadOnlyList<FloatingProbe>> ProbeFloatingAddress(
    ClusterState state, IReadOnlyList<Node> nodes, string address, CancellationToken stop);

/// <summary>Decides from the nodes' observations whether an address may become a floating one.</summary>
internal static class FloatingAdmissionPlan
{
    internal const string Field = "Floating";

    /// <summary>The addresses that an update adds. None if the leader will refuse the update anyway.</summary>
    internal static IEnumerable<string> ListNew(ClusterState state, FloatingConfig? wanted) =>
        wanted is null || wanted.Check(Field).Any()
            ? []
            : wanted.Addresses.Except(state.Swarm?.Spec.Floating?.Addresses ?? [], StringComparer.Ordinal);

    internal static List<Node> ListCandidates(ClusterState state) =>
        [.. state.Nodes.Values.Where(node => FloatingNodes.HasLabel(state, node))];

    /// <returns>The reason to refuse the address, or else the warnings about the nodes that will not hold it.</returns>
    internal static (string? Refusal, List<string> Warnings) Plan(ClusterState state, string address, IReadOnlyList<FloatingProbe> probes)
    {
        // A node that is off responds to no probe.
        if (state.Nodes.Values.FirstOrDefault(node => node.Status.Addr == address || node.DataPathAddr == address) is { } owner)
            return ($"{address} is the address of node {owner.Description?.Hostname ?? owner.Id.Value}: choose a free one", []);
        if (probes.Select(probe => probe.Conflict).OfType<string>().FirstOrDefault() is { } conflict)
            return (conflict, []);
        var excluded = probes.Where(probe => probe is not { IsOnSubnet: true, Failure: null })
            .GroupBy(probe => probe.Failure ?? "it is not on the address's subnet", probe => probe.Hostname, StringComparer.Ordinal)
            .Select(group => $"{string.Join(", ", group.Order(StringComparer.Ordinal))}: {group.Key}")
            .Order(StringComparer.Ordinal).ToList();
        if (probes.Any(probe => probe is { IsOnSubnet: true, Failure: null }))
            return (null, excluded.ConvertAll(reason => $"WARNING: {address} cannot move to {reason}"));
        if (probes.Count == 0)
            return ($"no node can hold {address}, because none has the label {state.RouteIndex.Config.NodeLabel} of the proxies", []);
        return probes.All(probe => probe.Failure is null)
            ? ($"{address} is on no node's subnet: choose a free address of the nodes' LAN", [])
            : ($"no node can hold {address}. {string.Join(". ", excluded)}", []);
    }
}
