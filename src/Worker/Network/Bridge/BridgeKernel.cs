using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The host's links, addresses, sysctls and rules. Used only by the thread that is inside the host's network namespace.</summary>
internal sealed class BridgeKernel : IDisposable
{
    private const int DefaultMtu = 1500;
    private const string Forwarding = "net/ipv4/ip_forward";

    /// <summary>Releases before 0.4 switched ip_forward on, and left this mark on their bridges.</summary>
    private const string ForwardingMark = "(ip_forward was 0)";
    private static readonly bool HasIpv6 = Directory.Exists("/proc/sys/net/ipv6/conf");

    private readonly NetlinkSocket route = NetlinkSocket.Open(NetlinkFamily.Route);
    private readonly NetlinkSocket netfilter;
    private readonly LinkNames names;
    private readonly ForeignForwarding foreign;

    internal BridgeKernel(LinkNames names)
    {
        this.names = names;
        netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        foreign = new ForeignForwarding(netfilter, names);
    }

    internal ForeignForwarding Foreign => foreign;

    internal IReadOnlyList<LinkInfo> Links() => route.List(LinkMessages.DumpLinks, RouteParsers.Link);

    internal IReadOnlyList<RouteInfo> Routes() => route.List(AddressMessages.DumpRoutes, RouteParsers.Route);

    internal IReadOnlyList<AddressInfo> Addresses() => route.List(AddressMessages.DumpAddresses, RouteParsers.Address);

    /// <summary>Whether the host has the address; null means every address.</summary>
    internal bool HasAddress(IPAddress? address) =>
        address is null || IPAddress.IsLoopback(address) || Addresses().Any(own => own.Address.Equals(address));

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
            if (HasIpv6)
                create.SetNoLinkLocal(name);
            create.SetUp(name);
            route.Execute(create);
            link = Links().First(candidate => candidate.Name == name);
        }
        else if (link.Kind != "bridge")
            throw new NetworkException(
                $"network {network.Name}: the host's interface {name} is not a bridge: choose another name with {BridgeOptions.Name}");

        var there = Addresses().Where(address => address.Link == link.Index).Select(address => address.Address).ToHashSet();
        foreach (var subnet in network.Subnets.Where(subnet => !there.Contains(subnet.Gateway)))
        {
            var address = new NetlinkBatch();
            address.AddAddress(link.Index, subnet.Gateway, subnet.Prefix.PrefixLength, Broadcast(subnet.Prefix));
            address.SetUp(link.Index);
            route.Execute(address);
        }

        WriteSysctl($"net/ipv4/conf/{name}/route_localnet", "1");
        // A container on two networks sends its answers by the default route, so they may come in by the other bridge.
        WriteSysctl($"net/ipv4/conf/{name}/rp_filter", "2");
        return link.Index;
    }

    /// <summary>The first address of a link, with its subnet; null if the link does not exist or has no address.</summary>
    internal Subnet? SubnetOf(string link)
    {
        var index = Links().FirstOrDefault(candidate => candidate.Name == link)?.Index;
        return Addresses().FirstOrDefault(address => address.Link == index) is { } address
            ? new Subnet(NetworkOf(address), address.Address)
            : null;
    }

    /// <summary>Deletes the bridge if this instance has made it.</summary>
    internal void DeleteBridge(string name)
    {
        if (Links().FirstOrDefault(link => link.Name == name) is { } link && names.IsOwn(link.Name, link.Alias))
            DeleteLink(name);
    }

    /// <summary>Keeps a bridge port from exchanging frames with other such ports. The host is still reachable.</summary>
    internal void Isolate(string name)
    {
        var batch = new NetlinkBatch();
        batch.SetIsolated(name);
        route.Execute(batch);
    }

    internal void CreateVeth(VethPair pair, SafeFileHandle peerNamespace)
    {
        try
        {
            MakeVeth(pair, peerNamespace);
        }
        catch (LinuxException left) when (left.Errno == Errno.EEXIST)
        {
            // Left from the container's last run: the kernel removes namespaces and their links asynchronously and has not reached this one
            // yet.
            DeleteLink(pair.Name);
            MakeVeth(pair, peerNamespace);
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
    internal bool HasRules() => NftDump.Chains(netfilter).Any(chain => chain.Table == names.Table);

    /// <summary>Lets the bridges' packets pass other programs' firewalls.</summary>
    /// <param name="named">Bridges whose names the user has chosen.</param>
    internal void AdmitThroughForeignRules(ImmutableArray<string> named, ILogger log) =>
        foreign.Admit(Uplink()?.Name ?? "eth0", named, log);

    internal void WithdrawFromForeignRules() => foreign.Withdraw();

    /// <summary>
    /// Deletes the conntrack entries of UDP flows to the ports that lead to a removed backend, or to the host itself from before the port
    /// was published. The rules then decide again.
    /// </summary>
    internal void ForgetFlows(ImmutableArray<LostBackends> ports)
    {
        var changed = ports.Where(port => port.Port.Protocol == PortProtocol.Udp)
            .ToDictionary(port => port.Port.Port, port => port.Backends);
        if (changed.Count == 0)
            return;
        var own = Addresses().Select(address => address.Address).ToHashSet();
        Conntrack.Forget(netfilter, flow => flow.Protocol == NftExpressions.Udp
            && changed.TryGetValue(flow.AskedPort, out var gone) && (gone.Contains(flow.Answerer) || own.Contains(flow.Answerer)));
    }

    /// <summary>
    /// Deletes the conntrack entries of TCP connections to the ports that a removed backend never answered, so that the rules decide again.
    /// </summary>
    internal void ForgetUnanswered(ImmutableDictionary<int, ImmutableHashSet<IPAddress>> ports) => Conntrack.ForgetUnanswered(
        netfilter, flow =>
            flow.Protocol == NftExpressions.Tcp && ports.TryGetValue(flow.AskedPort, out var gone) && gone.Contains(flow.Answerer));

    internal void Apply(NetlinkBatch rules) => netfilter.Execute(rules);

    /// <summary>
    /// Lets the host forward its containers' packets. ip_forward stays as the operator has set it: where it is off, each link has its own
    /// switch, and <see cref="RuleSet"/> drops packets between links of others. So the host becomes a router only when its operator
    /// switches ip_forward on.
    /// </summary>
    /// <param name="named">This instance's bridges whose names the user has chosen.</param>
    /// <returns>What the rules have to know about it.</returns>
    internal ForeignLinks EnableForwarding(ImmutableArray<string> named)
    {
        if (ReadSysctl(Forwarding) == "1")
            return ForeignLinks.Routed;
        foreach (var link in LinkSwitches().Where(link => ReadSysctl(link) != "1"))
            WriteSysctl(link, "1");
        var bridges = Links().Where(link => link.Kind == "bridge" && !link.Name.StartsWith(LinkNames.Common, StringComparison.Ordinal))
            .ToList();
        var containers = bridges.Where(link => named.Contains(link.Name) || LinkNames.IsOfAny(link.Name, link.Alias)).ToList();
        return new(IsRouter: false, [.. bridges.Except(containers).Select(link => link.Name)], [.. containers.Select(link => link.Name)]);
    }

    /// <summary>Whether an earlier release has switched ip_forward on.</summary>
    internal bool WasSwitchedOn() => Links().Any(link => link.Alias.EndsWith(ForwardingMark, StringComparison.Ordinal));

    /// <param name="wasSwitchedOn">See <see cref="WasSwitchedOn"/>.</param>
    internal static void DisableForwarding(bool wasSwitchedOn)
    {
        if (wasSwitchedOn)
            WriteSysctl(Forwarding, "0");
        else if (ReadSysctl(Forwarding) == "0")
            LinkSwitches().ToList().ForEach(link => WriteSysctl(link, "0"));
    }

    public void Dispose()
    {
        route.Dispose();
        netfilter.Dispose();
    }

    private void MakeVeth(VethPair pair, SafeFileHandle peerNamespace)
    {
        var batch = new NetlinkBatch();
        batch.CreateVeth(pair, peerNamespace);
        batch.SetHairpin(pair.Name);
        if (HasIpv6)
            batch.SetNoLinkLocal(pair.Name);
        batch.SetUp(pair.Name);
        route.Execute(batch);
    }

    private LinkInfo? Uplink() => Routes().FirstOrDefault(candidate => candidate.Destination.PrefixLength == 0)?.Link is { } uplink
        ? Links().FirstOrDefault(link => link.Index == uplink)
        : null;

    /// <summary>
    /// The switches of all links by which packets come, and of links that are still to come. Packets of a container's own link come by its
    /// bridge.
    /// </summary>
    private static IEnumerable<string> LinkSwitches() =>
        Directory.EnumerateDirectories("/proc/sys/net/ipv4/conf").Select(folder => Path.GetFileName(folder))
        .Where(link => link != "all" && !LinkNames.IsVeth(link)).Select(link => $"net/ipv4/conf/{link}/forwarding");

    private static IPNetwork NetworkOf(AddressInfo address)
    {
        var bytes = address.Address.GetAddressBytes();
        for (var bit = address.PrefixLength; bit < 32; bit++)
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return new IPNetwork(new IPAddress(bytes), address.PrefixLength);
    }

    private static IPAddress Broadcast(IPNetwork network)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        for (var bit = network.PrefixLength; bit < 32; bit++)
            bytes[bit / 8] |= (byte)(0x80 >> (bit % 8));
        return new IPAddress(bytes);
    }

    // Below /proc/sys/net the kernel shows the calling thread's namespace.
    private static string ReadSysctl(string name) => File.ReadAllText("/proc/sys/" + name).Trim();

    private static void WriteSysctl(string name, string value) => File.WriteAllText("/proc/sys/" + name, value);
}
