using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class PortChoiceTests
{
    private static PortRequest Tcp(int host, int last = 0) => new(PortProtocol.Tcp, null, host, 80, last);

    [Fact]
    public void A_range_gives_its_first_port_that_nobody_has_and_the_request_does_not_name_itself() => Assert.Equal(
        [8001, 8003, 8005, 8001],
        PortChoice.Choose(
            [Tcp(8000, 8009) with { HostPort = 8001, LastHostPort = 8009 }, Tcp(8003), Tcp(8003, 8009),
                new PortRequest(PortProtocol.Udp, null, 8001, 53, 8002)],
            port => port.Port == 8004).Select(held => held.Port));

    [Fact]
    public void A_taken_port_is_reported_with_its_holder_between_the_phrases_that_clients_match() => Assert.Equal(
        "failed to set up container networking: web has it: Bind for 0.0.0.0:80 failed: port is already allocated",
        Assert.Throws<NetworkException>(
            () => PortChoice.Check(new() { Id = "c", Hostname = "c", HostPorts = [Tcp(80)] }, (_, _, _) => "web has it")).Message);

    [Fact]
    public void A_range_without_a_free_port_is_reported_with_what_to_do() => Assert.Equal(
        "no port of 8000-8001/tcp is free: all are published or in use on this host; use a wider range, or omit the host port to let the host choose one",
        Assert.Throws<NetworkException>(() => PortChoice.Choose([Tcp(8000, 8001)], _ => true)).Message);

    [Fact]
    public void A_port_that_the_host_chose_is_chosen_again_while_it_is_free() => Assert.Equal(
        [4000, 0, 0, 4000],
        PortChoice.Choose(
            [Tcp(0) with { Former = 4000 }, Tcp(0) with { Former = 4000 }, Tcp(0) with { Former = 5000 },
                new PortRequest(PortProtocol.Udp, null, 0, 53) { Former = 4000 }],
            port => port.Port == 5000).Select(held => held.Port));

    [Fact]
    public void A_container_asks_again_for_each_port_that_it_had()
    {
        var had = new[] { new StoredPort("tcp", null, 4000, 80), new StoredPort("tcp", null, 4001, 80),
            new StoredPort("udp", null, 4002, 80), new StoredPort("tcp", "127.0.0.1", 4003, 80) };
        Assert.Equal([0, 4000, 4001, 0],
            ContainerNetworkPlan.PreferPreviousPorts([Tcp(99), Tcp(0), Tcp(0), Tcp(0)], had).Select(port => port.Former));
    }

    [Fact]
    public void Ports_asked_for_by_number_are_asked_for_as_they_are() =>
        Assert.Equal([new HeldPort(PortProtocol.Tcp, null, 0), new HeldPort(PortProtocol.Tcp, null, 80)],
            PortChoice.Choose([Tcp(0), Tcp(80)], _ => true));

    [Fact]
    public void A_range_that_many_ports_share_is_searched_once()
    {
        var asked = 0;
        var chosen = PortChoice.Choose([.. Enumerable.Repeat(Tcp(1, 65_535), 1000)], _ => ++asked < 0);
        Assert.Equal((1000, 1000), (chosen[^1].Port, asked));
    }
}
