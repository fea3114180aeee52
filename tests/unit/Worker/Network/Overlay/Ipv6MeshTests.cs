using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class Ipv6MeshTests
{
    private static readonly IPAddress Local = IPAddress.Parse("192.0.2.1"), Peer = IPAddress.Parse("192.0.2.2");
    private static readonly IPAddress Task4 = IPAddress.Parse("10.0.1.7"), Task6 = IPAddress.Parse("fd00::7");

    private static readonly TunnelTable Table = new()
    {
        Local = Local, Port = 4789, Peers = [Peer], Networks = [new("front", 4097) { HasIpv6 = true }],
        Endpoints = [new("front", Task4, Peer), new("front", Task6, Peer) { Ipv4 = Task4 }],
    };

    [Fact]
    public void A_host_has_entries_only_for_its_own_networks_with_IPv6_or_for_backends_with_it()
    {
        Assert.True(Ipv6MeshPlan.Desired(Table with { Networks = [new("front", 4097)], Endpoints = [Table.Endpoints[0]] }).IsEmpty);
        Assert.Equal([Peer], Ipv6MeshPlan.Desired(Table with { Endpoints = [] }).Peers);
        Assert.Equal([new TunnelRoute(Task6, Peer)], Ipv6MeshPlan.Desired(Table with { Networks = [] }).Routes);
    }

    [Fact]
    public void An_interface_with_both_families_has_one_forwarding_entry_and_two_neighbours()
    {
        var bridges = new Dictionary<string, string>(StringComparer.Ordinal) { ["front"] = "bridge" };
        var desired = TunnelEntries.Desired(Table, bridges, TunnelEntries.None);
        Assert.Equal(
            [new TunnelNeighbour(4097, Task4, Peer), new(4097, Task6, IPAddress.None) { Ipv4 = Task4 }],
            desired.Neighbours.OrderBy(entry => entry.Address.AddressFamily));
        Assert.Equal([new TunnelRoute(Task4, Peer)], desired.Routes);
    }

    [Fact]
    public void On_a_narrow_IPv4_path_only_tunnels_with_IPv6_keep_its_smallest_MTU()
    {
        var table = Table with { Networks = [.. Table.Networks, new("back", 4098)] };
        Assert.Equal(1280, table.MtuOf("front", 1230));
        Assert.Equal(1450, table.MtuOf("front", 1450));
        Assert.Equal(1230, table.MtuOf("back", 1230));
        Assert.Equal(1280, Ipv6Mtu.Raise(table, TunnelEntries.MeshId, 1230));
        Assert.Equal(1210, (table with { Path = new(Local, IPAddress.Parse("2001:db8::1")) }).MtuOf("front", 1210));
    }

    [Fact]
    public void A_peer_is_intact_only_with_its_neighbour_its_route_and_its_rule()
    {
        var hop = Ipv6MeshPlan.AddressOf(Peer);
        Assert.Equal("fd6f:7263:6800:1000::c000:202", hop.ToString());
        var all = new Ipv6MeshDrift(
            [new(NeighbourKind.Arp, 1, hop, LinkNames.Mac(Peer), IsStatic: true)],
            [new(new(IPAddress.IPv6Any, 0), 1, hop) { Table = TunnelRouting.Mark(Peer) }], [Ipv6MeshDrift.RuleOf(Peer)]);
        Assert.Equal([Peer], all.Classify(Local, []).Intact.Peers);
        Assert.All<Ipv6MeshDrift>([all with { Neighbours = [] }, all with { Routes = [] }, all with { Rules = [] }], damaged =>
        {
            var (intact, found) = damaged.Classify(Local, []);
            Assert.Empty(intact.Peers);
            Assert.Equal([Peer], found.Peers);
        });
    }

    [Fact]
    public void The_routing_rule_of_another_instance_is_left_alone()
    {
        var dump = new Ipv6MeshDrift([], [], [Ipv6MeshDrift.RuleOf(Peer)]);
        Assert.Empty(dump.Classify(Local, []).Found.Peers);
        Assert.Equal([Peer], dump.Classify(Local, [Peer]).Found.Peers);
    }
}
