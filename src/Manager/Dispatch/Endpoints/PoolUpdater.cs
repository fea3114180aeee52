using Orchestrator.Manager.Routes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// Brings a service's pools up to date, marks the nodes whose subsets have changed, and begins a deregistration wherever nodes lose a
/// backend.
/// </summary>
internal sealed class PoolUpdater(EndpointMap map, DeferredStops stops)
{
    /// <summary>Another rule may change every backend of the service's routes.</summary>
    internal void SetRule(ServiceBackends service, BackendRule? rule)
    {
        if (rule is null ? service.Rule is null : rule.IsSame(service.Rule))
            return;
        service.Rule = rule;
        if (service.PortPool is not { } pool)
            return;
        pool.Divide(pool.Bits);
        Mark(pool, HashRange.All);
        if (rule is null)
            stops.Deregister(service.Id, HashRange.All, pool.Clients.All);
    }

    /// <summary>Replaces the pools whose ports or address the service no longer has.</summary>
    internal void Replace(ServiceBackends service)
    {
        var (ports, addresses) = (service.Ports, service.VirtualAddresses);
        var isPublished = ports.Count > 0 || service.Rule is not null;
        foreach (var pool in service.Pools.FindAll(
            p => p.Address is { } own ? !addresses.Contains(own) : !isPublished || !p.Ports.SequenceEqual(ports)))
        {
            service.Pools.Remove(pool);
            Listing(pool).Remove(pool);
            Mark(pool, HashRange.All);
            stops.Deregister(service.Id, HashRange.All, pool.Clients.All);
        }

        if (isPublished && service.PortPool is null)
            Add(new(service, map.Nodes.Members) { Ports = ports });
        foreach (var address in addresses.Where(address => !service.Pools.Exists(pool => pool.Address == address)))
            Add(new(service, map.Edit(address.NetworkId).Members) { Address = address });
    }

    /// <summary>Passes the changes of the service's tasks on to its pools.</summary>
    internal void Update(ServiceBackends service)
    {
        foreach (var pool in service.Pools)
        {
            var bits = BitsFor(pool);
            if (bits == pool.Bits)
            {
                UpdateSubsets(pool);
                continue;
            }

            pool.Divide(bits);
            Mark(pool, HashRange.All);
            stops.Deregister(service.Id, HashRange.All, pool.Clients.All);
        }

        // Without a virtual address the service's name leads to its tasks, on all nodes of the network.
        foreach (var id in NamedNetworks(service).Where(id => !service.Pools.Exists(pool => pool.Address?.NetworkId == id)))
            stops.Deregister(service.Id, HashRange.All, map.FindEndpoints(id)?.Members.All ?? []);
        service.Changes = [];
        service.WithNewPorts.Clear();
    }

    /// <summary>Every subset of a routed service needs proxies, and these may be only a few of the nodes.</summary>
    private int BitsFor(BackendPool pool) => HashRange.BitsFor(
        map.State.Tasks.IndexFor(pool.Service.Id).Slots.Count, pool.Service.Backends,
        pool is { Address: null, Service.Rule: not null } ? map.Proxies.Nodes.Count : pool.Clients.Count);

    /// <summary>The networks on which the names of a backend have changed.</summary>
    private static IEnumerable<NetworkId> NamedNetworks(ServiceBackends service) => service.Changes
        .Where(change => change.Before is { IsBackend: true, HasNames: true })
        .SelectMany(change => change.Before!.Attachments, (_, attachment) => attachment.NetworkId).Distinct();

    private void UpdateSubsets(BackendPool pool)
    {
        var losesBackend = new Dictionary<HashRange, bool>();
        foreach (var (before, after) in pool.Service.Changes)
        {
            var (served, serves) = (pool.LeadsTo(before), pool.LeadsTo(after));
            var (wasRouted, isRouted) = (IsRouted(before), IsRouted(after));
            var hasMoved = before?.Peer != after?.Peer || !ReferenceEquals(before?.Attachments, after?.Attachments);
            if (served == serves && wasRouted == isRouted && !(hasMoved && (serves || isRouted)))
                continue;
            var task = (after ?? before)!;
            var range = pool.RangeOf(task.Hash);
            losesBackend[range] = losesBackend.GetValueOrDefault(range) || (served && !serves);
            // Ahead of the clients: the task's node drops their packets until it has them as peers.
            if (wasRouted != isRouted && map.Nodes.IsLarge)
                task.Node.Mark(FeedParts.Peers | FeedParts.Urgent);
        }

        foreach (var task in pool.Address is null ? pool.Service.WithNewPorts : [])
            losesBackend.TryAdd(pool.RangeOf(HashRange.Hash(task.Value)), false);
        foreach (var (range, loses) in losesBackend)
        {
            pool.Invalidate(range);
            Mark(pool, range);
            if (loses)
                stops.Deregister(pool.Service.Id, range, pool.Clients.In(range));
        }

        bool IsRouted(PlacedTask? task) => pool.Address is null && BackendPool.IsRouted(task, map.Nodes.IsLarge);
    }

    private void Add(BackendPool pool)
    {
        pool.Divide(BitsFor(pool));
        pool.Service.Pools.Add(pool);
        Listing(pool).Add(pool);
        Mark(pool, HashRange.All);
    }

    private HashSet<BackendPool> Listing(BackendPool pool) => pool.Address is { } own ? map.Edit(own.NetworkId).Pools : map.PortPools;

    private void Mark(BackendPool pool, HashRange range)
    {
        // The peers of a backend's node follow the ranges, even if its own subset stays the same.
        var peers = pool.Address is null && range == HashRange.All && map.Nodes.IsLarge ? FeedParts.Peers : FeedParts.None;
        foreach (var node in pool.Clients.In(range))
            node.Feed?.Mark(pool, peers);
    }
}
