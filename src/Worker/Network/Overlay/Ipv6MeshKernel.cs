using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The mesh device's IPv6 address, entries and rules. Used only by the thread inside the host's network namespace.</summary>
internal sealed class Ipv6MeshKernel(LinkNames names, NetlinkSocket route, NetlinkSocket netfilter)
{
    private const AddressFamily Family = AddressFamily.InterNetworkV6;

    private string Mesh => names.Tunnel(TunnelEntries.MeshId);

    private IEnumerable<RoutingRule> Bypass => TunnelRouting.Bypass(Mesh).Select(rule => rule with { Family = Family });

    internal LinkInfo? FindDevice() => route.List(LinkMessages.DumpLinks, RouteParsers.Link).Find(link => link.Name == Mesh);

    internal void SetMtu(int mtu)
    {
        var batch = new NetlinkBatch();
        batch.SetMtu(Mesh, mtu);
        route.Execute(batch);
    }

    internal Ipv6MeshDrift Dump(int? mesh) => new(
        mesh is null ? [] : route.List(batch => batch.DumpNeighbours(Family), RouteParsers.Neighbour).FindAll(entry => entry.Link == mesh),
        mesh is not { } index ? [] : route.List(batch => batch.DumpRoutes(index, Family), RouteParsers.RouteOfAnyTable),
        route.List(batch => RoutingRuleMessages.Dump(batch, Family), RoutingRuleMessages.Parse));

    /// <summary>Switches IPv6 on for the device, whatever the host's default is. Returns whether a setting was wrong.</summary>
    internal bool EnsureSettings() =>
        NetSysctl.Ensure(NetSysctl.OfLink(Mesh, "accept_ra", Family), "0")
        | NetSysctl.Ensure(NetSysctl.OfLink(Mesh, "disable_ipv6", Family), "0");

    /// <summary>Creates what is missing of the device's address and of the routing rules that concern no single peer.</summary>
    internal void Enable(int mesh, IPAddress local)
    {
        EnsureSettings();
        var batch = new NetlinkBatch();
        var address = Ipv6MeshPlan.AddressOf(local);
        if (!OwnAddresses(mesh).Exists(found => found.Address.Equals(address)))
            batch.AddAddress(mesh, address, NetworkFamilies.MeshSubnet.PrefixLength);
        foreach (var rule in Bypass)
            batch.Add(rule);
        route.Execute(batch, Errno.EEXIST);
    }

    /// <summary>Undoes <see cref="Enable"/> and <see cref="ReplaceRules"/>.</summary>
    internal void Disable(int? mesh)
    {
        // A deletion delays the next change by a kernel grace period.
        if (NftDump.Chains(netfilter, Family).Any(chain => chain.Table == Ipv6MeshRules.Table(names)))
            netfilter.Execute(Ipv6MeshRules.Delete(names));
        var batch = new NetlinkBatch();
        foreach (var address in mesh is { } index ? OwnAddresses(index) : [])
            batch.DeleteAddress(address);
        foreach (var rule in Bypass)
            batch.Delete(rule);

        // A kernel without routing rules for IPv6 has none to delete.
        route.Execute(batch, Errno.ENOENT, Errno.EAFNOSUPPORT);
    }

    internal void ReplaceRules(IPAddress local) => netfilter.Execute(Ipv6MeshRules.Rebuild(names, local));

    internal void SetPeerRules(IEnumerable<IPAddress> peers) => netfilter.Execute(Ipv6MeshRules.SetPeers(names, peers));

    internal void Add(Ipv6MeshEntries more, int mesh, IPAddress local)
    {
        var batch = new NetlinkBatch();
        foreach (var peer in more.Peers)
        {
            batch.SetNeighbour(mesh, Ipv6MeshPlan.AddressOf(peer), LinkNames.Mac(peer));
            batch.SetDefaultRoute(TunnelRouting.Mark(peer), mesh, Ipv6MeshPlan.AddressOf(peer));
            batch.Add(Ipv6MeshDrift.RuleOf(peer));
        }

        foreach (var entry in more.Routes)
            batch.SetRoute(entry.Address, mesh, Ipv6MeshPlan.AddressOf(entry.Peer), Ipv6MeshPlan.AddressOf(local));
        route.Execute(batch, Errno.EEXIST);
    }

    /// <param name="mesh">Null if the device is gone, and with it all entries but the routing rules.</param>
    internal void Remove(Ipv6MeshEntries gone, int? mesh)
    {
        var batch = new NetlinkBatch();
        foreach (var peer in gone.Peers)
            batch.Delete(Ipv6MeshDrift.RuleOf(peer));
        if (mesh is { } index)
        {
            foreach (var entry in gone.Routes)
                batch.DeleteRoute(entry.Address, index);
            foreach (var peer in gone.Peers)
            {
                batch.DeleteDefaultRoute(TunnelRouting.Mark(peer), index, Family);
                batch.DeleteNeighbour(index, Ipv6MeshPlan.AddressOf(peer));
            }
        }

        route.Execute(batch, Errno.ENOENT, Errno.ESRCH, Errno.ENODEV);
    }

    private List<AddressInfo> OwnAddresses(int mesh) => route.List(batch => batch.DumpAddresses(Family), RouteParsers.Address)
        .FindAll(found => found.Link == mesh && Ipv6MeshPlan.NumberOf(found.Address) is not null);
}
