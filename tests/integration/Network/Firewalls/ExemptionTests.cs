using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>The place of orch's rules in other programs' chains.</summary>
public sealed class ExemptionTests
{
    /// <summary>The chains that ufw makes, without its rules for ICMP and DHCP.</summary>
    private const string Ufw = """
        iptables-nft-restore <<'END'
        *filter
        :INPUT DROP
        :FORWARD DROP
        :ufw-before-input -
        :ufw-not-local -
        :ufw-user-input -
        :ufw-after-logging-input -
        :ufw-after-logging-forward -
        :ufw-reject-forward -
        -A INPUT -j ufw-before-input
        -A INPUT -j ufw-after-logging-input
        -A FORWARD -j ufw-after-logging-forward
        -A FORWARD -j ufw-reject-forward
        -A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        -A ufw-before-input -j ufw-not-local
        -A ufw-before-input -j ufw-user-input
        -A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
        -A ufw-not-local -j DROP
        -A ufw-user-input -p udp --dport 4789 -j ACCEPT
        -A ufw-after-logging-input -m limit --limit 3/min -j LOG --log-prefix "[UFW BLOCK] "
        -A ufw-after-logging-forward -m limit --limit 3/min -j LOG --log-prefix "[UFW BLOCK] "
        -A ufw-reject-forward -j REJECT
        COMMIT
        END
        """;

    [Fact]
    public async Task Under_ufw_containers_and_decrypted_packets_are_accepted_before_the_log_of_blocked_packets()
    {
        await using var world = await FirewallWorld.CreateAsync();
        var (links, comment) = ($"or{world.Host.Id}+", $"-m comment --comment orch-{world.Host.Id} -j ACCEPT");
        world.Run(Ufw);
        var before = world.Run("iptables-nft -S");
        world.Run($"nft add rule ip filter FORWARD iifname 'or{world.Host.Id}*' accept comment orch-{world.Host.Id}"); // as 0.10 did
        await world.JoinAsync(encrypted: true);

        Assert.Equal("2377/tcp esp", await world.CheckAsync());
        Assert.Equal(["ufw allow 2377/tcp", "ufw allow proto esp from any to any"], world.Messages.Select(m => m.Split("it: ")[^1]));
        Assert.Equal(
            $"""
            -P FORWARD DROP
            -A FORWARD -i {links} {comment}
            -A FORWARD -o {links} {comment}
            -A FORWARD -j ufw-after-logging-forward
            -A FORWARD -j ufw-reject-forward
            -P INPUT DROP
            -A INPUT -j ufw-before-input
            -A INPUT -p udp -m udp --dport 4790 -m policy --dir in --pol ipsec {comment}
            -A INPUT -j ufw-after-logging-input

            """,
            world.Run("iptables-nft -S FORWARD; iptables-nft -S INPUT").Replace("\"", "", StringComparison.Ordinal));

        var handles = world.Run("nft -a list table ip filter 2>/dev/null | grep orch-");
        world.Run("nft add table inet other");
        await world.CheckAsync();
        Assert.Equal(handles, world.Run("nft -a list table ip filter 2>/dev/null | grep orch-"));

        // netfilter-persistent saves the rules and loads them again, which gives their comments another form.
        var rules = world.Run("iptables-nft -S");
        world.Run("saved=$(iptables-nft-save -t filter); echo \"$saved\" | iptables-nft-restore");
        await world.CheckAsync();
        Assert.Equal(rules, world.Run("iptables-nft -S"));

        await world.Host.Networks.ApplyTunnelsAsync(new TunnelTable(), TestContext.Current.CancellationToken);
        await world.CheckAsync();
        Assert.DoesNotContain("4790", world.Run("iptables-nft -S"), StringComparison.Ordinal);
        await world.Host.Networks.RemoveAllAsync(TestContext.Current.CancellationToken);
        Assert.Equal(before, world.Run("iptables-nft -S"));
    }

    [Fact]
    public async Task The_rules_come_after_those_that_the_operator_appends_and_before_the_last_log()
    {
        await using var world = await FirewallWorld.CreateAsync();
        world.Run("nft add table inet host; nft add chain inet host pass '{ type filter hook forward priority 0; policy drop; }'");
        await world.JoinAsync(encrypted: false);
        world.Run("nft add rule inet host pass tcp dport 80 drop; nft add rule inet host pass log");
        await world.CheckAsync();
        Assert.Equal(
            ["iifname", "tcp", "iifname", "oifname", "log"], // the first spares the frames that stay on a bridge
            world.Run("nft list chain inet host pass").Split('\n').Skip(3).Take(5).Select(rule => rule.Trim().Split(' ')[0]));
    }
}
