using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The difference between two <see cref="EndpointTable"/>s. All lists are in <see cref="TableOrder"/>.</summary>
public sealed record EndpointChanges
{
    private static readonly EntryList<PublishedEndpoint> Ports = new(TableOrder.Ports, p => p.Backends, (p, a) => p with { Backends = a });
    private static readonly EntryList<NamedEndpoint> Names = new(TableOrder.Names, n => n.Addresses, (n, a) => n with { Addresses = a });
    private static readonly EntryList<VirtualEndpoint> VirtualAddresses =
        new(TableOrder.VirtualAddresses, v => v.Backends, (v, a) => v with { Backends = a });

    /// <summary>Applied first. An entry with addresses loses these addresses, and an entry without any is removed.</summary>
    public EndpointTable? Removed { get; init; }

    /// <summary>Each entry is created if it is missing, and gains these addresses. The version is that of the new table.</summary>
    public required EndpointTable Added { get; init; }

    /// <param name="table">Null at the start of a session.</param>
    public EndpointTable ApplyTo(EndpointTable? table) => new()
    {
        Version = Added.Version,
        Ports = Ports.Apply(table?.Ports, Removed?.Ports, Added.Ports),
        Names = Names.Apply(table?.Names, Removed?.Names, Added.Names),
        VirtualAddresses = VirtualAddresses.Apply(table?.VirtualAddresses, Removed?.VirtualAddresses, Added.VirtualAddresses),
    };

    /// <summary>One list of a table: the order of its entries, and how to read and replace an entry's addresses.</summary>
    private sealed class EntryList<T>(IComparer<T> order, Func<T, IReadOnlyList<string>> addresses, Func<T, IReadOnlyList<string>, T> with)
        where T : class
    {
        internal IReadOnlyList<T> Apply(IReadOnlyList<T>? entries, IReadOnlyList<T>? removed, IReadOnlyList<T> added) =>
            SortedLists.Merge(SortedLists.Merge(entries ?? [], removed ?? [], order, Subtract), added, order, Add);

        private T? Subtract(T? entry, T less) => entry is null || addresses(less).Count == 0
            ? null
            : with(entry, SortedLists.Except(addresses(entry), addresses(less), StringComparer.Ordinal));

        private T Add(T? entry, T more) =>
            entry is null ? more : with(more, SortedLists.Union(addresses(entry), addresses(more), StringComparer.Ordinal));
    }
}

/// <summary>The difference between two <see cref="OverlayTable"/>s. The lists that change are in <see cref="TableOrder"/>.</summary>
public sealed record OverlayChanges
{
    /// <summary>The peers, paths, keys and endpoints to remove. Its other members have no meaning.</summary>
    public OverlayTable? Removed { get; init; }

    /// <summary>The peers, paths, keys and endpoints to add. Its other members replace those of the table.</summary>
    public required OverlayTable Added { get; init; }

    /// <param name="table">Null at the start of a session.</param>
    public OverlayTable ApplyTo(OverlayTable? table) => Added with
    {
        Peers = Apply(table?.Peers, Removed?.Peers, Added.Peers, StringComparer.Ordinal),
        Paths = Apply(table?.Paths, Removed?.Paths, Added.Paths, TableOrder.Paths),
        Keys = Apply(table?.Keys, Removed?.Keys, Added.Keys, TableOrder.Keys),
        Endpoints = Apply(table?.Endpoints, Removed?.Endpoints, Added.Endpoints, TableOrder.Endpoints),
    };

    private static IReadOnlyList<T> Apply<T>(IReadOnlyList<T>? items, IReadOnlyList<T>? removed, IReadOnlyList<T> added, IComparer<T> order)
        where T : class => SortedLists.Union(SortedLists.Except(items ?? [], removed ?? [], order), added, order);
}

/// <summary>The difference between two <see cref="RegistryTable"/>s.</summary>
public sealed record RegistryChanges
{
    public IReadOnlyList<NodeId> Removed { get; init => field = value ?? []; } = [];

    /// <summary>The nodes that are new or have changed. Its other members replace those of the table.</summary>
    public required RegistryTable Added { get; init; }

    /// <param name="table">Null at the start of a session.</param>
    public RegistryTable ApplyTo(RegistryTable? table) => Added with
    {
        Nodes = SortedLists.Union([.. (table?.Nodes ?? []).ExceptBy(Removed, node => node.Id)], Added.Nodes, TableOrder.RegistryNodes),
    };
}
