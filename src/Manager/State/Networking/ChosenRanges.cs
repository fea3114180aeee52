using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Networking;

/// <summary>
/// Distinguishes address ranges that the cluster chose from those that a user asked for. Only a network with chosen ranges gets another one
/// when it is full, and the stack that it belongs to is shown without them.
/// </summary>
/// <remarks>
/// A subnet that a user asked for is stored with an <c>IPRange</c>. Unless the user gave that, too, it is the whole subnet. Managers of
/// every release keep this value and behave the same. Earlier releases did not store it: there a range counts as chosen if its size and
/// pool are those that the cluster would have used.
/// </remarks>
internal static class ChosenRanges
{
    private const string DefaultPool = "10.0.0.0/8";

    /// <summary>Used when nothing in the default pool is free: many hosts have a route to all of it.</summary>
    private const string NextPool = "172.16.0.0/12";

    /// <summary>The pools that ranges are chosen from, in this order.</summary>
    internal static IReadOnlyList<IpSubnet> Pools(Swarm swarm) =>
        [.. (swarm.DefaultAddrPool is [] or [DefaultPool] ? [DefaultPool, NextPool] : swarm.DefaultAddrPool).Select(IpSubnet.Parse)
            .OfType<IpSubnet>()];

    /// <summary>Marks a subnet as one that a user asked for.</summary>
    internal static IpamConfig AskedFor(IpamConfig config) =>
        config with { IpRange = string.IsNullOrEmpty(config.IpRange) ? config.Subnet : config.IpRange };

    /// <summary>Whether the cluster chose the network's IPv4 ranges, which come first.</summary>
    internal static bool Are(Swarm swarm, Network network) => network.Ingress
        || (network.Ipam.Config is [var first, ..] && string.IsNullOrEmpty(first.IpRange) && IpSubnet.Parse(first.Subnet) is { } subnet
            && subnet.PrefixLength == (int)swarm.SubnetSize && Pools(swarm).Any(pool => pool.Contains(subnet)));

    /// <summary>The address settings that a user asked for; null if the cluster chose all subnets.</summary>
    internal static Ipam? Requested(Swarm swarm, Network network)
    {
        var isChosen = Are(swarm, network);
        List<IpamConfig> asked = [.. network.Ipam.Config.Where(c => NetworkFamilies.IsV6(c.Subnet) ? c.IpRange is not null : !isChosen)];
        return asked.Count == 0 && network.Ipam.Config.Count > 0
            ? null
            : Shown(network with { Ipam = network.Ipam with { Config = asked } }).Ipam;
    }

    /// <summary>The network as the API shows it: without the marks.</summary>
    internal static Network Shown(Network network) => network.Ipam.Config.Any(c => c.IpRange is not null && c.IpRange == c.Subnet)
        ? network with
        {
            Ipam = network.Ipam with
            {
                Config = [.. network.Ipam.Config.Select(c => c.IpRange == c.Subnet ? c with { IpRange = null } : c)],
            },
        }
        : network;
}
