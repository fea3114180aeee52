using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

/// <summary>The cluster's networks with IPv6, from a client's request to the tables of the nodes.</summary>
public sealed class Ipv6NetworkTests : AppliedApiScene
{
    private static readonly PortConfig Port = new() { TargetPort = 80, PublishedPort = 8080 };

    public Ipv6NetworkTests()
    {
        DispatchScene.Register(Scene, 1, "192.0.2.1:2377");
        DispatchScene.Register(Scene, 2, "192.0.2.2:2377");
        Scene.Settle();
    }

    private static NetworkCreateRequest Dual => Net("10.9.0.0/24", "fd00:9::/64");

    private static NetworkCreateRequest OnlyIpv6 => Net("fd00:9::/64") with { EnableIpv4 = false };

    [Fact]
    public async Task A_family_without_a_subnet_gets_one_of_the_cluster()
    {
        await AddAsync(Net() with { Name = "a" });
        await AddAsync(Net() with { Name = "b", EnableIpv4 = false });
        await AddAsync(Net("FD00:9:0::/64") with { Name = "c" });
        Assert.Equal(["10.0.1.0/24", $"{IpSubnet.UniqueLocal("swarm", 0)}"], await SubnetsAsync("a"));
        Assert.Equal([$"{IpSubnet.UniqueLocal("swarm", 1)}"], await SubnetsAsync("b"));
        Assert.Equal(["10.0.2.0/24", "fd00:9::/64"], await SubnetsAsync("c"));
    }

    [Theory]
    [InlineData("fd00:9::/64", false, true, "subnet fd00:9::/64 needs IPv6")]
    [InlineData("10.9.0.0/24", true, false, "subnet 10.9.0.0/24 needs IPv4, which is disabled")]
    [InlineData("fd00:9::/64", false, false, "a network without IPv4 needs IPv6")]
    [InlineData("fe80::/64", true, true, "has neither global (2000::/3) nor unique local (fc00::/7) addresses")]
    [InlineData("fd00:9::/127", true, true, "is not an IPv6 network such as fd00:1::/64, between /16 and /125")]
    [InlineData("fd6f:7263::/32", true, true, "which the nodes use in the routing mesh")]
    [InlineData("fd00:1::/48", true, true, "other")]
    public async Task A_subnet_that_cannot_work_is_refused(string subnet, bool hasIpv6, bool hasIpv4, string reason)
    {
        await AddAsync(Net("fd00:1:0:7::/64") with { Name = "other" });
        var spec = Net(subnet) with { EnableIpv6 = hasIpv6, EnableIpv4 = hasIpv4 };
        Assert.Contains(reason, await RefusalAsync("POST", "/networks/create", Json(spec)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tasks_and_the_service_have_an_address_of_each_family_and_the_nodes_know_them()
    {
        var id = await AddAsync(Dual);
        await RunAsync(Scene.Publishing(Scene.On(Scene.Spec("web", 2), "net"), Port));
        Assert.Equal(["10.9.0.2/24", "fd00:9::2/64"], Scene.Tasks[0].NetworksAttachments.Single().Addresses);
        var node = Session(Scene.Tasks[0].NodeId);
        Assert.Equal(["10.9.0.4", "fd00:9::4"], node.Endpoints.Names.Single(n => n.Name == "web").Addresses);
        Assert.Equal(
            ["10.9.0.4: 10.9.0.2 10.9.0.3", "fd00:9::4: fd00:9::2 fd00:9::3"],
            node.Endpoints.VirtualAddresses.Select(v => $"{v.Address}: {string.Join(' ', v.Backends)}"));
        Assert.Equal(["10.9.0.2", "10.9.0.3", "fd00:9::2", "fd00:9::3"], node.Endpoints.Ports.Single().Backends);
        var peer = node.Overlay.Peers.Single();
        Assert.Equal([new RemoteEndpoint(id, "10.9.0.3", peer), new(id, "fd00:9::3", peer) { Ipv4 = "10.9.0.3" }], node.Overlay.Endpoints);
        Assert.True(node.Overlay.Networks.Single().HasIpv6);
    }

    [Fact]
    public async Task A_network_with_IPv6_alone_gives_no_IPv4_address_also_after_a_snapshot()
    {
        await AddAsync(OnlyIpv6);
        using var stream = new MemoryStream([.. StateSnapshot.Lines(State).SelectMany(line => line)]);
        Scene = new(await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken));
        await RunAsync(Scene.On(Scene.Spec("web"), "net"));
        Assert.Equal(["fd00:9::2/64"], Scene.Tasks.Single().NetworksAttachments.Single().Addresses);
        Assert.Equal("fd00:9::3/64", Stored("web").Endpoint.VirtualIps.Single().Addr);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_nodes_know_whether_a_port_leads_into_an_internal_network(bool isInternal)
    {
        await AddAsync(OnlyIpv6 with { Internal = isInternal });
        await RunAsync(Scene.Publishing(Scene.On(Scene.Spec("web"), "net"), Port));
        Assert.Equal(isInternal, Session(new("node-2")).Endpoints.Ports.Single().IsInternal);
    }

    [Fact]
    public async Task A_task_takes_no_address_while_one_family_is_full()
    {
        await AddAsync(Net("10.9.0.0/24", "fd00:9::/125"));
        await RunAsync(Scene.On(Scene.Spec("web", 7), "net"));
        var waiting = Assert.Single(Scene.Tasks, task => task.NetworksAttachments.Count == 0);
        Assert.Equal("network net has no free address: its subnet fd00:9::/125 is full", waiting.Status.Err);
    }

    [Fact]
    public async Task A_fixed_IPv6_address_keeps_its_IPv4_address_and_so_its_MAC()
    {
        await AddAsync(Dual);
        var options = new Dictionary<string, string>(StringComparer.Ordinal) { [KeptAddresses.FixedOption6] = "fd00:9::99" };
        var spec = Scene.Spec("db");
        await RunAsync(spec with { TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = "net", DriverOpts = options }] } });
        await UpdateAsync("db", stored => Scene.WithImage(stored, "web:2"));
        Converge();
        Assert.Equal(
            ["10.9.0.2/24 fd00:9::99/64", "10.9.0.2/24 fd00:9::99/64"],
            Scene.Tasks.Select(task => string.Join(' ', task.NetworksAttachments.Single().Addresses)));
    }

    [Fact]
    public async Task An_attached_container_gets_both_addresses_or_neither()
    {
        var id = await AddAsync(Dual with { Attachable = true });
        var wanting = new AttachedContainer { ContainerId = "a", Name = "a", NetworkId = id, Address6 = "fd00:9::7" };
        var request = new AttachRequest
        {
            NodeId = new("node-1"), SessionId = "s", Containers = [wanting, wanting with { ContainerId = "b", Name = "b" }],
        };
        Scene.Do(AttachedPlan.Change(State, request, Scene.Now)!);
        Converge();
        Assert.Equal(
            [
                new AttachedAddress { Address = "10.9.0.2", Address6 = "fd00:9::7" },
                new() { Problem = "address fd00:9::7 of network net is in use by another container" },
            ],
            AttachedPlan.Addresses(State, request)!);
        Assert.Equal("fd00:9::7/64", (await GetAsync<Network>("/networks/net")).Containers!["a"].Ipv6Address);
    }

    [Fact]
    public async Task A_deploy_keeps_the_network_and_is_refused_if_it_would_change_the_families()
    {
        var network = Net("FD00:9::/64") with { Name = "shop_net", Labels = InShop };
        await DeployAsync(new() { Networks = [network], Services = [Scene.On(Member("shop_web"), "shop_net")] });
        Converge();
        var stored = await GetAsync<StackSpec>("/orch/stacks/shop");
        Assert.Equal("fd00:9::/64", stored.Networks.Single().Ipam!.Config.Single().Subnet);
        Assert.Contains(
            "network shop_net exists with IPv4: networks can't be changed",
            await RefusalAsync("PUT", "/orch/stacks/shop", Json(stored with { Networks = [network with { EnableIpv4 = false }] })),
            StringComparison.Ordinal);
        Assert.DoesNotContain(
            await DeployAsync(stored with { Networks = [network] }), change => !change.EndsWith("unchanged", StringComparison.Ordinal));
    }

    private static NetworkCreateRequest Net(params string[] subnets) => new()
    {
        Name = "net", Driver = "overlay", EnableIpv6 = true,
        Ipam = new() { Config = [.. subnets.Select(subnet => new IpamConfig { Subnet = subnet })] },
    };

    private async Task<NetworkId> AddAsync(NetworkCreateRequest spec)
    {
        await SucceedAsync("POST", "/networks/create", Json(spec));
        Converge();
        return State.NetworkNamed(spec.Name)!.Id;
    }

    private async Task RunAsync(ServiceSpec spec)
    {
        await CreateAsync(spec);
        Converge();
    }

    private async Task<IEnumerable<string?>> SubnetsAsync(string name) =>
        (await GetAsync<Network>($"/networks/{name}")).Ipam.Config.Select(config => config.Subnet);

    private SceneSession Session(NodeId node)
    {
        var session = new DispatchScene(Scene)[node];
        session.Next();
        return session;
    }
}
