using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Worker.Network;
using static Orchestrator.Tests.Integration.Network.Ipv6World;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>The client 198.51.100.2 calls the published port 8080, which leads to a container's port 80.</summary>
public sealed class DenialTests
{
    private const string Node = "198.51.100.1";
    private const string DeleteNft = "nft add table inet host; nft delete table inet host";

    /// <summary>The chains of ufw that decide about input, with the policy "reject".</summary>
    private const string Ufw = """
        *filter
        :INPUT DROP
        :FORWARD DROP
        :ufw-before-input -
        :ufw-not-local -
        :ufw-user-input -
        :ufw-user-forward -
        :ufw-user-limit -
        :ufw-after-input -
        :ufw-skip-to-policy-input -
        :ufw-reject-input -
        -A INPUT -j ufw-before-input
        -A INPUT -j ufw-after-input
        -A INPUT -j ufw-reject-input
        -A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        -A FORWARD -j ufw-user-forward
        -A ufw-before-input -i lo -j ACCEPT
        -A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        -A ufw-before-input -m conntrack --ctstate INVALID -j DROP
        -A ufw-before-input -j ufw-not-local
        -A ufw-before-input -j ufw-user-input
        -A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
        -A ufw-not-local -j DROP
        -A ufw-user-limit -j REJECT
        -A ufw-after-input -p tcp --dport 8080 -j ufw-skip-to-policy-input
        -A ufw-skip-to-policy-input -j REJECT
        -A ufw-reject-input -j REJECT
        """;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "-p tcp --dport 8080 -j DROP")]
    [InlineData(false, "-p tcp --syn --dport 8080 -j REJECT")]
    [InlineData(true, "-p udp --dport 8080 -j DROP", "-p tcp --dport 80 -j DROP")]
    [InlineData(true, "-s 198.51.100.2 -p tcp --dport 8080 -j ACCEPT", "-p tcp --dport 8080 -j DROP")]
    [InlineData(false, "-s 203.0.113.7 -p tcp --dport 8080 -j ACCEPT", "-p tcp --dport 8080 -j DROP")]
    [InlineData(false, "-p tcp --dport 8080 -j DROP", "-s 198.51.100.2 -j ACCEPT")]
    [InlineData(false, "-s 198.51.100.0/24 -j DROP")]
    [InlineData(false, "-s 198.51.96.0/21 -j DROP")]
    [InlineData(true, "-s 198.51.104.0/21 -j DROP", "-i eth9 -j DROP", "-d 198.51.100.9 -j DROP")]
    [InlineData(false, "-i up0 -j DROP")]
    [InlineData(false, "-d 198.51.100.1 -p tcp -m multiport --dports 81,8000:8090 -j DROP")]
    [InlineData(true, "-p tcp --dport 8080 -m recent --update --seconds 30 --hitcount 6 -j ufw-user-limit")]
    public async Task A_rule_of_ufw_decides_as_for_a_port_of_the_host_and_its_default_does_not(bool isOpen, params string[] rules)
    {
        await using var scene = await Scene.CreateAsync();
        await scene.LoadAsync(WithUfw([.. rules.Where(rule => rule.Length > 0).Select(rule => $"-A ufw-user-input {rule}")]));
        await scene.AssertOpenAsync(isOpen);
        await scene.AssertNetworkWorksAsync();
    }

    [Theory]
    [InlineData(true, "tcp dport 22 accept; iifname up0 drop; meta l4proto tcp reject with tcp reset; drop")]
    [InlineData(true, "tcp dport != { 22, 443 } drop; ip saddr != 10.0.0.0/8 drop")]
    [InlineData(false, "drop; tcp dport { 22, 8000-8080 } drop")]
    [InlineData(true, "tcp dport { 22, 8000-8079, 8081-65535 } drop")]
    [InlineData(false, "tcp dport { 22, 8080-65535 } drop")]
    [InlineData(false, "tcp dport vmap { 22 : accept, 8080 : drop }")]
    [InlineData(false, "ct state vmap { established : accept, new : jump below }", "iif up0 tcp dport 8080 drop")]
    [InlineData(true, "tcp dport 8080 ip saddr != @office drop")]
    [InlineData(false, "tcp dport 8080 ip saddr != { 10.0.0.0/8, 203.0.113.7 } drop")]
    [InlineData(true, "tcp dport 8080 jump below", "ip saddr @office return; drop")]
    [InlineData(false, "tcp dport 8080 jump below", "ip saddr 203.0.113.7 return; drop")]
    [InlineData(true, "iifname \"up*\" goto below; tcp dport 8080 drop", "tcp dport 22 accept")]
    [InlineData(false, "ip saddr 198.51.100.2 jump below", "counter; drop")]
    [InlineData(true, "ip saddr 198.51.100.2 jump below", "tcp dport 22 accept; drop")]
    [InlineData(true, "tcp dport 8080 limit rate 100/second accept; tcp dport 8080 drop")]
    [InlineData(true, "tcp dport 8080 limit rate over 100/second drop; tcp dport 8080 meta mark 7 drop")]
    [InlineData(false, "meta mark 7 accept; tcp dport 8080 drop")]
    [InlineData(true, "ip6 saddr ::/0 tcp dport 8080 drop")]
    public async Task A_rule_of_nftables_counts_if_it_names_the_port_or_the_client(bool isOpen, string rules, string below = "")
    {
        await using var scene = await Scene.CreateAsync();
        await scene.LoadAsync(WithNft(rules, below));
        await scene.AssertOpenAsync(isOpen);
    }

    /// <summary>Since version 2, a zone's default is a rule beside the jump to the zone.</summary>
    [Theory]
    [InlineData(false, "iifname up0 jump filter_IN_public; iifname up0 reject")]
    [InlineData(true, "ip saddr 198.51.100.2 jump filter_IN_home; ip saddr 198.51.100.2 reject; jump filter_IN_public; reject")]
    [InlineData(false, "ip saddr 198.51.100.2 jump filter_IN_drop; ip saddr 198.51.100.2 drop; jump filter_IN_home; reject")]
    [InlineData(true, "iifname up0 jump filter_IN_drop; iifname up0 drop")]
    public async Task Of_firewalld_the_rich_rules_of_the_clients_zone_and_the_sources_of_the_zone_drop_count(bool isOpen, string zones)
    {
        await using var scene = await Scene.CreateAsync();
        await scene.LoadAsync($$"""
            nft 'table inet firewalld {
                chain filter_IN_drop { }; chain filter_IN_home { tcp dport 22 accept; }
                chain filter_IN_public_deny { tcp dport 8080 reject; }; chain filter_IN_public { jump filter_IN_public_deny; }
                chain filter_INPUT { type filter hook input priority 10; ct status dnat accept; {{zones}}; }; }'
            """);
        await scene.AssertOpenAsync(isOpen);
    }

    [Fact]
    public async Task The_table_counts_is_repaired_outlasts_the_daemon_and_exists_only_beside_a_denial()
    {
        await using var scene = await Scene.CreateAsync();
        var (world, table) = (scene.World, $"ip orch-{scene.World.Host.Id}-denied");
        await scene.LoadAsync(WithNft("tcp dport 22 accept; drop"));
        Assert.DoesNotContain("denied", world.Run("nft list tables"), StringComparison.Ordinal);

        await scene.LoadAsync(WithNft("ip saddr 203.0.113.7 tcp dport 8080 accept; tcp dport { 8080, 9000-9010 } drop"));
        await scene.AssertOpenAsync(false);
        Assert.Matches("proto-dst 8080 counter packets [1-9]", world.Run($"nft list table {table}"));
        DeniedPorts[] denied = [new("tcp", 8080, 8080) { HasExceptions = true }, new("tcp", 9000, 9010)];
        Assert.Equal(denied, world.Host.Networks.Firewall.DeniedPorts);
        Assert.StartsWith("db ", await NamespaceClient.FetchAsync(world.Host.HostNs, "127.0.0.1", 8080), StringComparison.Ordinal);
        Assert.False(await ConnectsAsync(scene.Api.NetnsPath, Node, 8080));

        await scene.LoadAsync($"nft flush table {table}");
        await scene.AssertOpenAsync(false);
        await world.Host.CrashAsync();
        await scene.AssertOpenAsync(false);
        world.Run(DeleteNft);
        await world.Host.Networks.RecoverAsync(new HashSet<string> { "db", "api" }, Stop);
        await scene.AssertOpenAsync(true);
        Assert.DoesNotContain("denied", world.Run("nft list tables"), StringComparison.Ordinal);

        await scene.LoadAsync(WithNft("tcp dport 8080 drop"));
        await world.Host.Networks.RemoveAllAsync(Stop);
        Assert.DoesNotContain("denied", world.Run("nft list tables"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_stays_closed_while_the_firewall_loads_its_rules_and_opens_when_the_rule_stays_away()
    {
        await using var scene = await Scene.CreateAsync();
        await scene.LoadAsync(WithNft("tcp dport 8080 drop"));
        scene.World.Run(DeleteNft);
        await scene.World.Host.Networks.FollowHostAsync();
        await scene.AssertOpenAsync(false);

        await scene.LoadAsync("nft add table inet firewalld_policy_drop");
        await scene.AssertOpenAsync(false);
        await scene.LoadAsync("nft delete table inet firewalld_policy_drop");
        await scene.AssertOpenAsync(true);
        Assert.Empty(scene.World.Host.Networks.Firewall.DeniedPorts);
    }

    [Fact]
    public async Task A_denial_closes_a_port_that_is_published_later_and_holds_for_IPv6()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        world.Sh(WithNft($"meta l4proto ipv6-icmp accept; ip6 saddr {Outside}/64 tcp dport 8081 accept; tcp dport 8080-8081 drop"));
        await world.Networks.FollowHostAsync();
        var web = await world.ContainerAsync("a", "web", new(PortProtocol.Tcp, null, 8080, 80), new(PortProtocol.Tcp, null, 8081, 80));
        await using var server = await NamespaceServer.StartAsync(web.NetnsPath, 80, "a", address: "::");

        Assert.Equal($"a {Outside}", await NamespaceClient.FetchAsync(world.OutsideNs, Host, 8081));
        Assert.False(await ConnectsAsync(world.OutsideNs, Host, 8080));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_denial_for_forwarded_packets_closes_the_published_port_and_spares_the_network(bool isUfw)
    {
        await using var scene = await Scene.CreateAsync();
        var rules = isUfw ? "iptables-nft -S" : "nft list table inet host";
        await scene.LoadAsync(
            isUfw ? WithUfw("-A ufw-user-forward -p tcp --dport 80 -j DROP") : WithNft("tcp dport 80 drop", hook: "forward"));
        await scene.AssertOpenAsync(false);
        await scene.AssertNetworkWorksAsync();
        Assert.False(await ConnectsAsync(scene.Api.NetnsPath, Node, 8080));
        Assert.Equal([new("tcp", 80, 80) { IsForwarded = true }], scene.World.Host.Networks.Firewall.DeniedPorts);

        var before = scene.World.Run(rules);
        await scene.LoadAsync(
            isUfw ? "saved=$(iptables-nft-save -t filter); echo \"$saved\" | iptables-nft-restore" : "nft add table ip a");
        Assert.Equal(before, scene.World.Run(rules));
        await scene.LoadAsync(isUfw ? "iptables-nft -F ufw-user-forward" : WithNft("", hook: "forward"));
        Assert.DoesNotContain("bridged", scene.World.Run(rules), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rule_for_forwarded_packets_that_names_a_container_still_holds_on_its_network()
    {
        await using var scene = await Scene.CreateAsync();
        await scene.LoadAsync(WithNft($"ip saddr {scene.Api.Endpoints[0].Address} tcp dport 80 drop", hook: "forward"));
        Assert.Equal(!Directory.Exists("/proc/sys/net/bridge"), await ConnectsAsync(scene.Api.NetnsPath, scene.DbAddress, 80));
    }

    private static string WithUfw(params string[] rules) => $"iptables-nft-restore <<'END'\n{Ufw}\n{string.Join('\n', rules)}\nCOMMIT\nEND";

    private static string WithNft(string rules, string below = "", string hook = "input") => $$"""
        {{DeleteNft}}
        nft 'table inet host {
            set office { type ipv4_addr; flags interval; elements = { 10.0.0.0/8, 198.51.100.0/30 }; }
            chain below { {{below}}
            }
            chain base { type filter hook {{hook}} priority 0; policy drop; ct state established accept; iifname lo accept; {{rules}}
            }
        }'
        """;

    /// <summary>A host with a database that publishes a port, and with an application on the same network.</summary>
    private sealed record Scene(FirewallWorld World, Sandbox Db, Sandbox Api, NamespaceServer Server) : IAsyncDisposable
    {
        internal string DbAddress => $"{Db.Endpoints[0].Address}";

        internal static async Task<Scene> CreateAsync()
        {
            var world = await FirewallWorld.CreateAsync();
            world.Run("[ ! -d /proc/sys/net/bridge ] || echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables");
            await world.Host.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
            var db = await world.Host.ContainerAsync("db", "web", new PortRequest(PortProtocol.Tcp, null, 8080, 80));
            return new(world, db, await world.Host.ContainerAsync("api", "web"), await NamespaceServer.StartAsync(db.NetnsPath, 80, "db"));
        }

        internal async Task LoadAsync(string script)
        {
            World.Run(script);
            await World.CheckAsync();
        }

        internal async Task AssertOpenAsync(bool isOpen)
        {
            if (isOpen)
                Assert.Equal("db 198.51.100.2", await NamespaceClient.FetchAsync(World.Host.OutsideNs, Node, 8080));
            else
                Assert.False(await ConnectsAsync(World.Host.OutsideNs, Node, 8080));
        }

        internal async Task AssertNetworkWorksAsync() =>
            Assert.Equal($"db {Api.Endpoints[0].Address}", await NamespaceClient.FetchAsync(Api.NetnsPath, DbAddress, 80));

        public async ValueTask DisposeAsync()
        {
            await Server.DisposeAsync();
            await World.DisposeAsync();
        }
    }
}
