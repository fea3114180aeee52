using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>Collects the differences in one node's names, backends and routes, and puts them into the form of the protocol.</summary>
internal sealed class TableEdits
{
    private readonly Entries removed = new();
    private readonly Entries added = new();

    /// <summary>A route that is taken out for one reason and added for another is not sent.</summary>
    private readonly Dictionary<RemoteEndpoint, int> routes = [];

    internal bool HasEndpointChanges => !removed.IsEmpty || !added.IsEmpty;

    internal IReadOnlyList<RemoteEndpoint> RemovedRoutes => Routes(sign: -1);

    internal IReadOnlyList<RemoteEndpoint> AddedRoutes => Routes(sign: 1);

    internal EndpointChanges ToChanges(ulong version) =>
        new() { Removed = removed.IsEmpty ? null : removed.ToTable(version), Added = added.ToTable(version) };

    /// <param name="sign">1 to add the route, -1 to take it out.</param>
    internal void CountRoute(RemoteEndpoint route, int sign) => routes[route] = routes.GetValueOrDefault(route) + sign;

    /// <summary>The added routes of each network, in no order.</summary>
    internal Dictionary<NetworkId, List<RemoteEndpoint>> GroupAddedRoutes()
    {
        var groups = new Dictionary<NetworkId, List<RemoteEndpoint>>();
        foreach (var (route, count) in routes)
        {
            if (count > 0)
                (groups.GetValueOrDefault(route.NetworkId) ?? (groups[route.NetworkId] = [])).Add(route);
        }

        return groups;
    }

    internal void OmitRoute(RemoteEndpoint route) => routes.Remove(route);

    /// <param name="rows">Of names that the node does not have. Those of one name follow each other, in order.</param>
    internal void AddNames(NetworkId network, IEnumerable<EndpointRow> rows)
    {
        (string? current, List<string> addresses) = (null, []);
        foreach (var (name, address) in rows)
        {
            if (name != current)
                added.Names.Add(new() { NetworkId = network, Name = current = name, Addresses = addresses = [] });
            if (address.Length > 0)
                addresses.Add(address);
        }
    }

    internal void CompareNames(NetworkId network, NetworkRows before, NetworkRows now)
    {
        var changed = now.Names.ChangesSince(before.Names).Where(row => row.Before == 0 || row.After == 0);
        foreach (var rows in changed.GroupBy(row => row.Key.Key))
        {
            var name = new NamedEndpoint { NetworkId = network, Name = rows.Key };
            if (!now.HasName(name.Name))
            {
                removed.Names.Add(name);
                continue;
            }

            List<string> less = [.. rows.Where(row => row.After == 0 && row.Key.Value.Length > 0).Select(row => row.Key.Value)];
            List<string> more = [.. rows.Where(row => row.Before == 0 && row.Key.Value.Length > 0).Select(row => row.Key.Value)];
            if (less.Count > 0)
                removed.Names.Add(name with { Addresses = less });
            if (more.Count > 0 || !before.HasName(name.Name))
                added.Names.Add(name with { Addresses = more });
        }
    }

    /// <param name="ports">Those of the pool's ports that the node gets.</param>
    /// <param name="before">Null if the node does not have the pool.</param>
    /// <param name="now">Null if the node loses the pool.</param>
    internal void CompareBackends(IEnumerable<PublishedEndpoint> ports, VirtualEndpoint? address, BackendSubset? before, BackendSubset? now)
    {
        var (less, more) = now is null ? ([], []) : now.CompareBackends(before?.Backends ?? []);
        if (now is null || less.Count > 0)
            removed.Add(ports, address, less);
        if (before is null || more.Count > 0)
            added.Add(ports, address, more);
    }

    private List<RemoteEndpoint> Routes(int sign) =>
        Sorted([.. routes.Where(route => route.Value * sign > 0).Select(route => route.Key)], TableOrder.Endpoints);

    /// <summary>No two entries are equal in their order, so the sort need not be stable.</summary>
    private static List<T> Sorted<T>(List<T> entries, IComparer<T> order)
    {
        entries.Sort(order);
        return entries;
    }

    private sealed class Entries
    {
        private readonly List<PublishedEndpoint> ports = [];
        private readonly List<VirtualEndpoint> addresses = [];

        internal List<NamedEndpoint> Names { get; } = [];

        internal bool IsEmpty => ports.Count + addresses.Count + Names.Count == 0;

        internal void Add(IEnumerable<PublishedEndpoint> published, VirtualEndpoint? address, IReadOnlyList<string> backends)
        {
            ports.AddRange(published.Select(port => port with { Backends = backends }));
            if (address is not null)
                addresses.Add(address with { Backends = backends });
        }

        internal EndpointTable ToTable(ulong version) => new()
        {
            Version = version,
            Ports = [.. ports.Order(TableOrder.Ports)],
            Names = Sorted(Names, TableOrder.Names),
            VirtualAddresses = [.. addresses.Order(TableOrder.VirtualAddresses)],
        };
    }
}
