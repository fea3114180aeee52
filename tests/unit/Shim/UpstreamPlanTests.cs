using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Dns;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class UpstreamPlanTests
{
    [Theory]
    [InlineData("", true, "192.0.2.1 from host")]
    [InlineData("", false, "")]
    [InlineData("10.0.0.5 10.0.0.6", true, "10.0.0.5 from container, 10.0.0.6 from container")]
    [InlineData("127.0.0.1", true, "127.0.0.1 from container, 127.0.0.1 from host")]
    [InlineData("2001:db8::1", true, "2001:db8::1 from container, 2001:db8::1 from host")]
    [InlineData("127.0.0.1 10.0.0.5", false, "127.0.0.1 from container, 10.0.0.5 from container")]
    [InlineData("127.0.0.11 10.0.0.5", true, "10.0.0.5 from container")]
    [InlineData("127.0.0.11", true, "192.0.2.1 from host")]
    public void A_container_s_servers_are_asked_from_its_namespace_and_no_query_leaves_an_internal_network(
        string servers, bool leadsOut, string asked)
    {
        var listen = new DnsListen
        {
            SandboxId = "c", NetnsPath = "container", Port = 0, Networks = [], Forward = leadsOut,
            Upstreams = [.. servers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse)],
        };
        var plan = UpstreamPlan.Plan(listen, [IPAddress.Parse("192.0.2.1")]);
        Assert.Equal(asked, string.Join(", ", plan.Select(server => $"{server.Address} from {server.NetnsPath ?? "host"}")));
    }
}
