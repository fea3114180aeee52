using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>Traffic that another program's firewall drops.</summary>
/// <param name="Subject">A short name, for example <c>2377/tcp</c>.</param>
/// <param name="What">For example <c>connections to port 2377/tcp</c>.</param>
/// <param name="Command">The command that lets it pass.</param>
public sealed record BlockedTraffic(string Subject, string What, string Command);

/// <summary>Finds the traffic of containers and clusters that a firewall drops. It reports only drops of which it is sure.</summary>
public sealed class FirewallCheck(Firewall firewall, HostLinks host)
{
    private const int DefaultClusterPort = 2377;
    private const int DefaultTunnelPort = 4789;
    private const int MaxNamedPeers = 3;

    /// <summary>Checks the usual ports for any sender, and forwarding if a daemon has made a bridge.</summary>
    public ImmutableArray<BlockedTraffic> ForAnyCluster()
    {
        var bridge = host.Links.Select(link => link.Name).FirstOrDefault(LinkNames.IsBridge);
        Flow[] flows =
        [
            ClusterFlow(DefaultClusterPort), TunnelFlow(DefaultTunnelPort), EspFlow,
            WireGuardFlow(WireGuardConfig.DefaultPort), WireGuardFlow(WireGuardConfig.DefaultPort + 1),
        ];
        return
        [
            .. bridge is null ? [] : Forwarded(bridge, LinkNames.PrefixOf(bridge) + "+"),
            .. flows.Select(flow => Dropped(flow, source: null, destination: null) is { } drop ? Report(flow, drop, "") : null)
                .OfType<BlockedTraffic>(),
        ];
    }

    /// <param name="links">The bridge's name, or a beginning of names and a plus sign.</param>
    internal IEnumerable<BlockedTraffic> Forwarded(string bridge, string links) => Merge(
        host.HasIpv6Containers ? IpFamilies.Both : [AddressFamily.InterNetwork], family => Forwarded(bridge, links, family));

    /// <summary>Leaves out a drop of IPv6 that the command for the drop of IPv4 ends too.</summary>
    private static IEnumerable<BlockedTraffic> Merge(
        IEnumerable<AddressFamily> families, Func<AddressFamily, IEnumerable<BlockedTraffic>> check) =>
        families.SelectMany(check, (family, found) => (Family: family, Found: found))
            .DistinctBy(one => (one.Found.Subject, one.Found.Command))
            .Select(one => one.Family == AddressFamily.InterNetworkV6
                ? one.Found with { Subject = one.Found.Subject + " IPv6", What = one.Found.What + " over IPv6" }
                : one.Found);

    private IEnumerable<BlockedTraffic> Forwarded(string bridge, string links, AddressFamily family)
    {
        var (suffix, of) = bridge == links ? ($" {bridge}", $" on bridge {bridge}") : ("", "");
        if (Sure(NftHook.Forward, FirstPacket.Outbound(bridge, host.Uplink) with { Family = family }) is { } outbound)
            yield return new("outbound" + suffix, $"what containers{of} send to other hosts",
                FirewallAdvice.Forwarding(firewall, outbound, links));
        if (Sure(NftHook.Forward, FirstPacket.Published(bridge, host.Uplink) with { Family = family }) is { } inbound)
        {
            // Only StrictForwardPorts makes firewalld drop a rewritten packet, and no zone changes that.
            var command = inbound.Chain is { Table: Firewall.FirewalldTable, Name: "filter_FORWARD_dnat" }
                ? "set StrictForwardPorts=no in /etc/firewalld/firewalld.conf, then run: firewall-cmd --reload"
                : FirewallAdvice.Forwarding(firewall, inbound, links);
            yield return new(NodeCondition.PublishedPortsSubject + suffix, $"connections to published ports{of}", command);
        }
    }

    /// <summary>Checks the traffic from the cluster's other hosts.</summary>
    /// <param name="cluster">The address and port at which other nodes connect to this one, if that is known.</param>
    internal IEnumerable<BlockedTraffic> FromPeers(TunnelTable tunnels, IPEndPoint? cluster)
    {
        var paths = new PeerPathPlan(tunnels);
        var senders = tunnels.Peers.Select(peer => paths.PathOf(peer).Endpoint)
            .Where(sender => sender.AddressFamily == paths.Bound.AddressFamily).Distinct().ToList();
        if (senders.Count == 0)
            yield break;
        if (cluster is not null)
        {
            // The peers are known by their tunnels' addresses. Only managers need the port, so one peer that is admitted suffices.
            var flow = ClusterFlow(cluster.Port);
            IEnumerable<IPAddress?> sources = cluster.Address.Equals(paths.Bound) ? [.. senders] : [null];
            var drops = sources.Select(source => Dropped(flow, source, Own(cluster.Address))).ToList();
            if (drops.TrueForAll(drop => drop is not null))
                yield return Report(flow, drops[0]!, "");
        }

        Flow[] flows = tunnels.IsEncrypted
            ? [TunnelFlow(tunnels.Port), EspFlow, DecryptedFlow(tunnels.EncryptedPort)]
            : [TunnelFlow(tunnels.Port)];
        foreach (var flow in flows.Skip(tunnels.IsWireGuardEnforced ? 1 : 0)) // the tunnels' own port is then used only inside WireGuard
        {
            var dropped = senders.Select(peer => (Peer: peer, Drop: Dropped(flow, peer, Own(paths.Bound))))
                .Where(one => one.Drop is not null).ToList();
            if (dropped.Count == 0)
                continue;
            var more = dropped.Count > MaxNamedPeers ? $" and {dropped.Count - MaxNamedPeers} more" : "";
            var peers = string.Join(", ", dropped.Take(MaxNamedPeers).Select(one => one.Peer));
            yield return Report(flow, dropped[0].Drop!, $" from {peers}{more}");
        }
    }

    /// <summary>Checks the ports of WireGuard for all peers that can be called. A host that only calls out needs no open port.</summary>
    internal IEnumerable<BlockedTraffic> ToWireGuard(TunnelTable tunnels) =>
        from generation in new[] { tunnels.WireGuard?.Status.Current, tunnels.WireGuard?.Status.Next }.OfType<WireGuardGeneration>()
        where tunnels.Path?.WireGuard?.CallsOut != true
        let flow = WireGuardFlow(generation.Port)
        let drop = tunnels.Paths.Where(path =>
                path.WireGuard?.CallsOut == false && path.Endpoint.AddressFamily == (tunnels.Path?.Endpoint ?? path.Endpoint).AddressFamily)
            .Select(path => Dropped(flow, path.Endpoint, Own(tunnels.Path?.Bound ?? tunnels.Path?.Endpoint)))
            .FirstOrDefault(found => found is not null)
        where drop is not null
        select Report(flow, drop, "");

    /// <summary>The datagrams of encrypted tunnels, which pass the firewall once more after IPsec has decrypted them.</summary>
    internal IEnumerable<FirstPacket> Decrypted(TunnelTable tunnels) => tunnels.IsEncrypted
        ? tunnels.Peers.SelectMany(peer => Packets(DecryptedFlow(tunnels.EncryptedPort), peer, Own(tunnels.Local)))
        : [];

    /// <summary>The connections of clients to the proxy's ports.</summary>
    internal IEnumerable<FirstPacket> ProxyClients(IEnumerable<int> ports) =>
        from family in host.Families
        from port in ports
        from packet in Packets(ProxyFlow(port, family), source: null, destination: null)
        select packet;

    internal IEnumerable<BlockedTraffic> ToProxy(IEnumerable<int> ports) => Merge(
        host.Families, family => ports.Select(port => ProxyFlow(port, family))
            .Select(flow => Dropped(flow, source: null, destination: null) is { } drop ? Report(flow, drop, "") : null)
            .OfType<BlockedTraffic>());

    internal IEnumerable<BlockedTraffic> ToVrrpGroups(IEnumerable<VrrpGroup> groups) =>
        from vrrp in groups
        let drop = Sure(NftHook.Input, vrrp.Advertisement)
        where drop is not null
        select new BlockedTraffic(
            $"{VrrpGroup.Protocol} {vrrp.Group}", $"VRRP packets to {vrrp.Group} (this node cannot hold the floating address without them)",
            FirewallAdvice.Input(firewall, drop, VrrpGroup.Protocol, port: null));

    private static Flow ProxyFlow(int port, AddressFamily family) =>
        new("tcp", NftExpressions.Tcp, port, $"connections to port {port}/tcp", "routes need it") { Family = family };

    private static Flow EspFlow => new("esp", NftExpressions.Esp, Port: null, "ESP packets", "encrypted networks need them");

    private static Flow ClusterFlow(int port) =>
        new("tcp", NftExpressions.Tcp, port, $"connections to port {port}/tcp", "nodes of a cluster need it");

    private static Flow TunnelFlow(int port) =>
        new("udp", NftExpressions.Udp, port, $"packets to port {port}/udp", "networks across hosts need it");

    private static Flow WireGuardFlow(int port) =>
        new("udp", NftExpressions.Udp, port, $"packets to port {port}/udp", "the encryption between nodes needs it");

    private static Flow DecryptedFlow(int port) =>
        new("udp", NftExpressions.Udp, port, $"decrypted packets to port {port}/udp", "encrypted networks need it") { IsDecrypted = true };

    /// <summary>Null for an address that the host does not have, as behind NAT.</summary>
    private IPAddress? Own(IPAddress? address) => host.Addresses.Any(own => own.Address.Equals(address)) ? address : null;

    /// <summary>Null if the flow passes by one of the interfaces by which it may arrive.</summary>
    private FirewallDrop? Dropped(Flow flow, IPAddress? source, IPAddress? destination)
    {
        var drops = Packets(flow, source, destination).Select(packet => Sure(NftHook.Input, packet)).ToList();
        return drops.Contains(null) ? null : drops.FirstOrDefault();
    }

    private IEnumerable<FirstPacket> Packets(Flow flow, IPAddress? source, IPAddress? destination)
    {
        var family = (source ?? destination)?.AddressFamily ?? flow.Family ?? host.Families[0];
        return host.Inputs(source, destination, family).Select(link => new FirstPacket(link.Name, Output: "", flow.Protocol)
        {
            Family = family,
            InputIndex = link.Index, Source = source, Destination = destination, Port = flow.Port, IsDecrypted = flow.IsDecrypted,
        });
    }

    private FirewallDrop? Sure(NftHook hook, FirstPacket packet) => firewall.Drops(hook, packet).FirstOrDefault(drop => drop.IsSure);

    private BlockedTraffic Report(Flow flow, FirewallDrop drop, string senders) => new(
        flow.Port is { } port ? $"{port}/{flow.Name}" : flow.Name, $"{flow.What}{senders} ({flow.Purpose})",
        FirewallAdvice.Input(firewall, drop, flow.Name, flow.Port));

    /// <param name="Name">The protocol's name in commands.</param>
    private sealed record Flow(string Name, byte Protocol, int? Port, string What, string Purpose)
    {
        internal bool IsDecrypted { get; init; }

        /// <summary>Null: that of the addresses, or the host's first.</summary>
        internal AddressFamily? Family { get; init; }
    }
}
