using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// The endpoint and overlay tables that one session's node has, as references to versions that it shares with other nodes. It finds the
/// differences to the present versions.
/// </summary>
/// <param name="digest">The tables that the node has from its last session.</param>
internal sealed class NodeTables(EndpointMap map, NodeEntry node, TableDigest? digest)
{
    private readonly Dictionary<NetworkId, NetworkRows> rows = [];
    private readonly Dictionary<BackendPool, BackendSubset> subsets = [];
    private readonly Dictionary<NetworkId, NetworkBuckets> kept = [];
    private RouteScope scope = new(null, []);
    private PeerPlan peers = PeerPlan.None;

    /// <summary>The members of the overlay table that are always sent in full. Null before the first table.</summary>
    private OverlayTable? header;

    /// <summary>The networks that the node uses, in the order of their ids. The instance changes only with the content.</summary>
    internal IReadOnlyList<Network> Networks { get; private set; } = [];

    internal bool HasPeers => peers.HasPeers;

    /// <summary>The buckets that the first tables have left out.</summary>
    internal IReadOnlyList<NetworkBuckets> Kept => [.. kept.Values];

    /// <summary>Returns the differences since the last call; null for a table that has none.</summary>
    /// <param name="pools">The pools in which the node's subset may have changed.</param>
    internal (EndpointChanges? Endpoints, OverlayChanges? Overlay) Update(FeedParts parts, IEnumerable<BackendPool> pools)
    {
        var (edits, former, isFirst) = (new TableEdits(), scope, header is null);
        if (parts.HasFlag(FeedParts.Networks))
        {
            List<Network> used = [.. node.Networks.Keys.Order().Select(map.FindNetwork).OfType<Network>()];
            Networks = used.SequenceEqual(Networks, ReferenceEqualityComparer.Instance) ? Networks : used;
            var next = new RouteScope(node.Location.Address, [.. used.Select(n => n.Id).Where(map.IsMeshed)]);
            scope = next.Address == scope.Address && next.Meshed.SetEquals(scope.Meshed) ? scope : next;
            pools = [.. subsets.Keys.Union(map.PortPools).Union(used.SelectMany(n => map.FindEndpoints(n.Id)!.Pools))];
        }

        foreach (var id in rows.Keys.Union(Networks.Select(n => n.Id)).ToList())
            CompareRows(id, former, edits);
        var hasNewRoutes = false;
        foreach (var pool in pools)
            hasNewRoutes |= CompareSubset(pool, former, edits);
        if (isFirst && digest is not null && digest.Address == scope.Address)
            KeepPortRoutes(digest, edits);
        var nextPeers = (parts & (FeedParts.Peers | FeedParts.Networks)) != FeedParts.None || (hasNewRoutes && map.Nodes.IsLarge)
            ? PeerPlan.Plan(map, node, Networks)
            : peers;
        return (isFirst || edits.HasEndpointChanges ? edits.ToChanges(map.State.Index) : null, CompareOverlay(nextPeers, edits));
    }

    private bool Uses(NetworkId id) => node.Networks.ContainsKey(id) && map.FindNetwork(id) is not null;

    private void CompareRows(NetworkId id, RouteScope former, TableEdits edits)
    {
        var before = rows.GetValueOrDefault(id, NetworkRows.Empty);
        var now = Uses(id) ? map.FindEndpoints(id)!.Rows : NetworkRows.Empty;
        // A version that the node does not follow would keep its rows alive.
        now = scope.Meshed.Contains(id) ? now : now with { Locations = NetworkRows.Empty.Locations };
        if (now == before && former.Address == scope.Address)
            return;
        rows.Remove(id);
        if (now != NetworkRows.Empty)
            rows[id] = now;
        if (before == NetworkRows.Empty && now != NetworkRows.Empty)
        {
            var (names, locations) = Missing(id, now);
            edits.AddNames(id, names);
            Count(locations, scope, 1);
            return;
        }

        edits.CompareNames(id, before, now);
        if (former.Address == scope.Address)
        {
            foreach (var row in now.Locations.ChangesSince(before.Locations).Where(row => row.Before == 0 || row.After == 0))
                Count([row.Key], scope, row.After == 0 ? -1 : 1);
            return;
        }

        Count(before.Locations.Keys, former, -1);
        Count(now.Locations.Keys, scope, 1);

        void Count(IEnumerable<EndpointRow> locations, RouteScope by, int sign)
        {
            foreach (var location in locations.Where(location => by.IsRemote(location.Value)))
                edits.CountRoute(EndpointLocations.ToEndpoint(id, location.Key, location.Value), sign);
        }
    }

    /// <summary>
    /// The rows of a network that is new to the session, without those that the node has. A node has no routes to its own tasks, so
    /// their buckets differ. With a new number it may have some, and keeps no routes.
    /// </summary>
    private (IEnumerable<EndpointRow> Names, IEnumerable<EndpointRow> Locations) Missing(NetworkId id, NetworkRows all)
    {
        // A null in one node's request must not end the loop that serves all nodes.
        if (header is not null || digest?.Networks.FirstOrDefault(network => network?.NetworkId == id) is not { } held)
            return (all.Names.Keys, all.Locations.Keys);
        var network = map.FindEndpoints(id)!;
        var names = network.NameBuckets.Compare(held.Names);
        var locations = all.Locations.Count > 0 && scope.Address == digest.Address
            ? network.LocationBuckets.Compare(held.Routes)
            : (Kept: [], Missing: all.Locations.Keys);
        kept[id] = new() { NetworkId = id, Names = names.Kept, Routes = locations.Kept };
        return (names.Missing, locations.Missing);
    }

    /// <summary>Leaves out the routes of published ports that the node has.</summary>
    /// <remarks>Sorting all of them took 6 % of a new leader's CPU time with 1,000 nodes, before they were written as JSON.</remarks>
    private void KeepPortRoutes(TableDigest former, TableEdits edits)
    {
        var needed = edits.GroupAddedRoutes();
        foreach (var network in former.Networks.Where(network => network is not null && !scope.Meshed.Contains(network.NetworkId)))
        {
            if (!needed.Remove(network.NetworkId, out var routes))
                continue;
            var (flags, held) = PortRouteBuckets.Compare(routes, network.Routes);
            held.ForEach(edits.OmitRoute);
            kept[network.NetworkId] = (kept.GetValueOrDefault(network.NetworkId) ?? network with { Names = [] }) with { Routes = flags };
        }
    }

    /// <summary>Returns whether the subset's routes have changed.</summary>
    private bool CompareSubset(BackendPool pool, RouteScope former, TableEdits edits)
    {
        var isWanted = pool.Address is { } own
            ? Uses(own.NetworkId) && map.FindEndpoints(own.NetworkId)!.Pools.Contains(pool)
            : map.PortPools.Contains(pool);
        subsets.Remove(pool, out var before);
        var now = isWanted ? subsets[pool] = pool.SubsetFor(node, map.State, map.Nodes.IsLarge) : null;
        if (!ReferenceEquals(before, now))
            CompareBackends(pool, before, now, edits);
        else if (ReferenceEquals(former, scope))
            return false;
        var (old, next) = (before?.Routes ?? [], now?.Routes ?? []);
        var (lost, gained) = (SortedLists.Except(old, next, TableOrder.Endpoints), SortedLists.Except(next, old, TableOrder.Endpoints));
        // In another scope, the node may also need or lose a route that has stayed in the subset.
        foreach (var route in (ReferenceEquals(former, scope) ? lost : old).Where(former.NeedsPortRoute))
            edits.CountRoute(route, -1);
        foreach (var route in (ReferenceEquals(former, scope) ? gained : next).Where(scope.NeedsPortRoute))
            edits.CountRoute(route, 1);
        return lost.Count + gained.Count > 0;
    }

    private static void CompareBackends(BackendPool pool, BackendSubset? before, BackendSubset? now, TableEdits edits)
    {
        if ((now ?? before)?.Versions is null)
        {
            var present = pool.Ports.Where(port => port.UntilVersion is null).Select(port => port with { SinceVersion = null });
            edits.CompareBackends(present, pool.Address, before, now);
            return;
        }

        foreach (var same in pool.Ports.GroupBy(port => (port.SinceVersion, port.UntilVersion)))
            edits.CompareBackends(same, null, before?.For(same.First()), now?.For(same.First()));
    }

    private OverlayChanges? CompareOverlay(PeerPlan next, TableEdits edits)
    {
        (var before, peers) = (peers, next);
        var former = header;
        header = new()
        {
            Address = scope.Address ?? "", Port = (int)(map.State.Swarm?.DataPathPort ?? 0), Probed = next.Probed, Mtu = map.Mtu,
            Path = node.Location.Path, Networks = [.. Networks.Select(Tunnel).OfType<OverlayNetwork>()],
            WireGuard = WireGuardNodes.TableFor(map.State, node.Id),
        };
        var removed = Difference(new() { Port = 0, Endpoints = edits.RemovedRoutes }, before, next);
        var added = Difference(header with { Endpoints = edits.AddedRoutes }, next, before);
        return former is not null && (former.Address, former.Port, former.Path) == (header.Address, header.Port, header.Path)
            && former.WireGuard == header.WireGuard && former.Mtu == header.Mtu && IsEmpty(removed) && IsEmpty(added)
            && former.Probed.SequenceEqual(header.Probed) && former.Networks.SequenceEqual(header.Networks)
            ? null
            : new() { Removed = IsEmpty(removed) ? null : removed, Added = added };

        static bool IsEmpty(OverlayTable table) => table.Peers.Count + table.Paths.Count + table.Keys.Count + table.Endpoints.Count == 0;

        static OverlayTable Difference(OverlayTable table, PeerPlan all, PeerPlan less) =>
            all != less && all.Except(less) is var rest
                ? table with { Peers = rest.Addresses, Keys = rest.Keys, Paths = rest.Paths }
                : table;
    }

    private static OverlayNetwork? Tunnel(Network network) =>
        VxlanId.From(network) is { } id && !DirectNetworks.Contains(network)
            ? new(network.Id, id)
            {
                Encrypted = NetworkEncryption.IsOn(network.Options), Routed = NetworkSwitch.Routed.IsOn(network.Options),
                Multicast = NetworkSwitch.Multicast.IsOn(network.Options), HasIpv6 = network.EnableIpv6,
                Floods = ComposeNetworks.Floods(network),
            }
            : null;

    /// <summary>Decides which routes a node gets. Each route has one source: its network if that is meshed, else its pool.</summary>
    /// <param name="Address">The node's number; null: it gets no routes.</param>
    private sealed record RouteScope(string? Address, HashSet<NetworkId> Meshed)
    {
        internal bool IsRemote(string peer) => Address is not null && peer != Address;

        internal bool NeedsPortRoute(RemoteEndpoint route) => IsRemote(route.Peer) && !Meshed.Contains(route.NetworkId);
    }
}
