using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The tunnels' devices, entries, routes and rules. Used only by the thread that is inside the host's network namespace.</summary>
internal sealed class TunnelKernel(LinkNames names, NetlinkSocket route, NetlinkSocket netfilter)
{
    internal Ipv6MeshKernel Ipv6 { get; } = new(names, route, netfilter);

    internal OwnNeighbourChanges Written { get; } = new();

    private string Mesh => names.Tunnel(TunnelEntries.MeshId);

    /// <summary>Without multicast, a tunnel's port of a bridge learns nothing and gets no frames for unknown addresses.</summary>
    internal static BridgePortOptions PortOptions(TunnelTable table, int vxlan) =>
        table.Networks.FirstOrDefault(network => network.Vxlan == vxlan) switch
        {
            { HasMulticast: true } => BridgePortOptions.Default,
            { Floods: true } => BridgePortOptions.NeighbourSuppress | BridgePortOptions.MulticastFlood | BridgePortOptions.BroadcastFlood,
            _ => BridgePortOptions.NeighbourSuppress,
        };

    /// <summary>The size of the largest packet that fits into a tunnel; null: no link has the bound address.</summary>
    internal int? Mtu(PeerPathPlan paths) => Underlay(paths.Bound) is { } link ? paths.MtuOver(link.Mtu) : null;

    /// <summary>The link that has the address.</summary>
    internal LinkInfo? Underlay(IPAddress local)
    {
        var link = route.List(batch => batch.DumpAddresses(local.AddressFamily), RouteParsers.Address)
            .Find(address => address.Address.Equals(local))?.Link;
        return link is null ? null : Links().Find(candidate => candidate.Index == link);
    }

    internal TunnelDump Dump()
    {
        var links = Links();
        var devices = links.FindAll(link => names.VxlanOf(link.Name) is not null);
        var mesh = devices.Find(link => link.Name == Mesh);
        return new(
            links,
            [
                .. devices.Count == 0 ? []
                    : route.List(batch => batch.DumpNeighbours(AddressFamily.Unspecified), RouteParsers.Neighbour),
                .. devices.SelectMany(link => route.List(batch => batch.DumpForwarding(link.Index), RouteParsers.Neighbour)),
            ],
            mesh is null ? [] : route.List(batch => batch.DumpRoutes(mesh.Index), RouteParsers.RouteOfAnyTable),
            route.List(RoutingRuleMessages.Dump, RoutingRuleMessages.Parse))
        {
            MeshAddresses = mesh is null ? [] : [.. Addresses().Where(found => found.Link == mesh.Index).Select(found => found.Address)],
        };
    }

    /// <summary>Replaces the packet rules, whether or not they exist; null removes them.</summary>
    internal void SetRules(TunnelGuard? guard)
    {
        if (guard is not null)
        {
            AddBypass(); // first: the packet rules mark requests
            netfilter.Execute(TunnelRules.Rebuild(names, guard));
            if (guard.HasIpv6)
                netfilter.Execute(TunnelRules.RebuildIpv6(names, guard));
            else
                DeleteRules(AddressFamily.InterNetworkV6);
            return;
        }

        foreach (var family in IpFamilies.Both)
            DeleteRules(family);
        var batch = new NetlinkBatch();
        foreach (var rule in TunnelRouting.Bypass(Mesh))
            batch.Delete(rule);
        route.Execute(batch, Errno.ENOENT);
    }

    /// <summary>Changes packet rules that exist and differ only in their peers.</summary>
    internal void ChangePeers(TunnelGuard before, TunnelGuard guard)
    {
        netfilter.Execute(TunnelRules.ChangePeers(names, before, guard));
        if (guard.HasIpv6)
            netfilter.Execute(TunnelRules.ChangeIpv6Peers(names, before, guard));
    }

    /// <summary>Creates those of <see cref="TunnelRouting.Bypass"/> that are missing.</summary>
    internal void AddBypass()
    {
        var batch = new NetlinkBatch();
        foreach (var rule in TunnelRouting.Bypass(Mesh))
            batch.Add(rule);
        route.Execute(batch, Errno.EEXIST);
    }

    /// <summary>Corrects the settings of the mesh device, if it exists. Returns whether one was wrong.</summary>
    internal bool EnsureSettings() =>
        // Allows connections from 127.0.0.1 to a published port whose task is on another host.
        NetSysctl.Ensure(NetSysctl.OfLink(Mesh, "route_localnet"), "1")
        // See TunnelRouting.
        | NetSysctl.Ensure(NetSysctl.OfLink(Mesh, "src_valid_mark"), "1")
        // Answers probes for the address of another link. The kernel uses the higher of this value and "all".
        | NetSysctl.Ensure(NetSysctl.OfLink(Mesh, "arp_ignore"), "3");

    /// <summary>Gives each device the largest MTU that the link between the hosts and its bridge allow.</summary>
    internal void FitMtus(int tunnelMtu, TunnelTable table)
    {
        var links = Links();
        var batch = new NetlinkBatch();
        foreach (var device in links.Where(link => names.VxlanOf(link.Name) is not null))
        {
            var max = Ipv6Mtu.Raise(table, names.VxlanOf(device.Name)!.Value, tunnelMtu);
            if (DeviceMtu(max, links.Find(link => link.Index == device.Master)) is var mtu && mtu != device.Mtu)
                batch.SetMtu(device.Name, mtu);
        }

        route.Execute(batch);
    }

    /// <summary>Gives each device its source address, without interrupting it. Returns whether one had another.</summary>
    internal bool FitSources(PeerPathPlan paths)
    {
        var batch = new NetlinkBatch();
        foreach (var device in Links())
        {
            if (names.VxlanOf(device.Name) is { } id && paths.SourceOf(id) is var source
                && !(device.Vxlan?.Local?.Equals(source) ?? PeerPathPlan.IsUnspecified(source)))
                batch.SetVxlanSource(device.Name, source);
        }

        var isChanged = !batch.IsEmpty;
        route.Execute(batch);
        return isChanged;
    }

    internal void Add(TunnelEntries more, IPAddress local, TunnelTable table, PeerPathPlan paths)
    {
        foreach (var tunnel in more.Tunnels)
            Create(tunnel, local, table, paths);
        Fill(more, local);
    }

    internal void Remove(TunnelEntries gone)
    {
        var links = Links().ToDictionary(link => link.Name, StringComparer.Ordinal);
        var batch = new NetlinkBatch();
        var mesh = links.GetValueOrDefault(Mesh);
        foreach (var entry in gone.Routes.Where(_ => mesh is not null))
            batch.DeleteRoute(entry.Address, mesh!.Index);
        foreach (var entry in gone.Neighbours)
        {
            if (!links.TryGetValue(names.Tunnel(entry.Vxlan), out var tunnel))
                continue;
            var mac = LinkNames.Mac(entry.Address);
            if (entry.Ipv4 is null)
            {
                batch.DeleteTunnelEntry(tunnel.Index, mac);
                Written.AddDeleted(new(NeighbourKind.Tunnel, tunnel.Index, null, mac, IsStatic: true));
            }

            if (tunnel.Master == 0)
                continue;
            if (entry.Ipv4 is null)
            {
                batch.DeleteBridgeEntry(tunnel.Index, mac);
                Written.AddDeleted(new(NeighbourKind.Bridge, tunnel.Index, null, mac, IsStatic: true));
            }

            batch.DeleteNeighbour(tunnel.Master, entry.Address);
        }

        foreach (var flood in gone.Floods.Where(flood => links.ContainsKey(names.Tunnel(flood.Vxlan))))
            batch.DeleteTunnelFlood(links[names.Tunnel(flood.Vxlan)].Index, flood.Destination);
        foreach (var (peer, _) in gone.Peers)
        {
            batch.Delete(TunnelRouting.ToPeer(peer));
            if (mesh is null)
                continue;
            batch.DeleteDefaultRoute(TunnelRouting.Mark(peer), mesh.Index);
            batch.DeleteTunnelEntry(mesh.Index, LinkNames.Mac(peer));
            batch.DeleteNeighbour(mesh.Index, peer);
        }

        foreach (var tunnel in gone.Tunnels)
            batch.DeleteLink(names.Tunnel(tunnel.Vxlan));
        // The kernel has already removed the entries of a bridge or device that is gone.
        route.Execute(batch, Errno.ENOENT, Errno.ESRCH, Errno.ENODEV);
    }

    internal static NetworkException AddressMissing(IPAddress local) => new(
        $"no link of this host has the tunnel address {local}. The tunnels start when the link that had it is up and has an address, "
        + "and the leader has stored that address");

    private static int DeviceMtu(int tunnelMtu, LinkInfo? bridge) => Math.Min(tunnelMtu, bridge?.Mtu ?? int.MaxValue);

    private void Create(Tunnel tunnel, IPAddress local, TunnelTable table, PeerPathPlan paths)
    {
        var port = table.PortOf(tunnel.Vxlan);
        var mtu = Ipv6Mtu.Raise(table, tunnel.Vxlan, Mtu(paths) ?? throw AddressMissing(paths.Bound));
        var name = names.Tunnel(tunnel.Vxlan);
        var bridge = tunnel.Bridge.Length == 0 ? null
            : Links().Find(link => link.Name == tunnel.Bridge) ?? throw new NetworkException($"bridge {tunnel.Bridge} no longer exists");
        var batch = new NetlinkBatch();
        batch.CreateStaticVxlan(
            new(name, (uint)tunnel.Vxlan, (ushort)port, paths.SourceOf(tunnel.Vxlan), LinkNames.Mac(local), DeviceMtu(mtu, bridge)));
        batch.SetNoLinkLocal(name);
        if (bridge is not null)
        {
            batch.SetMaster(name, bridge.Index);
            batch.SetPort(name, PortOptions(table, tunnel.Vxlan));
        }

        batch.SetUp(name);
        route.Execute(batch, Errno.EAFNOSUPPORT);
        if (tunnel != TunnelEntries.Mesh)
            return;
        EnsureSettings();
        if (!paths.IsNumberOnMesh)
            return;
        var address = new NetlinkBatch();
        address.AddAddress(Links().Find(link => link.Name == name)?.Index ?? 0, local, 32);
        route.Execute(address);
    }

    private void Fill(TunnelEntries more, IPAddress local)
    {
        var links = Links().ToDictionary(link => link.Name, StringComparer.Ordinal);
        LinkInfo Device(int vxlan) => links.GetValueOrDefault(names.Tunnel(vxlan))
            ?? throw new NetworkException($"tunnel device {names.Tunnel(vxlan)} no longer exists");

        var mesh = Device(TunnelEntries.MeshId).Index;
        var batch = new NetlinkBatch();
        foreach (var (peer, destination) in more.Peers)
        {
            batch.SetTunnelEntry(mesh, LinkNames.Mac(peer), destination);
            batch.SetNeighbour(mesh, peer, LinkNames.Mac(peer));
            batch.SetDefaultRoute(TunnelRouting.Mark(peer), mesh, peer);
            batch.Add(TunnelRouting.ToPeer(peer));
        }

        foreach (var entry in more.Neighbours)
        {
            var tunnel = Device(entry.Vxlan);
            var mac = LinkNames.Mac(entry.Ipv4 ?? entry.Address);
            batch.SetNeighbour(tunnel.Master, entry.Address, mac);
            Written.AddSet(new(NeighbourKind.Arp, tunnel.Master, entry.Address, mac, IsStatic: true));
            if (entry.Ipv4 is not null)
                continue;
            batch.SetBridgeEntry(tunnel.Index, mac);
            Written.AddSet(new(NeighbourKind.Bridge, tunnel.Index, null, mac, IsStatic: true));
            batch.SetTunnelEntry(tunnel.Index, mac, entry.Destination);
            Written.AddSet(new(NeighbourKind.Tunnel, tunnel.Index, entry.Destination, mac, IsStatic: true));
        }

        foreach (var flood in more.Floods)
            batch.AddTunnelFlood(Device(flood.Vxlan).Index, flood.Destination);
        foreach (var entry in more.Routes)
            batch.SetRoute(entry.Address, mesh, entry.Peer, local);
        try
        {
            route.Execute(batch, Errno.EEXIST);
        }
        catch (LinuxException) when (Underlay(local) is null)
        {
            throw AddressMissing(local); // the kernel refuses a route whose source address the host does not have
        }
    }

    /// <summary>A deletion delays the next change by a kernel grace period, so only a table that exists is deleted.</summary>
    private void DeleteRules(AddressFamily family)
    {
        if (NftDump.Chains(netfilter, family).Any(chain => chain.Table == TunnelRules.Table(names)))
            netfilter.Execute(TunnelRules.Delete(names, family));
    }

    private List<AddressInfo> Addresses() => route.List(AddressMessages.DumpAddresses, RouteParsers.Address);

    private List<LinkInfo> Links() => route.List(LinkMessages.DumpLinks, RouteParsers.Link);
}
