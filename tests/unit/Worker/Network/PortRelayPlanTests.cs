using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class PortRelayPlanTests
{
    [Theory]
    [InlineData("", "10.0.0.2", "10.0.0.2", "")]
    [InlineData("::", "10.0.0.2", "10.0.0.2", "::>127.0.0.1:8080")]
    [InlineData("::1", "10.0.0.2", "", "::1>10.0.0.2:80")]
    [InlineData("2001:db8::1", "10.0.0.2", "", "2001:db8::1>10.0.0.2:80")]
    [InlineData("", "10.0.0.2 fd00::2", "10.0.0.2 fd00::2", "::>127.0.0.1:8080")]
    [InlineData("0.0.0.0", "10.0.0.2 fd00::2", "10.0.0.2", "")]
    [InlineData("::", "10.0.0.2 fd00::2", "fd00::2", "::>fd00::2:80")]
    [InlineData("127.0.0.1", "10.0.0.2 fd00::2", "10.0.0.2", "")]
    [InlineData("", "fd00::2", "fd00::2", "0.0.0.0>fd00::2:80 ::>fd00::2:80")]
    [InlineData("127.0.0.1", "fd00::2", "", "127.0.0.1>fd00::2:80")]
    public void The_shim_relays_only_what_the_kernel_cannot_forward(string hostIp, string addresses, string forwarded, string relayed)
    {
        var port = Port(hostIp, addresses);
        Assert.Equal(forwarded, string.Join(' ', IpFamilies.Both.SelectMany(
            family => PortForwardingPlan.Backends(PortForwardingPlan.Desired(port.Forwarded, [], family), new(PortProtocol.Tcp, 8080)))));
        Assert.Equal(relayed, Relays(port, relaysIpv6: false));
    }

    [Theory]
    [InlineData("", false, "::>127.0.0.1:8080")]
    [InlineData("0.0.0.0", false, "")]
    [InlineData("", true, "")]
    [InlineData("2001:db8::1", true, "")]
    public void A_host_that_relays_IPv6_opens_neither_a_port_for_IPv4_nor_an_internal_network(
        string hostIp, bool isInternal, string relayed) =>
        Assert.Equal(relayed, Relays(Port(hostIp, "10.0.0.2") with { IsInternal = isInternal }, relaysIpv6: true));

    [Theory]
    [InlineData("db", "::>127.0.0.1:8080")]
    [InlineData("web", "")]
    [InlineData(null, "")]
    public void A_port_for_all_IPv6_clients_is_relayed_to_an_IPv4_task_of_its_service(string? service, string relayed) =>
        Assert.Equal(relayed, Relays(Port("", "10.0.0.2") with { Service = service }, relaysIpv6: false));

    private static string Relays(PublishedContainerPort port, bool relaysIpv6) => string.Join(
        ' ', PortRelayPlan.Build([port], [], relaysIpv6, [("db", PortProtocol.Tcp, 8080)])
            .Select(relay => $"{relay.From.HostIp}>{relay.Address}:{relay.Port}"));

    private static PublishedContainerPort Port(string hostIp, string addresses)
    {
        var (address, isWildcard) = (hostIp.Length == 0 ? null : IPAddress.Parse(hostIp), hostIp is "::" or "0.0.0.0");
        return new(
            new BoundPort(PortProtocol.Tcp, isWildcard ? null : address, 8080, 80) { Wildcard = isWildcard ? address : null },
            [.. addresses.Split(' ').Select(text => new PortDestination(IPAddress.Parse(text)))]);
    }
}
