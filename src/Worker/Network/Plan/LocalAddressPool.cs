using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// The address pool of one network on this host. Allocation is round-robin, so that a released address stays unused for as long as
/// possible: the kernel may still be removing its last owner's namespace. On the cluster's networks, the managers choose the addresses.
/// </summary>
internal sealed record LocalAddressPool
{
    /// <summary>All addresses of hosts, which a container may request.</summary>
    private readonly ImmutableArray<Ipv4Range> hosts;

    /// <summary>Those that containers get without a request.</summary>
    private readonly ImmutableArray<Ipv4Range> given;
    private readonly uint next;
    private readonly ImmutableHashSet<uint> used;

    internal LocalAddressPool(params ReadOnlySpan<Subnet> subnets)
    {
        hosts = [.. subnets.ToArray().Select(subnet => Hosts(subnet.Prefix))];
        given = [.. subnets.ToArray().Select(Given)];
        next = given[0].First;
        used = [.. subnets.ToArray().SelectMany(Held)];
    }

    internal bool Contains(IPAddress address) =>
        Number(address) is var number && hosts.Any(range => range.Contains(number));

    internal bool IsUsed(IPAddress address) => used.Contains(Number(address));

    /// <summary>The next free address, or null when every one is used.</summary>
    internal (LocalAddressPool Pool, IPAddress Address)? Allocate()
    {
        foreach (var range in Ipv4Range.Rotate(given, next))
        {
            if (range.FindFree(used) is { } free)
                return (With(used.Add(free), Ipv4Range.Next(given, free)!.Value), Address(free));
        }

        return null;
    }

    internal LocalAddressPool Reserve(IPAddress address) => With(used.Add(Number(address)), next);

    internal LocalAddressPool Release(IPAddress address) => With(used.Remove(Number(address)), next);

    /// <summary>Takes an address back that nobody has used. It is the next one again, if it was the last that was given.</summary>
    internal LocalAddressPool Return(IPAddress address)
    {
        var number = Number(address);
        var wasLast = next == Ipv4Range.Next(given, number);
        return With(used.Remove(number), wasLast ? number : next);
    }

    /// <summary>Adds further ranges.</summary>
    internal LocalAddressPool Widen(ImmutableArray<Subnet> more) =>
        new([.. hosts, .. more.Select(subnet => Hosts(subnet.Prefix))], [.. given, .. more.Select(Given)],
            used.Union(more.SelectMany(Held)), next);

    private LocalAddressPool(ImmutableArray<Ipv4Range> hosts, ImmutableArray<Ipv4Range> given,
        ImmutableHashSet<uint> used, uint next)
    {
        this.hosts = hosts;
        this.given = given;
        this.used = used;
        this.next = next;
    }

    private LocalAddressPool With(ImmutableHashSet<uint> nowUsed, uint nowNext) => new(hosts, given, nowUsed, nowNext);

    private static IEnumerable<uint> Held(Subnet subnet) => (subnet.Reserved ?? []).Append(subnet.Gateway).Select(Number);

    private static Ipv4Range Given(Subnet subnet)
    {
        var all = Hosts(subnet.Prefix);
        if (subnet.Range is not { } range)
            return all;
        var start = Number(range.BaseAddress);
        return new(Math.Max(start, all.First), Math.Min((uint)(start + (1UL << (32 - range.PrefixLength)) - 1), all.Last));
    }

    /// <summary>Leaves out the network and broadcast addresses, except in ranges too small to have them (RFC 3021).</summary>
    private static Ipv4Range Hosts(IPNetwork prefix)
    {
        var start = Number(prefix.BaseAddress);
        var size = 1UL << (32 - prefix.PrefixLength);
        return size > 2 ? new(start + 1, (uint)(start + size - 2)) : new(start, (uint)(start + size - 1));
    }

    private static uint Number(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[4];
        return address.TryWriteBytes(bytes, out _)
            ? BinaryPrimitives.ReadUInt32BigEndian(bytes)
            : throw new ArgumentException($"{address} is not IPv4");
    }

    private static IPAddress Address(uint number)
    {
        Span<byte> bytes = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, number);
        return new IPAddress(bytes);
    }
}
