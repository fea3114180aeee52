using System.Net;
using Orchestrator.Daemon.Identity;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class BoundAddressPlanTests
{
    private static readonly IPAddress Private = IPAddress.Parse("10.0.0.2");
    private static readonly NodeIdentity Public = new() { NodeId = new("node"), ClusterId = "cluster", Address = "203.0.113.1" };

    [Fact]
    public void Behind_a_router_the_tunnels_use_the_listen_address_or_else_the_routes_source()
    {
        Assert.Equal("10.0.0.2", Follow(Public, Private).BoundAddr);
        Assert.Equal("10.0.9.9", Follow(Public with { ListenAddr = "10.0.9.9:2377" }, Private).BoundAddr);
        Assert.Null(BoundAddressPlan.Problem(Follow(Public, Private)));
    }

    [Fact]
    public void An_address_that_the_host_once_had_is_not_taken_for_a_translated_one()
    {
        var seen = BoundAddressPlan.Follow(Follow(Public, Private), isLocal: _ => true, _ => Private);
        Assert.Null(seen.BoundAddr);
        Assert.Null(Follow(seen, Private).BoundAddr);
    }

    [Fact]
    public void Without_a_route_the_problem_names_the_address() => Assert.StartsWith(
        "the advertised address 203.0.113.1 is not", BoundAddressPlan.Problem(Follow(Public, source: null)), StringComparison.Ordinal);

    private static NodeIdentity Follow(NodeIdentity own, IPAddress? source) => BoundAddressPlan.Follow(own, Private.Equals, _ => source);
}
