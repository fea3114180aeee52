using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// The address pool of one network on this host. Allocation is round-robin, so that a released address stays unused for as long as
/// possible: the kernel may still be removing its last owner's namespace. On the cluster's networks, the managers choose the addresses.
/// </summary>
internal sealed record LocalAddressPool
{
    internal LocalAddressPool(params ReadOnlySpan<Subnet> subnets) => Allocator = subnets.ToArray().Aggregate(AddressAllocator.Empty, Add);

    private AddressAllocator Allocator { get; init; }

    private ImmutableHashSet<InetAddress> Used { get; init; } = [];

    internal bool Has(AddressFamily family) => Allocator.Has(family);

    /// <summary>Whether it is a host address of one of the subnets, which a container may request.</summary>
    internal bool Contains(IPAddress address) => !address.IsIPv4MappedToIPv6 && Allocator.IsHost(InetAddress.From(address));

    internal bool IsUsed(IPAddress address) =>
        InetAddress.From(address) is var value && (Used.Contains(value) || Allocator.IsReserved(value));

    /// <summary>The next free address of the family, or null when every one is used.</summary>
    internal (LocalAddressPool Pool, IPAddress Address)? Allocate(AddressFamily family = AddressFamily.InterNetwork) =>
        Allocator.FindFree(family, at => Used.Contains(at) ? at.Plus(1) : at) is { } free
            ? (this with { Allocator = Allocator.After(free), Used = Used.Add(free) }, free.ToIPAddress())
            : null;

    internal LocalAddressPool Reserve(IPAddress address) => this with { Used = Used.Add(InetAddress.From(address)) };

    internal LocalAddressPool Release(IPAddress address) => this with { Used = Used.Remove(InetAddress.From(address)) };

    /// <summary>Takes back an address that was never used. It is the next one again, if it was the last that was given.</summary>
    internal LocalAddressPool Return(IPAddress address) => Release(address) with { Allocator = Allocator.Undo(InetAddress.From(address)) };

    /// <summary>Adds further ranges.</summary>
    internal LocalAddressPool Widen(ImmutableArray<Subnet> more) => this with { Allocator = more.AsEnumerable().Aggregate(Allocator, Add) };

    private static AddressAllocator Add(AddressAllocator allocator, Subnet subnet) => allocator.With(
        IpSubnet.From(subnet.Prefix), subnet.Range is { } range ? IpSubnet.From(range) : null,
        (subnet.Reserved ?? []).Append(subnet.Gateway).Append(subnet.Router ?? subnet.Gateway).Select(InetAddress.From));
}
