using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A range that is in use, and a description of its owner, for example <c>the host's route 10.0.0.0/16 on eth1</c>.</summary>
internal readonly record struct TakenRange(IPNetwork Prefix, string Owner);

/// <summary>A range that is divided into subnets.</summary>
/// <param name="Size">The prefix length of the subnets.</param>
public readonly record struct SubnetRange(IPNetwork Base, int Size);

/// <summary>Checks whether a network's ranges are free on this host, and chooses a range for a network without one.</summary>
internal static class SubnetPlan
{
    private const int WidestNetwork = 8;
    private const int NarrowestNetwork = 30;
    private const int MaxRanges = 256;

    /// <summary>The first reason why the network cannot be created, or null.</summary>
    internal static string? Refuse(HostNetwork network, IReadOnlyList<TakenRange> taken)
    {
        if (network is { IsOfPlugin: true, Plugins: null })
            return $"network {network.Name}: driver '{network.Driver}' is not available on this host; use bridge or overlay";
        foreach (var subnet in network.Subnets)
        {
            if (subnet.Prefix.BaseAddress.AddressFamily != AddressFamily.InterNetwork)
                return $"network {network.Name}: IPv6 subnet {subnet.Prefix} is not supported yet";
            if (subnet.Prefix.PrefixLength is < WidestNetwork or > NarrowestNetwork)
                return $"network {network.Name}: subnet {subnet.Prefix} has an unsupported size; use /8 to /30";
            if (!subnet.Prefix.Contains(subnet.Gateway))
                return $"network {network.Name}: gateway {subnet.Gateway} is outside of subnet {subnet.Prefix}";
            if (network.Subnets.FirstOrDefault(own => own != subnet && Overlap(own.Prefix, subnet.Prefix)) is { } twin)
                return $"network {network.Name}: its subnets {subnet.Prefix} and {twin.Prefix} overlap";
            foreach (var other in taken)
            {
                if (Overlap(subnet.Prefix, other.Prefix))
                    return $"network {network.Name}: subnet {subnet.Prefix} overlaps {other.Owner}";
            }
        }

        return null;
    }

    /// <summary>The first subnet of the pools that overlaps nothing.</summary>
    /// <param name="pools">Empty: 172.17.0.0/16 … 172.31.0.0/16, then 192.168.0.0/20 …, like Docker.</param>
    /// <remarks>
    /// Some stack files use ranges that only avoid Docker's default bridge. So the first network, this host's default bridge, has the same
    /// range.
    /// </remarks>
    internal static Subnet? Choose(IReadOnlyList<TakenRange> taken, IReadOnlyList<SubnetRange> pools)
    {
        foreach (var candidate in pools.Count == 0 ? Defaults() : pools.SelectMany(Parts))
        {
            if (!taken.Any(range => Overlap(range.Prefix, candidate)))
                return new Subnet(candidate, FirstHost(candidate));
        }

        return null;
    }

    /// <summary>
    /// Whether a route makes its addresses unavailable to networks. A route that is wider than any network only leads out of the host, like
    /// the default route: VPNs that carry all traffic split the default route into several such routes.
    /// </summary>
    internal static bool IsTaken(IPNetwork route) => route.PrefixLength >= WidestNetwork;

    /// <summary>
    /// Returns the ranges that are not inside others, ordered by address. If a host has very many, only the widest are returned.
    /// </summary>
    internal static ImmutableArray<TakenRange> Widest(IEnumerable<TakenRange> ranges)
    {
        var disjoint = new List<TakenRange>();
        foreach (var range in ranges.OrderBy(r => NumberOf(r.Prefix)).ThenBy(r => r.Prefix.PrefixLength))
        {
            if (disjoint.Count == 0 || !disjoint[^1].Prefix.Contains(range.Prefix.BaseAddress))
                disjoint.Add(range);
        }

        return [.. disjoint.OrderBy(r => r.Prefix.PrefixLength).Take(MaxRanges).OrderBy(r => NumberOf(r.Prefix))];
    }

    internal static bool Overlap(IPNetwork a, IPNetwork b) => a.Contains(b.BaseAddress) || b.Contains(a.BaseAddress);

    private static uint NumberOf(IPNetwork network) => BinaryPrimitives.ReadUInt32BigEndian(network.BaseAddress.GetAddressBytes());

    internal static IPAddress FirstHost(IPNetwork network)
    {
        Span<byte> bytes = stackalloc byte[4];
        network.BaseAddress.TryWriteBytes(bytes, out _);
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + 1);
        return new IPAddress(bytes);
    }

    private static IEnumerable<IPNetwork> Parts(SubnetRange pool)
    {
        var first = NumberOf(pool.Base);
        for (long part = 0; part < 1L << (pool.Size - pool.Base.PrefixLength); part++)
        {
            var bytes = new byte[4];
            BinaryPrimitives.WriteUInt32BigEndian(bytes, first + (uint)(part << (32 - pool.Size)));
            yield return new IPNetwork(new IPAddress(bytes), pool.Size);
        }
    }

    private static IEnumerable<IPNetwork> Defaults()
    {
        for (byte second = 17; second <= 31; second++)
            yield return new IPNetwork(new IPAddress([172, second, 0, 0]), 16);
        for (var third = 0; third < 256; third += 16)
            yield return new IPNetwork(new IPAddress([192, 168, (byte)third, 0]), 20);
    }
}
