using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The services' virtual addresses that the rules in containers must contain now.</summary>
internal sealed class VirtualAddressTable
{
    private readonly ulong version;
    private readonly ImmutableArray<VirtualAddress> current;
    private readonly Dictionary<string, ImmutableArray<VirtualAddress>> byNetwork;

    private VirtualAddressTable(ulong version, ImmutableArray<VirtualAddress> current, ImmutableArray<VirtualAddress> leaving)
    {
        this.version = version;
        this.current = current;
        Leaving = leaving;
        byNetwork = current.Concat(leaving).GroupBy(address => address.NetworkId, StringComparer.Ordinal)
            .ToDictionary(network => network.Key, network => network.ToImmutableArray(), StringComparer.Ordinal);
    }

    internal static VirtualAddressTable Empty { get; } = new(0, [], []);

    /// <summary>Addresses that were removed a moment ago. They still work, for clients that have just looked them up.</summary>
    internal ImmutableArray<VirtualAddress> Leaving { get; }

    /// <summary>The virtual addresses on these networks.</summary>
    internal ImmutableArray<VirtualAddress> On(IEnumerable<string> networks) =>
        networks.Aggregate(ImmutableArray<VirtualAddress>.Empty, (all, network) => all.AddRange(byNetwork.GetValueOrDefault(network, [])));

    /// <summary>
    /// Applies a table unless a newer one was applied before. A removed address that a container has now is dropped at once.
    /// </summary>
    internal VirtualAddressTable After(ServiceTable table)
    {
        if (table.Version < version)
            return this;
        var diff = new ListDiff<VirtualAddress>(current, table.VirtualAddresses);
        var leaving = diff.Removed.Concat(Leaving).ExceptBy(diff.Added.Select(Key), Key).ToImmutableArray();
        if (!leaving.IsEmpty)
        {
            var addresses = leaving.Select(one => one.Address).ToHashSet();
            var taken = table.Names.Where(name => name.Addresses.Any(addresses.Contains))
                .SelectMany(name => name.Addresses, (name, address) => (name.NetworkId, address)).ToHashSet();
            leaving = leaving.RemoveAll(one => taken.Contains(Key(one)));
        }

        return new(table.Version, table.VirtualAddresses, leaving);

        static (string, IPAddress) Key(VirtualAddress one) => (one.NetworkId, one.Address);
    }

    /// <summary>Drops the removed addresses after that moment.</summary>
    internal VirtualAddressTable WithoutLeaving() => Leaving.IsEmpty ? this : new(version, current, []);
}
