using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The host's links, addresses, sysctls and rules. Used only by the thread that is inside the host's network namespace.</summary>
internal sealed class BridgeKernel(LinkNames names, NetlinkSocket route, NetlinkSocket netfilter)
{
    private const int DefaultMtu = 1500;

    private readonly ForeignForwarding foreign = new(netfilter, names);

    internal ForeignForwarding Foreign => foreign;

    internal IReadOnlyList<LinkInfo> Links() => route.List(LinkMessages.DumpLinks, RouteParsers.Link);

    /// <summary>Null if no link has the name.</summary>
    internal LinkInfo? FindLink(string name) => FindLink(batch => batch.FindLink(name));

    /// <summary>Null if no link has the interface index.</summary>
    internal LinkInfo? FindLink(int index) => index == 0 ? null : FindLink(batch => batch.FindLink(index));

    internal IReadOnlyList<RouteInfo> Routes() => route.List(AddressMessages.DumpRoutes, RouteParsers.Route);

    internal RouteInfo? RouteTo(IPAddress address) => RouteLookup.Find(route, address);

    internal IReadOnlyList<AddressInfo> Addresses() => route.List(AddressMessages.DumpAddresses, RouteParsers.Address);

    internal IReadOnlyList<RouteInfo> Routes(bool withIpv6) => withIpv6 && NetSysctl.HasIpv6
        ? [.. Routes(), .. route.List(batch => batch.DumpRoutes(AddressFamily.InterNetworkV6), RouteParsers.Route)]
        : Routes();

    internal IReadOnlyList<AddressInfo> Addresses(bool withIpv6) => withIpv6 && NetSysctl.HasIpv6
        ? [.. Addresses(), .. route.List(batch => batch.DumpAddresses(AddressFamily.InterNetworkV6), RouteParsers.Address)]
        : Addresses();

    /// <summary>Whether the host has the address; null means every address.</summary>
    internal bool HasAddress(IPAddress? address) =>
        address is null || IPAddress.IsLoopback(address)
        || Addresses(address.AddressFamily == AddressFamily.InterNetworkV6).Any(own => own.Address.Equals(address));

    /// <summary>Whether other machines can reach the host over IPv6, and not over IPv4.</summary>
    internal bool LacksIpv4(IReadOnlyList<LinkInfo> links) =>
        !new HostLinks(links, Addresses(), []).Has(AddressFamily.InterNetwork)
        && new HostLinks(links, Addresses(withIpv6: true), []).Has(AddressFamily.InterNetworkV6);

    /// <summary>The MTU of the link that the default route uses.</summary>
    internal int UplinkMtu() => Uplink()?.Mtu ?? DefaultMtu;

    /// <summary>Creates the bridge, or the missing parts of it, and returns its interface index.</summary>
    /// <exception cref="NetworkException">The link with this name is not a bridge.</exception>
    internal int EnsureBridge(string name, HostNetwork network, int mtu)
    {
        var link = Links().FirstOrDefault(candidate => candidate.Name == name);
        if (link is null)
        {
            var create = new NetlinkBatch();
            create.CreateBridge(name, LinkNames.Mac(network.Subnets[0].Gateway), mtu);
            create.SetAlias(name, names.Alias(network));
            create.SetNoLinkLocal(name);
            create.SetUp(name);
            route.Execute(create, Errno.EAFNOSUPPORT);
            link = Links().First(candidate => candidate.Name == name);
        }
        else if (link.Kind != "bridge")
            throw new NetworkException(
                $"network {network.Name}: the host's interface {name} is not a bridge: choose another name with {BridgeOptions.Name}");

        var (isOwn, hasIpv6) = (names.IsOwn(link.Name, link.Alias), network.Has(AddressFamily.InterNetworkV6));
        if (isOwn)
            Ipv6Bridge.IgnoreAdvertisements(name);
        if (hasIpv6)
            Ipv6Bridge.Enable(name, network, mtu);
        var there = Addresses(hasIpv6).Where(address => address.Link == link.Index).Select(address => address.Address).ToHashSet();
        if (isOwn && Ipv6Bridge.NeedsLinkLocal(network) && !there.Contains(Ipv6Bridge.LinkLocal))
            Change(batch => batch.AddAddress(link.Index, Ipv6Bridge.LinkLocal, Ipv6Bridge.LinkLocalPrefix));
        foreach (var subnet in network.BridgeSubnets.Where(subnet => !there.Contains(subnet.Gateway)))
        {
            var address = new NetlinkBatch();
            address.AddAddress(link.Index, subnet.Gateway, subnet.Prefix.PrefixLength, Broadcast(subnet.Prefix));
            address.SetUp(link.Index);
            route.Execute(address);
        }

        EnsureSettings(name);
        return link.Index;
    }

    /// <summary>Repairs a bridge of this instance, whatever is wrong with it, and returns its interface index.</summary>
    internal int RepairBridge(string name, HostNetwork network, int mtu)
    {
        var hasIpv6 = network.Has(AddressFamily.InterNetworkV6);
        if (hasIpv6 && FindLink(name) is { Kind: "bridge", Mtu: < Ipv6Bridge.MinMtu })
            Change(first => first.SetMtu(name, mtu)); // the link takes no IPv6 address before
        var index = EnsureBridge(name, network, mtu);
        var batch = new NetlinkBatch();
        batch.SetMtu(name, mtu);
        // Setting a MAC, even the same one, deletes the link's static neighbours.
        if (LinkNames.Mac(network.Subnets[0].Gateway) is var mac && !mac.Equals(FindLink(name)?.Mac))
            batch.SetMac(name, mac);
        batch.SetUp(name);
        foreach (var subnet in network.BridgeSubnets)
            batch.AddAddress(index, subnet.Gateway, subnet.Prefix.PrefixLength, Broadcast(subnet.Prefix));
        route.Execute(batch, Errno.EEXIST);
        var routed = Routes(hasIpv6).Where(entry => entry.Link == index && entry.Gateway is null).Select(entry => entry.Destination);
        foreach (var prefix in network.BridgeSubnets.Select(subnet => subnet.Prefix).Except(routed))
            Change(more => more.PrependLinkRoute(prefix, index));
        return index;
    }

    /// <summary>Corrects a bridge's sysctls, which udev overwrites on every new link. Returns whether one was wrong.</summary>
    internal static bool EnsureSettings(string bridge) => NetSysctl.Ensure(NetSysctl.OfLink(bridge, "route_localnet"), "1")
        // A container on two networks sends its replies by the default route, so they may come in by the other bridge.
        | NetSysctl.Ensure(NetSysctl.OfLink(bridge, "rp_filter"), "2");

    /// <summary>Sends requests about links and routes.</summary>
    internal void Change(Action<NetlinkBatch> write)
    {
        var batch = new NetlinkBatch();
        write(batch);
        route.Execute(batch);
    }

    /// <summary>The first address of a link, with its subnet; null if the link does not exist or has no address.</summary>
    internal Subnet? SubnetOf(string link)
    {
        var index = Links().FirstOrDefault(candidate => candidate.Name == link)?.Index;
        return Addresses().FirstOrDefault(address => address.Link == index) is { } address
            ? new Subnet(NetworkOf(address), address.Address)
            : null;
    }

    /// <summary>Deletes the link if this instance has made it.</summary>
    internal void DeleteOwnLink(string name)
    {
        if (Links().FirstOrDefault(link => link.Name == name) is { } link && names.IsOwn(link.Name, link.Alias))
            DeleteLink(name);
    }

    internal void CreateVeth(VethPair pair, BridgePortOptions options, SafeFileHandle peerNamespace)
    {
        try
        {
            MakeVeth(pair, options, peerNamespace);
        }
        catch (LinuxException left) when (left.Errno == Errno.EEXIST)
        {
            // Left from the container's last run: the kernel removes namespaces and their links asynchronously and has not reached this one
            // yet.
            DeleteLink(pair.Name);
            MakeVeth(pair, options, peerNamespace);
        }
    }

    /// <summary>Moves a link that a plugin has made into a container's namespace. There it is down until it is configured.</summary>
    /// <param name="mac">The MAC that it gets; <see cref="PhysicalAddress.None"/>: it keeps its own.</param>
    /// <returns>The link's MAC.</returns>
    /// <exception cref="NetworkException">The host has no such link.</exception>
    internal PhysicalAddress MoveLink(string name, string newName, SafeFileHandle ns, PhysicalAddress mac)
    {
        var link = Links().FirstOrDefault(candidate => candidate.Name == name)
            ?? throw new NetworkException($"the network's driver named the interface {name}, which does not exist on this host")
            {
                Fault = NetworkFault.PluginFailed,
            };
        var batch = new NetlinkBatch();
        batch.MoveLink(link.Index, newName, ns, mac.Equals(PhysicalAddress.None) ? null : mac);
        route.Execute(batch);
        return mac.Equals(PhysicalAddress.None) ? link.Mac ?? mac : mac;
    }

    /// <summary>Detaches a link from its bridge; does nothing if the link does not exist.</summary>
    internal void Unplug(string name)
    {
        var batch = new NetlinkBatch();
        batch.ClearMaster(name);
        route.Execute(batch, Errno.ENODEV);
    }

    /// <summary>Deletes a link; false when there was none.</summary>
    internal bool DeleteLink(string name)
    {
        var batch = new NetlinkBatch();
        batch.DeleteLink(name);
        return route.TryExecute(batch) switch
        {
            null => true,
            { Errno: Errno.ENODEV } => false,
            var error => throw error,
        };
    }

    /// <summary>A number that grows with every change of any rule on the host.</summary>
    internal uint RulesGeneration() => NftDump.Generation(netfilter);

    /// <summary>Whether this instance's rules exist. Loading a firewall again often begins with the removal of all rules.</summary>
    internal bool HasRules(AddressFamily family) => NftDump.Chains(netfilter, family).Any(chain => chain.Table == names.Table);

    /// <summary>Lets the bridges' packets pass other programs' firewalls.</summary>
    /// <param name="named">Bridges whose names the user has chosen.</param>
    internal void AdmitThroughForeignRules(ImmutableArray<string> named, ILogger log) =>
        foreign.Admit(Uplink()?.Name ?? "eth0", named, log);

    internal void WithdrawFromForeignRules() => foreign.Withdraw();

    /// <summary>
    /// Deletes the conntrack entries of UDP flows to the ports that lead to a removed backend, or to the host itself from before the port
    /// was published. The rules then decide again.
    /// </summary>
    internal void FlushUdpFlows(ImmutableArray<LostBackends> ports, AddressFamily family)
    {
        var changed = ports.Where(port => port.Port.Protocol == PortProtocol.Udp)
            .ToDictionary(port => port.Port.Port, port => port.Backends);
        if (changed.Count == 0)
            return;
        var own = Addresses(family == AddressFamily.InterNetworkV6).Select(address => address.Address).ToHashSet();
        Conntrack.Flush(netfilter, flow => flow.Protocol == NftExpressions.Udp
            && changed.TryGetValue(flow.OriginalPort, out var gone) && (gone.Contains(flow.ReplySource) || own.Contains(flow.ReplySource)),
            family);
    }

    /// <summary>
    /// Deletes the conntrack entries of TCP connections to the ports that a removed backend never replied to, so that the rules decide
    /// again.
    /// </summary>
    internal void FlushUnreplied(ImmutableDictionary<int, ImmutableHashSet<IPAddress>> ports, AddressFamily family) =>
        Conntrack.FlushUnreplied(netfilter, flow => flow.Protocol == NftExpressions.Tcp
            && ports.TryGetValue(flow.OriginalPort, out var gone) && gone.Contains(flow.ReplySource), family);

    internal void Apply(NetlinkBatch rules) => netfilter.Execute(rules);

    private LinkInfo? FindLink(Action<NetlinkBatch> request)
    {
        try
        {
            return route.List(request, RouteParsers.Link).FirstOrDefault();
        }
        catch (LinuxException missing) when (missing.Errno == Errno.ENODEV)
        {
            return null;
        }
    }

    private void MakeVeth(VethPair pair, BridgePortOptions options, SafeFileHandle peerNamespace)
    {
        var batch = new NetlinkBatch();
        batch.CreateVeth(pair, peerNamespace);
        batch.SetPort(pair.Name, options);
        batch.SetNoLinkLocal(pair.Name);
        batch.SetUp(pair.Name);
        route.Execute(batch, Errno.EAFNOSUPPORT);
    }

    private LinkInfo? Uplink() => UplinkOf(Routes()) ?? UplinkOf(Routes(withIpv6: true));

    /// <summary>Routes that refuse packets name the loopback in IPv6.</summary>
    private LinkInfo? UplinkOf(IEnumerable<RouteInfo> routes) =>
        routes.FirstOrDefault(candidate => candidate.Destination.PrefixLength == 0)?.Link is { } uplink
            ? Links().FirstOrDefault(link => link.Index == uplink && link.Name != "lo")
            : null;

    internal static IPNetwork NetworkOf(AddressInfo address)
    {
        var bytes = address.Address.GetAddressBytes();
        for (var bit = address.PrefixLength; bit < 32; bit++)
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return new IPNetwork(new IPAddress(bytes), address.PrefixLength);
    }

    private static IPAddress? Broadcast(IPNetwork network)
    {
        if (network.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6)
            return null;
        var bytes = network.BaseAddress.GetAddressBytes();
        for (var bit = network.PrefixLength; bit < 32; bit++)
            bytes[bit / 8] |= (byte)(0x80 >> (bit % 8));
        return new IPAddress(bytes);
    }
}
