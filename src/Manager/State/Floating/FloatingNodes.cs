using System.Runtime.CompilerServices;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Floating;

/// <summary>Decides which nodes may hold the floating addresses. Those nodes elect the holder themselves, without the managers.</summary>
internal static class FloatingNodes
{
    /// <summary>Longer than a handover and its report. After it, a holder that no member knows of is no member.</summary>
    private static readonly TimeSpan ClaimDelay = TimeSpan.FromSeconds(15);

    /// <summary>Each session asks, so the pass over all nodes is made once for a state.</summary>
    private static readonly ConditionalWeakTable<ClusterState, Census> Censuses = [];

    /// <summary>A node that is drained, or that cannot serve, may hold only an address for which no better node takes part.</summary>
    internal static FloatingAssignment Assign(ClusterState state, NodeId id)
    {
        if (state.Swarm?.Spec.Floating is not { } config || !state.Nodes.TryGetValue(id, out var node) || !HasLabel(state, node))
            return new();

        // A drill may be on its original's LAN. A worker that has outlived the managers goes on.
        var isSurvivor = node.ManagerStatus is null && node.CreatedAt < state.Swarm.RestoredAt;
        if (state.IsPaused && !isSurvivor)
            return new();
        var census = Censuses.GetValue(state, Count);
        var allowed = config.Addresses.Where(address => IsPreferred(state, node) || !census.Preferred.Contains(address)).ToList();

        var unheld = state.IsPaused ? [] : allowed.FindAll(address => !census.Held.Contains(address));
        return new() { Addresses = allowed, UsesVersion2 = census.UsesV2, Claims = [.. unheld.Select(Claim)] };

        // A node's proxy outlives its daemon, and serves well until the node's tasks are replaced.
        FloatingClaim Claim(string address) =>
            new(address, ClaimDelay + (census.HeldByDown.Contains(address) ? NodeLoss.Timeout(state) : TimeSpan.Zero));
    }

    /// <summary>Whether <see cref="Assign"/> may differ for a node that has not changed itself.</summary>
    internal static bool HaveInputsChanged(ClusterState before, ClusterState state) =>
        (before.Swarm?.Spec.Floating ?? state.Swarm?.Spec.Floating) is not null
        && (!ReferenceEquals(before.Swarm, state.Swarm)
            || state.Nodes.ChangesSince(before.Nodes).Any(change => InputsOf(before, change.Before) != InputsOf(state, change.After)));

    /// <summary>Only the nodes with the proxies' label serve routes.</summary>
    internal static bool HasLabel(ClusterState state, Node node) => ProxyNodes.HasLabel(state.RouteIndex.Config, node);

    private static (bool, NodeState, bool?, bool, string)? InputsOf(ClusterState state, Node? node) =>
        node is null ? null : (
            IsPreferred(state, node), node.Status.State, node.Description?.NeedsVrrp2, KnowsVersion2([node]),
            string.Join(' ', node.Description?.FloatingAddresses ?? []));

    private static Census Count(ClusterState state)
    {
        var nodes = state.Nodes.Values.ToList();
        var labelled = nodes.FindAll(node => HasLabel(state, node));
        var reports = (from node in nodes
                       from own in node.Description?.FloatingAddresses.OfType<NodeFloatingAddress>() ?? []
                       select (node, own)).ToLookup(report => report.node.Status.State == NodeState.Down);
        return new(
            Preferred: [.. reports[false].Where(report => IsReadyAndPreferred(report.node)).Select(report => report.own.Address)],
            Held: [.. reports[false].Where(report => report.own.IsHeld).Select(report => report.own.Address)],
            HeldByDown: [.. reports[true].Where(report => report.own.IsHeld).Select(report => report.own.Address)],
            UsesV2: labelled.Exists(node => node.Description?.NeedsVrrp2 == true) && KnowsVersion2(nodes));

        bool IsReadyAndPreferred(Node node) => node.Status.State == NodeState.Ready && IsPreferred(state, node);
    }

    private static bool KnowsVersion2(IEnumerable<Node> nodes) => !ClusterCapabilities.Vrrp2.Check(nodes).Any();

    private static bool IsPreferred(ClusterState state, Node node) =>
        HasLabel(state, node) && node.Spec.Availability != NodeAvailability.Drain && !CannotServe(state, node);

    private static bool CannotServe(ClusterState state, Node node) =>
        node.Status.DataRootFailedAt is not null || PublicAddresses.HasFailingProxy(node) || IsCutOff(state, node);

    /// <summary>Both ends report a broken tunnel, so one of them does not show which node is at fault.</summary>
    private static bool IsCutOff(ClusterState state, Node node)
    {
        var broken = node.Status.Conditions.Where(one => one.Type == ConditionTypes.TunnelDown).Select(one => one.Subject).ToList();
        var areAllDown = broken.Contains("");
        var missesSeveralPeers = broken.Count > 1 && state.Nodes.Values.Count(IsUpAndUnreached) > 1;
        return areAllDown || missesSeveralPeers;

        bool IsUpAndUnreached(Node peer) =>
            peer.Status.State == NodeState.Ready && broken.Contains(peer.DataPathAddr ?? peer.Status.Addr ?? "");
    }

    /// <param name="Preferred">The addresses for which a preferred node takes part.</param>
    private sealed record Census(HashSet<string> Preferred, HashSet<string> Held, HashSet<string> HeldByDown, bool UsesV2);
}
