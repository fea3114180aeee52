using System.Net;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class TunnelPlanTests
{
    private static readonly IPAddress Task = IPAddress.Parse("10.0.1.7");
    private static readonly IPAddress Second = IPAddress.Parse("192.0.2.2");
    private static readonly IPAddress Third = IPAddress.Parse("192.0.2.3");
    private static readonly Dictionary<string, string> Existing = new() { ["front"] = "bridge1", ["back"] = "bridge2" };

    private static readonly TunnelTable Table = new()
    {
        Local = IPAddress.Parse("192.0.2.1"), Port = 4789, Peers = [Second, Third],
        Networks = [new("front", 4097), new("back", 4098)],
        Endpoints = [new("front", Task, Second)],
    };

    [Fact]
    public void Only_a_network_with_tasks_elsewhere_gets_a_tunnel()
    {
        var desired = Desired(Table, Existing);
        Assert.Equal([TunnelEntries.Mesh, new Tunnel(4097, "bridge1")], desired.Tunnels.OrderBy(t => t.Vxlan));
        Assert.Equal([new TunnelNeighbour(4097, Task, Second)], desired.Neighbours);
        Assert.Equal([new TunnelRoute(Task, Second)], desired.Routes);
    }

    [Fact]
    public void A_task_on_a_network_that_does_not_exist_here_is_reached_by_the_host_alone()
    {
        var desired = Desired(Table, []);
        Assert.Equal([TunnelEntries.Mesh], desired.Tunnels);
        Assert.Empty(desired.Neighbours);
        Assert.Single(desired.Routes);
    }

    [Fact]
    public void Without_other_hosts_nothing_is_wanted()
    {
        Assert.Empty(Desired(Table with { Peers = [] }, Existing).Tunnels);
        Assert.Empty(Desired(Table with { Local = null }, Existing).Tunnels);
    }

    [Fact]
    public void A_tunnel_stays_while_its_network_exists_and_there_are_other_hosts()
    {
        var have = Desired(Table, Existing);
        var idle = Table with { Endpoints = [] };
        var plan = TunnelPlan.Diff(have, TunnelEntries.Desired(idle, Existing, have));
        Assert.Empty(plan.Remove.Tunnels);
        Assert.Single(plan.Remove.Neighbours);
        Assert.Equal([new Tunnel(4097, "bridge1")],
            TunnelPlan.Diff(have, TunnelEntries.Desired(idle, new Dictionary<string, string>(), have)).Remove.Tunnels);
    }

    [Fact]
    public void An_address_that_moved_gets_its_new_host_in_place()
    {
        var have = Desired(Table, Existing);
        var plan = TunnelPlan.Diff(have, Desired(Table with { Endpoints = [new("front", Task, Third)] }, Existing));
        Assert.Empty(plan.Remove.Neighbours);
        Assert.Equal([new TunnelNeighbour(4097, Task, Third)], plan.Add.Neighbours);
        Assert.Empty(plan.Add.Peers.Concat(plan.Remove.Peers));
        Assert.True(TunnelPlan.Diff(have, have) is { Add.IsEmpty: true, Remove.IsEmpty: true });
    }

    [Fact]
    public void A_tunnels_name_says_its_id_and_a_mac_its_address()
    {
        var names = new LinkNames("abc123");
        Assert.Equal(15, names.Tunnel((1 << 24) - 1).Length);
        Assert.Equal(4097, names.VxlanOf(names.Tunnel(4097)));
        Assert.Null(names.VxlanOf(names.Bridge("front")));
        Assert.Equal(Task, LinkNames.AddressOf(LinkNames.Mac(Task)));
    }

    private static TunnelEntries Desired(TunnelTable table, Dictionary<string, string> bridges) =>
        TunnelEntries.Desired(table, bridges, TunnelEntries.None);
}
