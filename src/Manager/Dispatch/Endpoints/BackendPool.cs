using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The part of a <see cref="BackendPool"/> for the nodes of one range. It is immutable, and they share it.</summary>
/// <param name="Backends">The addresses of the backends, in ordinal order.</param>
/// <param name="Routes">For published ports: the locations of the tasks, in <see cref="TableOrder"/>.</param>
/// <param name="Hosts">The nodes of those tasks.</param>
internal sealed record BackendSubset(IReadOnlyList<string> Backends, IReadOnlyList<RemoteEndpoint> Routes, IReadOnlyList<NodeEntry> Hosts)
{
    /// <summary>The last comparison. Nearly all nodes have the same version before this one, so they share it.</summary>
    private (IReadOnlyList<string> Before, IReadOnlyList<string> Removed, IReadOnlyList<string> Added)? compared;

    /// <summary>The data addresses of <see cref="Hosts"/>, in ordinal order.</summary>
    internal IReadOnlyList<string> Peers { get; } = PeerList.From(Hosts).Addresses;

    /// <summary>The spec version of each backend's task. Null unless a published port has several targets.</summary>
    internal ILookup<string, ObjectVersion?>? Versions { get; init; }

    /// <summary>The backends for the proxies, in <see cref="TableOrder"/>. Null unless a route leads to the pool.</summary>
    internal RouteBackends? Routed { get; init; }

    /// <summary>The backends that have this target of a published port.</summary>
    internal BackendSubset For(PublishedEndpoint port) =>
        this with { Backends = [.. Backends.Where(address => Versions![address].Any(port.AppliesTo))], compared = null };

    internal (IReadOnlyList<string> Removed, IReadOnlyList<string> Added) CompareBackends(IReadOnlyList<string> before)
    {
        if (compared is not { } known || !ReferenceEquals(known.Before, before))
        {
            compared = known = (
                before, SortedLists.Except(before, Backends, StringComparer.Ordinal),
                SortedLists.Except(Backends, before, StringComparer.Ordinal));
        }

        return (known.Removed, known.Added);
    }
}

/// <summary>
/// The backends behind a service's published ports and routes, or behind one of its virtual addresses, divided into subsets. When the
/// ports or the address change, another pool takes the place of this one.
/// </summary>
/// <param name="clients">The nodes that get a subset.</param>
internal sealed class BackendPool(ServiceBackends service, HashOrderedSet<NodeEntry> clients)
{
    private readonly Dictionary<HashRange, BackendSubset> subsets = [];
    private readonly HashSet<HashRange> outdated = [];

    internal ServiceBackends Service { get; } = service;

    internal HashOrderedSet<NodeEntry> Clients { get; } = clients;

    /// <summary>Without backends. Empty in the pool of a virtual address.</summary>
    internal IReadOnlyList<PublishedEndpoint> Ports { get; init; } = [];

    /// <summary>Without backends. Null in the pool of published ports.</summary>
    internal VirtualEndpoint? Address { get; init; }

    internal int Bits { get; private set; }

    internal HashRange RangeOf(uint hash) => HashRange.Around(hash, Bits);

    internal void Divide(int bits)
    {
        Bits = bits;
        subsets.Clear();
        outdated.Clear();
    }

    internal void Invalidate(HashRange range) => outdated.Add(range);

    internal bool LeadsTo(PlacedTask? task) => task is not null && (Address is null ? task.IsPortBackend : task.IsBackend);

    /// <summary>
    /// Whether the nodes that publish the service's ports get a route to the task. In a large cluster only while it runs or is a backend:
    /// a service is not divided before its tasks serve, and until then every node would get every task.
    /// </summary>
    internal static bool IsRouted(PlacedTask? task, bool isLarge) =>
        task is { Peer: not null } && (task.IsRunning || task.IsPortBackend || !isLarge);

    internal BackendSubset SubsetFor(NodeEntry node, ClusterState state, bool isLarge)
    {
        var range = RangeOf(node.Hash);
        var known = subsets.GetValueOrDefault(range);
        if (!outdated.Remove(range) && known is not null)
            return known;
        var tasks = Service.Tasks.In(range).ToList();
        var routed = Address is null ? tasks.FindAll(task => IsRouted(task, isLarge)) : [];
        var backends = tasks.Where(LeadsTo).SelectMany(task => Backends(task, state)).Select(PlacedTask.Plain);
        return subsets[range] = new(
            Sort(backends, known?.Backends, StringComparer.Ordinal),
            Sort(routed.SelectMany(task => Routes(task, state)), known?.Routes, TableOrder.Endpoints),
            [.. routed.Select(task => task.Node).Distinct()])
        {
            Routed = Address is not null || Service.Rule is not { } rule ? null : new()
            {
                ServiceId = Service.Id, CanaryWeight = rule.CanaryWeight,
                Backends = Sort(
                    tasks.Where(LeadsTo).Select(task => rule.ToBackend(state, state.Tasks.Find(task.Id)!, task.Peer))
                        .OfType<RouteBackend>(),
                    known?.Routed?.Backends, TableOrder.Backends),
            },
            Versions = !Ports.Any(port => port.UntilVersion is not null) ? null : tasks.Where(LeadsTo)
                .SelectMany(task => Backends(task, state), (task, cidr) => (task.Id, Address: PlacedTask.Plain(cidr)))
                .ToLookup(backend => backend.Address, backend => state.Tasks.Find(backend.Id)?.SpecVersion, StringComparer.Ordinal),
        };
    }

    /// <summary>Keeps the instances of the former list, so that each node's comparison of the two versions is one of references.</summary>
    private static IReadOnlyList<T> Sort<T>(IEnumerable<T> items, IReadOnlyList<T>? former, IComparer<T> order) where T : class
    {
        List<T> sorted = [.. items.Distinct().Order(order)];
        return former is null ? sorted : SortedLists.Merge(sorted, former, order, static (item, old) => item is null ? null : old);
    }

    private static bool HasTunnel(NetworkAttachment attachment, ClusterState state) => !DirectNetworks.Contains(
        state.Networks.GetValueOrDefault(attachment.NetworkId) ?? state.LeavingNetworks.GetValueOrDefault(attachment.NetworkId));

    private static IEnumerable<RemoteEndpoint> Routes(PlacedTask task, ClusterState state) =>
        task.Attachments.Where(a => HasTunnel(a, state)).SelectMany(
            a => a.Addresses, (a, cidr) => EndpointLocations.ToEndpoint(a.NetworkId, EndpointLocations.Key(a.Addresses, cidr), task.Peer!));

    /// <summary>
    /// A virtual address leads to the addresses of its family. A published port leads to the task's first address of each family, and uses
    /// internal networks only if the task has no others, because those cannot be reached from outside.
    /// </summary>
    private IEnumerable<string> Backends(PlacedTask task, ClusterState state)
    {
        if (Address is { } own)
        {
            return task.Attachments.Where(a => a.NetworkId == own.NetworkId).SelectMany(a => a.Addresses)
                .Where(cidr => NetworkFamilies.IsV6(cidr) == NetworkFamilies.IsV6(own.Address));
        }

        if (task.Attachments is [var only])
            return HasTunnel(only, state) ? only.Addresses : [];
        var reached = task.Attachments.Where(a => HasTunnel(a, state)).ToList();
        var isInternal = reached.TrueForAll(a => a.Addresses.Count == 0 || IsInternal(a));
        return reached.Where(a => IsInternal(a) == isInternal).SelectMany(a => a.Addresses).DistinctBy(NetworkFamilies.IsV6);

        bool IsInternal(NetworkAttachment attachment) => state.Networks.GetValueOrDefault(attachment.NetworkId)?.Internal ?? false;
    }
}
