using System.Net;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>Rules that nft and iptables have written, and the conditions that they raise.</summary>
public sealed class BlockedTrafficTests
{
    private const string All = "2377/tcp 4789/udp esp";

    /// <summary>Rules in an input chain whose policy drops, and the traffic that is then blocked.</summary>
    private static readonly (string Rules, string Blocked)[] NftCases =
    [
        ("ct state { established, related } accept; iif lo accept; tcp dport { 22, 80 } accept; ip protocol icmp accept", All),
        ("ct state vmap { established : accept, related : accept, invalid : drop }; tcp dport 22 limit rate 5/minute accept", All),
        ("ct state vmap { established : accept, new : jump open }", ""),
        ("tcp dport 2000-3000 accept; udp dport { 53, 4700-4800 } accept", "esp"),
        ("tcp dport > 2377 accept; udp dport <= 4789 accept; meta l4proto { esp, ah } accept", "2377/tcp"),
        ("ip saddr 198.51.100.0/24 accept", ""),
        ("ip saddr { 192.0.2.7, 198.51.100.2/31 } accept", ""),
        ("ip saddr 192.0.2.0/25 accept; ip6 saddr ::1 accept", All),
        ("ip saddr != 198.51.100.2 drop; accept", ""),
        ("ip daddr 198.51.100.1 ct state new accept", ""),
        ("iifname \"up*\" accept", ""),
        ("iif up0 accept", ""),
        ("iifname { \"wg0\", \"eth1\" } accept", All),
        ("ip saddr . tcp dport { 198.51.100.2 . 2377 } accept", "4789/udp esp"),
        ("meta mark 7 accept", ""),
    ];

    private static readonly (string Rules, string Blocked)[] IptablesCases =
    [
        ("-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT; -m state --state ESTABLISHED -j ACCEPT; -p tcp --dport 22 -j ACCEPT", All),
        ("-p tcp -m multiport --dports 22,2370:2380 -m conntrack --ctstate NEW -j ACCEPT; -p esp -j ACCEPT", "4789/udp"),
        ("-p udp --sport 67 --dport 68 -j ACCEPT; -m addrtype --dst-type BROADCAST -j ACCEPT; -m policy --dir in --pol ipsec -j ACCEPT",
            All),
        ("-p udp --sport 123 -j ACCEPT", All),
        ("-p udp --sport 1024:65535 -j ACCEPT", "2377/tcp esp"),
        ("-s 198.51.100.2 -i up0 -m addrtype --dst-type LOCAL -j ACCEPT", ""),
    ];

    [Fact]
    public async Task Only_traffic_that_is_dropped_raises_a_condition_and_its_command_clears_it()
    {
        await using var world = await FirewallWorld.CreateAsync();
        await world.JoinAsync(encrypted: true);
        foreach (var (rules, blocked) in NftCases)
        {
            world.Run(Table(rules));
            await ExpectAsync(world, rules, blocked);
        }

        world.Run("nft delete table inet host");
        foreach (var (rules, blocked) in IptablesCases)
        {
            world.Run("iptables-nft -F; iptables-nft -P INPUT DROP; iptables-nft -A INPUT "
                + rules.Replace("; ", "; iptables-nft -A INPUT ", StringComparison.Ordinal));
            await ExpectAsync(world, rules, blocked);
        }
    }

    [Fact]
    public async Task The_condition_names_the_peer_that_is_left_out_and_needs_a_peer_and_an_active_table()
    {
        await using var world = await FirewallWorld.CreateAsync();
        await world.JoinAsync(encrypted: false, IPAddress.Parse("198.51.100.9"));
        world.Run(Table("ip saddr 198.51.100.2 accept"));
        Assert.Equal("4789/udp", await world.CheckAsync());
        Assert.Equal(
            "the host's firewall drops packets to port 4789/udp from 198.51.100.9 (networks across hosts need it); "
            + "to fix it: nft insert rule inet host input udp dport 4789 accept",
            Assert.Single(world.Messages));

        world.Run("nft add table inet host '{ flags dormant; }'");
        Assert.Equal("", await world.CheckAsync());
        world.Run(Table(""));
        Assert.Equal("2377/tcp 4789/udp", await world.CheckAsync());
        await world.Host.Networks.ApplyTunnelsAsync(new TunnelTable(), TestContext.Current.CancellationToken);
        Assert.Equal("", await world.CheckAsync());
    }

    private static async Task ExpectAsync(FirewallWorld world, string rules, string blocked)
    {
        Assert.Equal((rules, blocked), (rules, await world.CheckAsync()));
        if (blocked.Length == 0)
            return;
        world.FollowAdvice();
        Assert.Equal((rules, ""), (rules, await world.CheckAsync()));
    }

    private static string Table(string rules) => $$"""
        nft -f - <<'END'
        add table inet host
        delete table inet host
        table inet host {
            chain open { accept; }
            chain input {
                type filter hook input priority 0; policy drop;
                {{rules}}
            }
        }
        END
        """;
}
