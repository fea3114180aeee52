using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The few nodes that readers look for among many.</summary>
/// <param name="Managers">See <see cref="ClusterCapability.CountsAsManager"/>.</param>
/// <param name="Outdated">The nodes of an older release than this one. Only these can keep a capability from being available.</param>
/// <param name="Drained">The nodes whose availability is drain.</param>
internal sealed record NodeIndex(BTreeMap<NodeId, Node> Managers, BTreeMap<NodeId, Node> Outdated, BTreeMap<NodeId, Node> Drained)
{
    private static readonly Version ThisRelease = Version.Parse(Release.Version);

    internal static NodeIndex Empty { get; } =
        new(BTreeMap<NodeId, Node>.Empty, BTreeMap<NodeId, Node>.Empty, BTreeMap<NodeId, Node>.Empty);

    internal BTreeMap<NodeId, Node> Down { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The nodes that have a condition.</summary>
    internal BTreeMap<NodeId, Node> WithConditions { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The nodes of which a deploy may have to warn: those with a condition, and those that restrict published ports.</summary>
    internal BTreeMap<NodeId, Node> Notable { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The nodes that report volumes without an owner.</summary>
    internal BTreeMap<NodeId, Node> WithPlainVolumes { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The nodes that report volumes with driver options.</summary>
    internal BTreeMap<NodeId, Node> WithDeviceVolumes { get; private init; } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>The number of nodes in each state, by the number of the <see cref="NodeState"/>.</summary>
    internal BTreeMap<int, int> ByState { get; private init; } = BTreeMap<int, int>.Empty;

    /// <summary>The number of nodes of each <see cref="PulledImages.ArchitectureOf"/>.</summary>
    internal BTreeMap<string, int> Architectures { get; private init; } = BTreeMap<string, int>.Empty;

    /// <summary>The number of nodes that have each node number.</summary>
    internal BTreeMap<InetAddress, int> Numbers { get; private init; } = BTreeMap<InetAddress, int>.Empty;

    /// <summary>The number of nodes that report each <see cref="NodeDescription.TunnelMtu"/>.</summary>
    private BTreeMap<int, int> TunnelMtus { get; init; } = BTreeMap<int, int>.Empty;

    /// <summary>
    /// The MTU of the narrowest path between the nodes; null if no node reports one. Nodes that are down count too, so that a reboot
    /// changes no network.
    /// </summary>
    internal int? NarrowestMtu => TunnelMtus.TryGetCeiling(NetworkMtu.MinOfPath, out var narrowest) ? narrowest.Key : null;

    /// <summary>The hosts' own addresses, each as a subnet, and the ranges that the hosts use themselves.</summary>
    internal SubnetSet UsedRanges { get; private init; } = SubnetSet.Empty;

    /// <summary>The ranges around the hosts' addresses that have the usual size of a cloud's network.</summary>
    internal SubnetSet Neighbourhoods { get; private init; } = SubnetSet.Empty;

    internal NodeIndex With(EntryChange<NodeId, Node> change)
    {
        var (id, before, node) = change;
        var byState = before is null ? ByState : ByState.AddCount((int)before.Status.State, -1, null);
        var architectures = before is null ? Architectures : Architectures.AddCount(PulledImages.ArchitectureOf(before), -1, null);
        var hasSameRanges = ReferenceEquals(before?.Description?.UsedRanges, node?.Description?.UsedRanges)
            && before?.Status.Addr == node?.Status.Addr && before?.DataPathAddr == node?.DataPathAddr
            && before?.BoundAddr == node?.BoundAddr;
        return new(
            Managers.SetOrRemove(id, node is not null && ClusterCapability.CountsAsManager(node) ? node : null),
            Outdated.SetOrRemove(id, node is not null && ClusterCapability.GetRelease(node) < ThisRelease ? node : null),
            Drained.SetOrRemove(id, node?.Spec.Availability == NodeAvailability.Drain ? node : null))
        {
            Down = Down.SetOrRemove(id, node?.Status.State == NodeState.Down ? node : null),
            WithConditions = WithConditions.SetOrRemove(id, node?.Status.Conditions.Count > 0 ? node : null),
            Notable = Notable.SetOrRemove(
                id, node?.Status.Conditions.Count > 0 || node?.Description?.RestrictsPorts() == true ? node : null),
            WithPlainVolumes = WithPlainVolumes.SetOrRemove(id, node?.Description?.Volumes?.Plain.Count > 0 ? node : null),
            WithDeviceVolumes = WithDeviceVolumes.SetOrRemove(id, node?.Description?.Volumes?.Devices.Count > 0 ? node : null),
            ByState = node is null ? byState : byState.AddCount((int)node.Status.State, 1, null),
            Architectures = node is null ? architectures : architectures.AddCount(PulledImages.ArchitectureOf(node), 1, null),
            Numbers = hasSameRanges && before?.Number == node?.Number ? Numbers
                : Recount(Numbers, TunnelAddress.NumberOf(before), TunnelAddress.NumberOf(node)),
            TunnelMtus = Recount(TunnelMtus, before?.Description?.TunnelMtu, node?.Description?.TunnelMtu),
            UsedRanges = hasSameRanges ? UsedRanges : UsedRanges.With(Used(before), -1).With(Used(node), 1),
            Neighbourhoods = hasSameRanges ? Neighbourhoods : Neighbourhoods.With(Around(before, 16), -1).With(Around(node, 16), 1),
        };
    }

    private static BTreeMap<TKey, int> Recount<TKey>(BTreeMap<TKey, int> counts, TKey? before, TKey? now)
        where TKey : struct, IComparable<TKey>
    {
        if (Nullable.Equals(before, now))
            return counts;
        counts = before is { } lost ? counts.AddCount(lost, -1, null) : counts;
        return now is { } gained ? counts.AddCount(gained, 1, null) : counts;
    }

    private static IEnumerable<IpSubnet> Used(Node? node) =>
        (node?.Description?.UsedRanges ?? []).Select(r => IpSubnet.Parse(r?.Subnet)).OfType<IpSubnet>().Concat(Around(node, 0));

    private static IEnumerable<IpSubnet> Around(Node? node, int hostBits) =>
        new[] { node?.Status.Addr, node?.DataPathAddr, node?.BoundAddr }
        .Select(InetAddress.Parse).OfType<InetAddress>().Select(address => IpSubnet.Around(address, address.Bits - hostBits));
}
