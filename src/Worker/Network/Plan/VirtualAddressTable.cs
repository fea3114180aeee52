using System.Collections.Immutable;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The services' virtual addresses that the rules in containers must contain now.</summary>
internal sealed class VirtualAddressTable
{
    private readonly ulong version;
    private readonly ImmutableArray<VirtualAddress> current;
    private readonly ILookup<string, VirtualAddress> byNetwork;

    private VirtualAddressTable(ulong version, ImmutableArray<VirtualAddress> current, ImmutableArray<VirtualAddress> leaving)
    {
        this.version = version;
        this.current = current;
        Leaving = leaving;
        byNetwork = current.Concat(leaving).ToLookup(address => address.NetworkId, StringComparer.Ordinal);
    }

    internal static VirtualAddressTable Empty { get; } = new(0, [], []);

    /// <summary>Addresses that were removed a moment ago. They still work, for clients that have just looked them up.</summary>
    internal ImmutableArray<VirtualAddress> Leaving { get; }

    /// <summary>The virtual addresses on these networks.</summary>
    internal ImmutableArray<VirtualAddress> On(IEnumerable<string> networks) => [.. networks.SelectMany(network => byNetwork[network])];

    /// <summary>
    /// Applies a table unless a newer one was applied before. A removed address that a container has now is dropped at once.
    /// </summary>
    internal VirtualAddressTable After(ServiceTable table)
    {
        if (table.Version < version)
            return this;
        var taken = table.VirtualAddresses.Select(address => (address.NetworkId, address.Address))
            .Concat(table.Names.SelectMany(name => name.Addresses.Select(address => (name.NetworkId, address)))).ToHashSet();
        return new(
            table.Version, table.VirtualAddresses,
            [.. current.Concat(Leaving).Where(address => !taken.Contains((address.NetworkId, address.Address)))]);
    }

    /// <summary>Drops the removed addresses after that moment.</summary>
    internal VirtualAddressTable WithoutLeaving() => Leaving.IsEmpty ? this : new(version, current, []);
}
