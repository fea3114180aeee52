using Orchestrator.Daemon.Tracing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Daemon.Tracing;

public sealed class TracePlanTests
{
    private static readonly ProbedNetwork Front = new("f", "front"), Back = new("b", "back");
    private static readonly ProbedContainer Client = new("c", "client.1") { Service = "client", Networks = [Front] };
    private static readonly ProbeFault Drop = new(TraceHopKind.Firewall, "a rule drops it", "delete the rule");

    private static readonly TraceLeg Good = new("one", new("10.0.1.4", 80, "tcp"), new()
    {
        Route = new("eth0", 1450) { Network = Front },
        Tunnel = new() { Endpoint = "192.0.2.2", Ports = "UDP port 4789", RoundTripMilliseconds = 1 },
        Attempt = new(AttemptOutcome.Connected, 2),
        MaxPacket = 1450,
    })
    {
        Sender = Client,
        Holder = new(new(new NodeId("two"), "two"), "task web.1"),
        Received = new() { Container = new("w", "web.1"), Network = Front, Sockets = [new("tcp", "0.0.0.0", 80)] },
    };

    private static readonly TraceLeg Lost = Good with { Sent = Good.Sent with { Attempt = new(AttemptOutcome.TimedOut, 2500) } };

    [Fact]
    public void A_working_connection_shows_its_hops_in_the_order_of_the_path()
    {
        var report = Judge(Good);

        Assert.Equal(TraceVerdict.Passes, report.Verdict);
        Assert.Equal(
            "route one, tunnel one, address two, socket two, mtu one, connection one",
            string.Join(", ", report.Hops.Select(hop => $"{hop.Kind.ToWireName()} {hop.Node}")));
    }

    [Fact]
    public void A_rule_that_did_not_stop_the_real_attempt_is_no_fault()
    {
        var report = Judge(Good with { Received = Good.Received! with { Faults = [Drop] } });

        Assert.Equal(TraceVerdict.Passes, report.Verdict);
        Assert.All(report.Hops, hop => Assert.Equal(TraceStatus.Ok, hop.Status));
    }

    [Fact]
    public void The_first_fault_on_the_path_is_the_cause()
    {
        var atReceiver = Lost with { Received = Lost.Received! with { Faults = [Drop] } };

        Assert.Equal("Fails firewall two", Cause(atReceiver));
        Assert.Equal("Fails firewall one", Cause(atReceiver with { Sent = Lost.Sent with { Faults = [Drop] } }));
    }

    [Fact]
    public void A_failure_that_no_observation_explains_still_fails_and_names_the_next_place_to_look()
    {
        Assert.Equal("Fails connection one", Cause(Lost));
        Assert.Contains("firewall", Judge(Lost).Cause!.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_silent_tunnel_is_blamed_on_the_end_with_a_fault_and_else_on_the_path()
    {
        var silent = Lost with { Sent = Lost.Sent with { Tunnel = Lost.Sent.Tunnel! with { RoundTripMilliseconds = null } } };

        Assert.Equal("Fails firewall two", Cause(silent with { Back = new() { Endpoint = "192.0.2.1", Faults = [Drop] } }));
        Assert.Equal("Fails tunnel two", Cause(silent with { Back = new() }));
        Assert.Contains(
            "UDP port 4789", Judge(silent with { Back = new() { Endpoint = "192.0.2.1" } }).Cause!.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1", 80, false, "listens only on 127.0.0.1:80/tcp")]
    [InlineData("::", 80, true, "listens only on [::]:80/tcp")]
    [InlineData("0.0.0.0", 8000, false, "but on 0.0.0.0:8000/tcp")]
    public void A_socket_that_does_not_accept_the_connection_is_named(string address, int port, bool isIpv6Only, string text)
    {
        var leg = Lost with { Received = Lost.Received! with { Sockets = [new("tcp", address, port, isIpv6Only)] } };

        Assert.Equal("Fails socket two", Cause(leg));
        Assert.Contains(text, Judge(leg).Cause!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_on_another_network_is_stopped_by_a_rule() => Assert.Equal(
        "orch service update --network-add back client", Judge(Lost with { Received = Lost.Received! with { Network = Back } }).Cause!.Fix);

    [Fact]
    public void A_preview_is_not_told_to_join_another_network() => Assert.DoesNotContain(
        "--network-add", TraceNamePlan.Connect(Lost.Sender! with { IsPreview = true }, "back"), StringComparison.Ordinal);

    [Fact]
    public void A_network_without_icc_is_the_cause_unless_a_link_opens_the_port()
    {
        var received = Lost.Received! with { Network = Front with { IsIsolated = true } };

        Assert.Equal("Fails rule one", Cause(Lost with { Received = received }));
        Assert.Equal("Fails connection one", Cause(Lost with { Received = received with { IsLinked = true } }));
    }

    [Fact]
    public void A_routed_network_that_carries_only_the_handshake_fails()
    {
        var report = Judge(Good with
        {
            Sent = Good.Sent with
            {
                Attempt = new(AttemptOutcome.Stalled), Route = new("eth0", 1450) { Network = Front with { IsRouted = true } },
            },
        });

        Assert.Equal(TraceVerdict.Fails, report.Verdict);
        Assert.Contains("--opt routed", report.Cause!.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_does_not_reach_its_own_macvlan_container() => Assert.Equal("Fails rule two", Cause(Lost with
    {
        FromNode = "two", Sender = null, Received = Lost.Received! with { Network = Front with { IsMacvlan = true, IsExternal = true } },
    }));

    [Fact]
    public void Lost_large_packets_degrade_a_connection() =>
        Assert.Equal("Degraded mtu one", Cause(Good with { Sent = Good.Sent with { MaxPacket = 1350 } }));

    [Fact]
    public void A_datagram_without_a_reply_is_unconfirmed() => Assert.Equal(TraceVerdict.Unconfirmed, Judge(Lost with
    {
        Flow = new("10.0.1.4", 53, "udp"), Received = Lost.Received! with { Sockets = [new("udp", "0.0.0.0", 53)] },
    }).Verdict);

    [Fact]
    public void One_failing_backend_degrades_a_virtual_address_whose_attempt_succeeded()
    {
        var balanced = Good with
        {
            Sent = Good.Sent with { Tunnel = null, VirtualAddress = new(2) { Backends = [new("10.0.1.4", 80, IsEjected: false)] } },
            Received = null,
            Backends = [Good, Lost with { Received = Lost.Received! with { Sockets = [] } }],
        };

        Assert.Equal("Degraded socket two", Cause(balanced));
    }

    [Fact]
    public void A_name_of_a_service_on_another_network_gets_the_command_that_connects_them()
    {
        var report = TracePlan.Judge(Facts("db") with
        {
            Lookup = new(LookupOutcome.NotFound, "the DNS"), Named = new(NamedKind.Service, "db") { Networks = [Back] },
        });

        Assert.Equal((TraceVerdict.Fails, TraceHopKind.Name), (report.Verdict, report.Cause!.Kind));
        Assert.Equal("orch service update --network-add back client", report.Cause.Fix);
    }

    [Fact]
    public void A_source_that_was_not_examined_confirms_nothing() =>
        Assert.Equal(TraceVerdict.Unconfirmed, TracePlan.Judge(Facts("db") with { Problem = "it is down" }).Verdict);

    private static TraceFacts Facts(string host) =>
        new(new(new(new NodeId("one"), "one"), "c", "task client.1 on one"), new(host, 80, "tcp")) { Container = Client };

    private static TraceReport Judge(TraceLeg leg) => TracePlan.Judge(Facts(leg.Flow.Address) with { Legs = [leg] });

    private static string Cause(TraceLeg leg)
    {
        var report = Judge(leg);
        return $"{report.Verdict} {report.Cause?.Kind.ToWireName()} {report.Cause?.Node}";
    }
}
