using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A range that is in use, and a description of its owner, for example <c>the host's route 10.0.0.0/16 on eth1</c>.</summary>
internal readonly record struct TakenRange(IPNetwork Prefix, string Owner)
{
    /// <summary>The name of the network that owns it; null for a route.</summary>
    internal string? Network { get; init; }

    /// <summary>A network may have a part of it, because providers put all of a server's /64 on its link.</summary>
    internal bool IsDivisible { get; init; }

    internal UsedRange Describe() => new() { Subnet = Prefix.ToString(), By = Owner, Network = Network };

    /// <summary>Every link has its own link-local addresses.</summary>
    internal bool Excludes(IPNetwork subnet) => !subnet.BaseAddress.IsIPv6LinkLocal
        && SubnetPlan.Overlap(Prefix, subnet) && !(IsDivisible && subnet.PrefixLength > Prefix.PrefixLength);
}

/// <summary>Checks whether a network's ranges are free on this host, and chooses a range for a network without one.</summary>
public static class SubnetPlan
{
    private const int WidestNetwork = 8;
    private const int MaxRanges = 256;

    /// <summary>The IPv6 ranges of loopback and IPv4-mapped addresses, and of multicast addresses.</summary>
    private static readonly IPNetwork[] Special = [IPNetwork.Parse("::/8"), IPNetwork.Parse("ff00::/8")];

    internal static IPNetwork LinkLocal { get; } = IPNetwork.Parse("fe80::/10");

    /// <summary>The first reason why the network cannot be created, or null.</summary>
    internal static string? Refuse(HostNetwork network, IReadOnlyList<TakenRange> taken)
    {
        if (network is { IsOfPlugin: true, Plugins: null })
            return $"network {network.Name}: driver '{network.Driver}' is not available on this host; use bridge, macvlan or overlay";
        foreach (var subnet in network.Subnets)
        {
            if (Check(subnet.Prefix, subnet.HasGateway) is { } reason)
                return $"network {network.Name}: subnet {subnet.Prefix} {reason}";
            if (subnet.HasGateway && !subnet.Prefix.Contains(subnet.Gateway))
                return $"network {network.Name}: gateway {subnet.Gateway} is outside of subnet {subnet.Prefix}";
            if (network.Subnets.FirstOrDefault(own => own != subnet && Overlap(own.Prefix, subnet.Prefix)) is { } twin)
                return $"network {network.Name}: its subnets {subnet.Prefix} and {twin.Prefix} overlap";
            foreach (var other in taken)
            {
                if (other.Excludes(subnet.Prefix))
                    return $"network {network.Name}: subnet {subnet.Prefix} overlaps {other.Owner}";
            }
        }

        return null;
    }

    /// <summary>The reason why no network can have the range, as the end of a sentence; null if one can.</summary>
    internal static string? Check(IPNetwork prefix, bool hasGateway = true)
    {
        var narrowest = InetAddress.From(prefix.BaseAddress).Bits - (hasGateway ? 2 : 1);
        if (Array.Exists(Special, special => Overlap(special, prefix))
            || (Overlap(LinkLocal, prefix) && prefix.PrefixLength < LinkLocal.PrefixLength))
            return "has multicast or reserved addresses; use a unique local range such as fd00:1::/64, or a global one";
        return prefix.PrefixLength < WidestNetwork || prefix.PrefixLength > narrowest
            ? $"has an unsupported size; use /{WidestNetwork} to /{narrowest}"
            : null;
    }

    /// <summary>The first IPv4 subnet of the pools that overlaps nothing.</summary>
    /// <param name="pools">Without IPv4 pools: 172.17.0.0/16 … 172.31.0.0/16, then 192.168.0.0/20 …, like Docker.</param>
    /// <remarks>
    /// Some stack files use ranges that only avoid Docker's default bridge. So the first network, this host's default bridge, has the same
    /// range.
    /// </remarks>
    internal static Subnet? Choose(IReadOnlyList<TakenRange> taken, IReadOnlyList<SubnetRange> pools) =>
        Choose(taken, pools, AddressFamily.InterNetwork, Defaults());

    /// <summary>The same for IPv6. Without IPv6 pools it is a /64 of the host's own range of unique local addresses.</summary>
    /// <param name="hostId">A text that differs between hosts.</param>
    internal static Subnet? ChooseIpv6(IReadOnlyList<TakenRange> taken, IReadOnlyList<SubnetRange> pools, string hostId) => Choose(
        taken, pools, AddressFamily.InterNetworkV6,
        Enumerable.Range(0, ushort.MaxValue + 1).Select(index => IpSubnet.UniqueLocal(hostId, (ushort)index).ToIPNetwork()));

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

    /// <summary>Whether a network can have a range of this size and kind.</summary>
    public static bool IsUsable(IPNetwork prefix) => Check(prefix) is null;

    internal static bool Overlap(IPNetwork a, IPNetwork b) =>
        a.BaseAddress.AddressFamily == b.BaseAddress.AddressFamily && (a.Contains(b.BaseAddress) || b.Contains(a.BaseAddress));

    internal static IPAddress FirstHost(IPNetwork network) => NumberOf(network).Plus(1).ToIPAddress();

    private static InetAddress NumberOf(IPNetwork network) => InetAddress.From(network.BaseAddress);

    private static Subnet? Choose(
        IReadOnlyList<TakenRange> taken, IReadOnlyList<SubnetRange> pools, AddressFamily family, IEnumerable<IPNetwork> defaults)
    {
        var own = pools.Where(pool => pool.Base.BaseAddress.AddressFamily == family).ToList();
        return (own.Count == 0 ? defaults.Where(candidate => !taken.Any(range => range.Excludes(candidate))) : own.SelectMany(Free))
            .Select(free => new Subnet(free, FirstHost(free))).FirstOrDefault();

        // Skips each taken range at once: an IPv6 pool can have more subnets than could ever be tried.
        IEnumerable<IPNetwork> Free(SubnetRange pool)
        {
            var all = IpSubnet.From(pool.Base);
            for (var at = all.Address; all.Contains(at);)
            {
                var candidate = new IpSubnet(at, pool.Size);
                var ends = taken.Where(range => range.Excludes(candidate.ToIPNetwork())).Select(range => IpSubnet.From(range.Prefix).Last)
                    .ToList();
                if (ends.Count == 0)
                    yield return candidate.ToIPNetwork();
                at = ends.Append(candidate.Last).Max().Plus(1);
            }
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
