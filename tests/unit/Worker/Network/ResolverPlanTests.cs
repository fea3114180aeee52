using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class ResolverPlanTests
{
    [Fact]
    public void Queries_for_other_names_leave_a_container_only_by_a_network_that_leads_out()
    {
        Assert.True(Forwards());
        Assert.True(Forwards("inside", "open"));
        Assert.False(Forwards("inside"));
        Assert.False(Forwards("inside", "missing"));
    }

    [Fact]
    public void A_dns_server_that_is_no_address_is_refused() => Assert.Equal(
        "container web: DNS server 'dns.example' is not an address",
        Assert.Throws<NetworkException>(
            () => ResolverPlan.Listen(On() with { DnsServers = ["dns.example"] }, "/ns", 40000, Networks())).Message);

    [Fact]
    public void Resolv_conf_keeps_the_container_s_own_number_of_dots()
    {
        Assert.Equal("nameserver 127.0.0.11\noptions ndots:0\n", ResolverPlan.ResolvConf(On(), new()));
        Assert.Equal(
            "nameserver 127.0.0.11\nsearch a.example b.example\noptions rotate ndots:2\n",
            ResolverPlan.ResolvConf(On() with { DnsSearch = ["a.example", "b.example"], DnsOptions = ["rotate", "ndots:2"] }, new()));
    }

    [Fact]
    public void The_host_s_search_domains_and_options_reach_a_container_that_asks_for_none()
    {
        var host = ResolverFile.Parse("nameserver 127.0.0.53\nsearch corp.example\noptions edns0 ndots:3\n");
        Assert.Equal("nameserver 127.0.0.11\nsearch corp.example\noptions edns0 ndots:3\n", ResolverPlan.ResolvConf(On(), host));
        Assert.Equal("nameserver 127.0.0.11\noptions rotate ndots:0\n",
            ResolverPlan.ResolvConf(On() with { DnsSearch = ["."], DnsOptions = ["rotate"] }, host));
    }

    [Fact]
    public void An_alias_joins_the_service_of_that_name_on_its_network_alone()
    {
        var services = new ServiceTable { Version = 1, Names = [new("open", "web", [Address(9)]), new("inside", "web", [Address(8)])] };
        var names = ResolverPlan.Names(services, [Container("open", Address(2), "WEB", "cache")], Networks());
        Assert.Equal(
            ["open web 10.0.0.9,10.0.0.2", "open cache 10.0.0.2", "inside web 10.0.0.8"],
            names.Networks.SelectMany(
                network => network.Names.Select(name => $"{network.Id} {name.Name} {string.Join(',', name.Addresses)}")));
    }

    [Fact]
    public void A_link_is_another_name_that_only_its_container_looks_up()
    {
        var linked = Container("open", Address(3)) is var file
            ? file with
            {
                Request = file.Request with
                {
                    Endpoints = [new() { NetworkId = "open", Links = [new("CACHE", "store"), new("missing", "x")] }],
                },
            }
            : file;
        var names = ResolverPlan.Names(new ServiceTable { Version = 1 }, [linked, Container("open", Address(2), "cache")], Networks());
        var own = names.Networks.Single(network => network.Id == "open/c1");
        Assert.Equal(("store", Address(2)), (own.Names.Single().Name, own.Names.Single().Addresses.Single()));
        Assert.Equal(["open/c1", "open"], ResolverPlan.Listen(linked.Request, "/ns", 40000, Networks()).Networks);
        Assert.Equal(["open"], ResolverPlan.Listen(On("open"), "/ns", 40000, Networks()).Networks);
    }

    private static bool Forwards(params string[] networks) => ResolverPlan.Listen(On(networks), "/ns", 40000, Networks()).Forward;

    private static SandboxRequest On(params string[] networks) =>
        new() { Id = "c1", Hostname = "web", Endpoints = [.. networks.Select(id => new EndpointRequest { NetworkId = id })] };

    private static Dictionary<string, NetworkState> Networks() => new()
    {
        ["open"] = Network("open", isInternal: false),
        ["inside"] = Network("inside", isInternal: true),
    };

    private static NetworkState Network(string id, bool isInternal)
    {
        var subnet = new Subnet(IPNetwork.Parse("10.0.0.0/24"), Address(1));
        return new(new HostNetwork { Id = id, Name = id, Subnets = [subnet], Internal = isInternal }, "br0", 7, 1500,
            new LocalAddressPool(subnet));
    }

    private static SandboxFile Container(string network, IPAddress address, params string[] aliases) => new(
        new() { Id = "c1", Hostname = "web", Endpoints = [new() { NetworkId = network, Aliases = [.. aliases] }] },
        new()
        {
            NetnsPath = "/ns", Ports = [], ResolvConf = "",
            Endpoints = [new()
            {
                NetworkId = network, InterfaceName = "eth0", Address = address, PrefixLength = 24,
                Gateway = Address(1), Mac = PhysicalAddress.None,
            }],
        },
        DnsPort: 40000);

    private static IPAddress Address(byte last) => new([10, 0, 0, last]);
}
