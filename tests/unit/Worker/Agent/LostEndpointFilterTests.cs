using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class LostEndpointFilterTests
{
    private static readonly RemoteEndpoint Route = new(new("back"), "fd00::3", "192.0.2.1");

    private readonly LostEndpointFilter filter = new();

    [Fact]
    public void A_loss_counts_once_because_a_new_task_may_get_its_address_on_the_same_node()
    {
        var table = Table(Route with { Ipv4 = "10.0.0.3" });
        Assert.Equal([Route], filter.Take(Message(), table));
        Assert.Empty(filter.Take(Message() with { Complete = true }, table));
        Assert.Empty(filter.Take(Message() with { Complete = true }, table));
    }

    [Fact]
    public void An_address_that_already_leads_to_another_node_keeps_its_connections() =>
        Assert.Empty(filter.Take(Message(), Table(Route with { Peer = "192.0.2.2" })));

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_new_daemon_resets_only_the_addresses_that_still_lead_to_the_lost_task(bool isListed, int count) =>
        Assert.Equal(count, filter.Take(Message(isListed), applied: null).Count);

    [Fact]
    public void A_loss_outlasts_the_merge_with_a_later_message() =>
        Assert.Equal([Route], filter.Take(AssignmentBacklog.Merge(Message(), new() { SessionId = "s", Sequence = 3 }), Table(Route)));

    private static OverlayTable Table(RemoteEndpoint route) => new() { Port = 4789, Endpoints = [route] };

    private static Assignments Message(bool isListed = false) =>
        new() { SessionId = "s", Sequence = 2, LostEndpoints = [new(new("task"), Route) { IsListed = isListed }] };
}
