using Orchestrator.Manager.Routes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Manager.State.Floating;

/// <summary>Decides which nodes may hold the floating addresses. Those nodes elect the holder themselves, without the managers.</summary>
internal static class FloatingNodes
{
    /// <summary>A node that is drained, or whose proxy fails, may hold only an address for which no better node takes part.</summary>
    internal static IReadOnlyList<string> ListAllowed(ClusterState state, NodeId id)
    {
        if (state.Swarm?.Spec.Floating is not { } config || !state.Nodes.TryGetValue(id, out var node) || !HasLabel(state, node))
            return [];
        return IsPreferred(state, node) ? config.Addresses : [.. config.Addresses.Where(address => !HasPreferred(state, address))];
    }

    /// <summary>Whether <see cref="ListAllowed"/> may differ for a node that has not changed itself.</summary>
    internal static bool HaveInputsChanged(ClusterState before, ClusterState state) =>
        (before.Swarm?.Spec.Floating ?? state.Swarm?.Spec.Floating) is not null
        && (!ReferenceEquals(before.Swarm, state.Swarm) || state.Nodes.ChangesSince(before.Nodes)
            .Any(change => !ListPreferred(before, change.Before).SequenceEqual(ListPreferred(state, change.After))));

    /// <summary>Only the nodes with the proxies' label serve routes.</summary>
    internal static bool HasLabel(ClusterState state, Node node) => ProxyNodes.HasLabel(state.RouteIndex.Config, node);

    private static bool HasPreferred(ClusterState state, string address) =>
        state.Nodes.Values.Any(node => ListPreferred(state, node).Contains(address, StringComparer.Ordinal));

    private static IEnumerable<string> ListPreferred(ClusterState state, Node? node) =>
        node is not null && IsPreferred(state, node) ? NodeFloatingAddress.ListOf(node).Select(own => own.Address) : [];

    private static bool IsPreferred(ClusterState state, Node node) =>
        HasLabel(state, node) && node.Spec.Availability != NodeAvailability.Drain && !PublicAddresses.HasFailingProxy(node);
}
