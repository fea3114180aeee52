using System.Net;
using Orchestrator.Cli.Commands.Setup.Firewalls;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

public sealed class FirewallPlanTests
{
    private const string Rich = "rule family=\"ipv4\" source address=\"10.0.0.2\" port port=\"2377\" protocol=\"tcp\" accept";

    private static readonly FirewallRule Cluster = new("tcp", 2377) { Source = IPAddress.Parse("10.0.0.2") };

    [Theory]
    [InlineData("allow tcp 2377 0.0.0.0/0 any 10.0.0.0/24 in", false)]
    [InlineData("allow any any 0.0.0.0/0 any 10.0.0.2 in comment=6f726368", false)]
    [InlineData("allow tcp 22,2000:3000 0.0.0.0/0 any 0.0.0.0/0 orch - in", false)]
    [InlineData("allow udp 2377 0.0.0.0/0 any 10.0.0.2 in", true)]
    [InlineData("allow tcp 2377 0.0.0.0/0 any 10.0.0.20 in", true)]
    [InlineData("allow tcp 2377 ::/0 any ::/0 in", true)]
    [InlineData("allow tcp 2377 0.0.0.0/0 any 0.0.0.0/0 out", true)]
    [InlineData("allow tcp 2377 0.0.0.0/0 any 0.0.0.0/0 in_eth7", true)]
    [InlineData("route:allow tcp 2377 0.0.0.0/0 any 0.0.0.0/0 in", true)]
    public void Ufw_gets_a_rule_unless_it_accepts_the_traffic(string tuple, bool isMissing) => Assert.Equal(
        isMissing ? ["ufw allow proto tcp from 10.0.0.2 to any port 2377 comment orch"] : [], new UfwRules([tuple]).Open(Cluster, "eth0"));

    [Theory]
    [InlineData("limit", 0)]
    [InlineData("deny_log", 1)]
    public void A_rule_of_the_operator_in_ufw_is_not_replaced(string action, int denied)
    {
        var plan = FirewallPlan.Create(new UfwRules([$"{action} tcp 443 0.0.0.0/0 any 0.0.0.0/0 in"]), [new("tcp", 443)], null, null);
        Assert.Empty(plan.Commands);
        Assert.Equal(denied, plan.Denied.Count);
    }

    [Theory]
    [InlineData("eth0", "", "public")]
    [InlineData("eth1", "", "internal")]
    [InlineData("eth1", "10.0.0.0/24", "office")]
    public void Firewalld_gets_the_rule_in_the_zone_of_the_traffic_without_a_reload(string link, string sources, string zone)
    {
        string[] zones = ["internal (active)", "  interfaces: eth1", "", "office", $"  sources: {sources}", "public (default)"];
        Assert.Equal(
            [$"firewall-cmd --permanent --zone={zone} --add-rich-rule='{Rich}'", $"firewall-cmd --zone={zone} --add-rich-rule='{Rich}'"],
            new FirewalldRules("public", zones, zones).Open(Cluster, link));
    }

    [Fact]
    public void Firewalld_gets_only_the_half_that_an_interruption_has_left_out()
    {
        var firewall = new FirewalldRules("public",
            ["public", "  services: ssh http", "  ports: 443/tcp"], ["public", "  services: http", "  rich rules: ", $"\t{Rich}"]);
        Assert.Equal(
            [$"firewall-cmd --zone=public --add-rich-rule='{Rich}'", "firewall-cmd --permanent --zone=public --add-port=443/tcp"],
            FirewallPlan.Create(firewall, [Cluster, new("tcp", 80), new("tcp", 443)], null, null).Commands);
    }
}
