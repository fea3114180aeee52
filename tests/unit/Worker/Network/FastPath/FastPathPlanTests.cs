using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.FastPath;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network.FastPath;

public sealed class FastPathPlanTests
{
    private static readonly LinkNames Names = new("abcdef");
    private static readonly HostSegment Segment = new(new("eth0", 2), IPNetwork.Parse("192.0.2.0/24"));
    private static readonly IPAddress Near = IPAddress.Parse("192.0.2.2"), Far = IPAddress.Parse("198.51.100.2");

    [Fact]
    public void Only_a_network_whose_tunnel_is_on_its_bridge_has_a_fast_path()
    {
        var table = new TunnelTable { Networks = [new("a", 4100), new("detached", 4101), new("local", 4102)] };
        var links = Links(4100).Append(new(11, Names.Tunnel(4101), "vxlan", 1, 1450, Master: 0, ""));
        Assert.Equal(["a"], FastPathPlan.Networks(Names, table, links.ToDictionary(l => l.Name, StringComparer.Ordinal), Segment).Keys);
    }

    [Fact]
    public void Only_hosts_on_the_segment_are_reached_without_the_tunnel() =>
        Assert.Equal([Near, null], NextHops(new("a", 4100) { IsRouted = true }));

    [Fact]
    public void A_network_that_is_not_routed_or_is_encrypted_stays_in_its_tunnel()
    {
        Assert.Equal([null, null], NextHops(new("a", 4100)));
        Assert.Equal([null, null], NextHops(new("a", 4100) { IsRouted = true, IsEncrypted = true }));
    }

    [Fact]
    public void A_host_stops_routing_when_encryption_is_asked_for_and_stops_accepting_when_it_uses_WireGuard()
    {
        var path = new TunnelPath(Near, Near) { Inner = IPAddress.Parse("241.0.0.2") };
        Assert.True(Entry(path) is { Address: not null, NextHop: null });
        Assert.True(Entry(path with { IsInnerUsed = true }) is { Address: null, NextHop: null });

        static RemoteEntry Entry(TunnelPath path)
        {
            var table = Table(new("a", 4100) { IsRouted = true }) with { Paths = [path], WireGuard = new(new()) };
            return FastPathPlan.Remote(Networks(table), table, Segment).MinBy(entry => $"{entry.Mac}", StringComparer.Ordinal);
        }
    }

    [Fact]
    public void Containers_with_the_same_MAC_are_left_to_the_bridge()
    {
        var networks = Networks(new() { Networks = [new("a", 4100)] });
        var local = FastPathPlan.Local(networks, [Interface(2, "02-00-00-00-00-01"), Interface(3, "02-00-00-00-00-01"),
            Interface(4, "02-00-00-00-00-02")]);
        Assert.Equal(4, Assert.Single(local).Veth.Index);
    }

    [Fact]
    public void Equal_entries_need_no_transaction_and_a_new_device_replaces_those_of_its_network()
    {
        var table = Table(new("a", 4100));
        Assert.Null(FastPathRules.Change(Names, Entries(10), Entries(10)));
        Assert.NotNull(FastPathRules.Change(Names, Entries(10), Entries(12)));
        Assert.Empty(Entries(10).Remote.Intersect(Entries(12).Remote));

        FastPathEntries Entries(int tunnel)
        {
            var networks = Networks(table, tunnel);
            var local = FastPathPlan.Local(networks, [Interface(2, "02-00-00-00-00-01")]);
            return new(networks, local, FastPathPlan.Remote(networks, table, null));
        }
    }

    private static TunnelTable Table(TunnelNetwork network) => new()
    {
        Local = IPAddress.Parse("192.0.2.1"), Peers = [Near, Far], Networks = [network],
        Endpoints = [new("a", IPAddress.Parse("10.0.0.5"), Near), new("a", IPAddress.Parse("10.0.0.6"), Far)],
    };

    private static IEnumerable<IPAddress?> NextHops(TunnelNetwork network) =>
        FastPathPlan.Remote(Networks(Table(network)), Table(network), Segment).OrderBy(entry => $"{entry.Mac}", StringComparer.Ordinal)
            .Select(entry => entry.NextHop);

    private static Dictionary<string, FastNetwork> Networks(TunnelTable table, int tunnel = 10) =>
        FastPathPlan.Networks(Names, table, Links(4100, tunnel).ToDictionary(link => link.Name, StringComparer.Ordinal), Segment);

    private static LinkInfo[] Links(int vxlan, int tunnel = 10) =>
        [new(9, "bridge", "bridge", 1, 1450, 0, ""), new(tunnel, Names.Tunnel(vxlan), "vxlan", 1, 1450, 9, "")];

    private static (EndpointInfo, FastLink) Interface(int number, string mac) => (
        new()
        {
            NetworkId = "a", InterfaceName = "eth0", Address = new([10, 0, 0, (byte)number]), PrefixLength = 24,
            Mac = PhysicalAddress.Parse(mac),
        },
        new($"veth{number}", number));
}
