using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Agent.Readiness;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class ReadinessPlanTests
{
    private static readonly ServiceTask Web = new() { Id = new("t"), ServiceId = new("web"), Spec = new() };

    [Fact]
    public void Every_port_that_the_service_publishes_is_waited_for_but_those_that_the_kernel_does_not_list()
    {
        var table = new EndpointTable
        {
            Version = 1,
            Ports = [Port("web", "tcp", 80), Port("web", "tcp", 80, published: 8081), Port("web", "udp", 53), Port("web", "sctp", 99),
                Port("other", "tcp", 7)],
        };
        var task = Web with { HostPorts = [new() { TargetPort = 443, PublishedPort = 443, PublishMode = "host" }] };
        Assert.Equal("53/udp, 80/tcp, 443/tcp", ReadinessPlan.List(ReadinessPlan.Published(task, table)));
    }

    [Fact]
    public void Clients_are_led_to_services_tasks_but_not_to_jobs_or_into_the_hosts_network()
    {
        Assert.True(ReadinessPlan.HasClients(Web));
        Assert.False(ReadinessPlan.HasClients(Web with { JobIteration = new(1) }));
        Assert.False(
            ReadinessPlan.HasClients(Web with { NetworksAttachments = [new() { Network = new() { Id = new("h"), Name = "host" } }] }));
    }

    [Theory]
    [InlineData("0.0.0.0", false, true)]
    [InlineData("10.0.0.3", false, true)]
    [InlineData("::", false, true)]
    [InlineData("::", true, false)]
    [InlineData("127.0.0.1", false, false)]
    [InlineData("127.0.0.11", false, false)]
    [InlineData("::1", false, false)]
    [InlineData("::ffff:127.0.0.1", false, false)]
    public void A_program_that_listens_only_on_loopback_is_unreachable(string address, bool onlyIpv6, bool reached) => Assert.Equal(
        reached, SandboxSockets.Reachable([new BoundSocket(6, IPAddress.Parse(address), 80, 1, onlyIpv6)])
            .Contains(new ContainerPort(PortProtocol.Tcp, 80)));

    [Theory]
    [InlineData("::", true, true)]
    [InlineData("::", false, true)]
    [InlineData("0.0.0.0", false, false)]
    [InlineData("::1", false, false)]
    public void A_container_without_IPv4_has_to_listen_on_IPv6(string address, bool onlyIpv6, bool reached)
    {
        BoundSocket[] sockets = [new(6, IPAddress.Parse(address), 80, 1, onlyIpv6)];
        Assert.Equal(reached, !SandboxSockets.Reachable(sockets, hasOnlyIpv6: true).IsEmpty);
        Assert.Equal(reached, SandboxSockets.LocalOnly(sockets, hasOnlyIpv6: true).IsEmpty);
    }

    [Theory]
    [InlineData("::", true)]
    [InlineData("0.0.0.0 ::", true)]
    [InlineData("127.0.0.1 ::", true)]
    [InlineData("0.0.0.0", false)]
    [InlineData("0.0.0.0 ::1", false)]
    public void A_container_with_both_families_has_to_listen_on_both(string addresses, bool reached) => Assert.Equal(
        reached,
        SandboxSockets.LocalOnlyInEither([.. addresses.Split(' ').Select(text => new BoundSocket(6, IPAddress.Parse(text), 80, 1, false))])
            .IsEmpty);

    [Fact]
    public void Polls_are_frequent_at_first_and_few_in_ten_seconds()
    {
        var (waited, polls) = (TimeSpan.Zero, 0);
        for (; waited < TimeSpan.FromSeconds(10); polls++)
            waited += ReadinessPlan.PollInterval(waited);
        Assert.Equal(TimeSpan.FromMilliseconds(1), ReadinessPlan.PollInterval(TimeSpan.Zero));
        Assert.InRange(polls, 1, 100);
    }

    [Theory]
    [InlineData(9, 0, true)]
    [InlineData(10, 5, false)]
    [InlineData(10, 6, true)]
    [InlineData(119, 118, true)]
    [InlineData(120, 120, false)]
    public void A_program_that_computes_is_waited_for_longer_than_one_that_rests(int waited, int computed, bool mayBegin)
    {
        var options = new AgentOptions { Node = new("n"), Description = new(), Jitter = () => 0 };
        Assert.Equal(mayBegin, ReadinessPlan.MayStillListen(TimeSpan.FromSeconds(waited), TimeSpan.FromSeconds(computed), options));
    }

    [Theory]
    [InlineData("25/tcp 25/udp", "", "", "25/tcp, 25/udp")]
    [InlineData("25/tcp 25/udp", "", "9000/tcp", "25/tcp, 25/udp")]
    [InlineData("25/tcp 25/udp", "", "25/tcp", "")]
    [InlineData("25/tcp 25/udp", "25/tcp 9000/tcp", "25/tcp", "")]
    [InlineData("80/tcp 9000/tcp", "80/tcp 9000/tcp", "9000/tcp", "80/tcp")]
    [InlineData("", "80/tcp 9000/tcp", "9000/tcp", "80/tcp")]
    public void Once_a_port_is_open_only_those_of_other_tasks_are_missing(string published, string siblings, string open, string missing) =>
        Assert.Equal(missing, ReadinessPlan.List(ReadinessPlan.Missing(
            ReadinessPlan.Read(published.Split(' ')), ReadinessPlan.Read(siblings.Split(' ')), ReadinessPlan.Read(open.Split(' ')))));

    [Theory]
    [InlineData(100, null, true)]
    [InlineData(39, 30, true)]
    [InlineData(40, 30, false)]
    public void A_further_port_is_waited_for_ten_seconds_after_the_last_one(int waited, int? opened, bool waits) => Assert.Equal(
        waits, ReadinessPlan.MayOpenMore(TimeSpan.FromSeconds(waited), opened is { } at ? TimeSpan.FromSeconds(at) : null,
            new() { Node = new("n"), Description = new(), Jitter = () => 0 }));

    private static PublishedEndpoint Port(string service, string protocol, int target, int published = 8080) =>
        new() { ServiceId = new(service), ServiceName = service, Protocol = protocol, PublishedPort = published, TargetPort = target };
}
