using System.Net;
using Orchestrator.Cli.Commands.Setup;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

public sealed class ServerAddressPlanTests
{
    [Theory]
    [InlineData("203.0.113.1 eth0,10.0.0.2 eth1 n", "203.0.113.2 eth0,10.7.0.3 eth1 n", "10.0.0.2 10.7.0.3 private")]
    [InlineData("203.0.113.1 eth0,10.0.0.2 eth1 n", "198.51.100.2 eth0,10.0.0.3 eth1 m", "203.0.113.1 198.51.100.2 encrypted")]
    [InlineData("10.0.2.15 eth0,192.168.56.2 eth1 n", "10.0.2.15 eth0,192.168.56.3 eth1 n", "192.168.56.2 192.168.56.3 private")]
    [InlineData("2001:db8::1 eth0,203.0.113.1 eth0", "2001:db8::2 eth0,203.0.113.2 eth0", "203.0.113.1 203.0.113.2 encrypted")]
    [InlineData("203.0.113.1 eth0,2001:db8::1 eth0", "2001:db8::2 eth0", "2001:db8::1 2001:db8::2 encrypted")]
    [InlineData("192.168.1.2 eth0", "192.168.2.2 eth0", "192.168.1.2 192.168.2.2 encrypted")]
    public void Servers_use_a_private_network_only_if_they_have_found_each_other_there(string a, string b, string expected) =>
        Assert.Equal(expected, Decide(new FakeHosting(new("a", a.Split(',')), new("b", b.Split(','))).Plan("a b")));

    [Fact]
    public void A_public_address_on_no_interface_comes_from_the_login() => Assert.Equal("198.51.100.1 203.0.113.2 encrypted", Decide(
        new FakeHosting(new("a", "172.31.0.5 eth0 n") { Resolved = "198.51.100.1" }, new("b", "203.0.113.2 eth0")).Plan("a b")));

    [Theory]
    [InlineData("192.168.1.2 eth0", "b: it has no public address")]
    [InlineData("2001:db8::2 eth0", "b: it needs an IPv4 address")]
    [InlineData("203.0.113.1 eth0", "b: a has the address 203.0.113.1 too")]
    public void A_server_without_a_usable_address_is_refused(string b, string expected) => Assert.StartsWith(
        expected, Assert.Single(new FakeHosting(new("a", "203.0.113.1 eth0"), new("b", b)).Plan("a b").Problems), StringComparison.Ordinal);

    [Fact]
    public void The_only_node_gets_another_address_if_later_servers_do_not_reach_it_and_a_larger_cluster_does_not()
    {
        var (alone, pair) = (Three(), Three());
        alone.Run("a");
        Assert.Equal("a manager 10.0.0.1", alone.Nodes);
        alone.Run("c");
        Assert.Equal("a manager 203.0.113.1, c worker 198.51.100.3", alone.Nodes);
        Assert.Equal(51822, alone.Swarm!.Spec.WireGuard!.Port);

        pair.Run("a b");
        Assert.Matches("^c: it cannot find the cluster's private address", Assert.Single(pair.Plan("c").Problems));
    }

    [Fact]
    public void Flags_override_the_addresses_and_the_encryption()
    {
        Assert.Equal("10.0.0.1 10.0.0.2 encrypted", Decide(Three().Plan("a b", new(new()) { Encrypt = true })));
        Assert.Equal("203.0.113.1 198.51.100.3 plain", Decide(Three().Plan("a c", new(new()) { Encrypt = false })));
        Assert.Equal("10.0.0.1 10.9.9.9 private", Decide(Three().Plan("a c", Giving("c", "10.9.9.9"))));
        Assert.Equal("203.0.113.1 203.0.113.2 encrypted", Decide(Three().Plan("a b", Giving("a", "203.0.113.1"))));
        Assert.Equal("203.0.113.1 203.0.113.2 encrypted", Decide(Three().Plan("a b", Giving("b", "203.0.113.2"))));
    }

    [Fact]
    public void A_hardware_address_identifies_a_server_whose_ssh_port_is_filtered()
    {
        var (target, source) = (IPAddress.Parse("10.0.0.2"), IPAddress.Parse("10.0.0.1"));
        var facts = ServerFacts.Parse("hostname=b\nboot=1\ntime=0\naddress=10.0.0.2 eth1 52:54:00:00:00:02\naddress=241.0.0.1 wg \n");
        Assert.Single(facts.Addresses);
        Assert.True(new AddressProbe(target, source, null, "52:54:00:00:00:02").HasFound(facts));
        Assert.False(new AddressProbe(target, source, null, "52:54:00:00:00:09").HasFound(facts));
        Assert.False(new AddressProbe(target, source, null, null).HasFound(facts));
    }

    private static FakeHosting Three() => new(
        new("a", "203.0.113.1 eth0", "10.0.0.1 eth1 n"), new("b", "203.0.113.2 eth0", "10.0.0.2 eth1 n"),
        new("c", "198.51.100.3 eth0") { Facts = "udp=CA6C\n" });

    private static SetupRequest Giving(string server, string address) =>
        new(new()) { Addresses = new Dictionary<string, IPAddress>(StringComparer.Ordinal) { [server] = IPAddress.Parse(address) } };

    private static string Decide(SetupPlan plan)
    {
        Assert.Empty(plan.Problems);
        return string.Join(' ', plan.Peers.Select(peer => peer.Address))
            + (plan.StartsEncryption ? " encrypted" : plan.IsPrivate ? " private" : " plain");
    }
}
