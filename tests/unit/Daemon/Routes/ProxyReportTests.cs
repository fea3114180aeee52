using Orchestrator.Daemon.Routes;
using Orchestrator.Proxy;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Tests.Unit.Daemon.Routes;

/// <summary>The daemon turns its proxy's status into conditions, metrics and samples.</summary>
public sealed class ProxyReportTests
{
    private static readonly ServiceId Web = new("web");

    [Fact]
    public void A_taken_port_is_one_condition_that_names_the_program()
    {
        var status = new ProxyStatus { HttpsPort = 443, Problems = ["the proxy cannot listen on port 80: Address in use"] };
        Assert.Equal([80], ProxyConditionPlan.ClosedPorts(status, new()));
        var (subject, message) = Assert.Single(ProxyConditionPlan.Plan(status, [(80, "nginx has port 80")]));
        Assert.Equal("80/tcp", subject);
        Assert.Contains("nginx has port 80", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_ports_of_TCP_routes_are_admitted_and_a_taken_one_does_not_take_the_node_out()
    {
        var status = new ProxyStatus { HttpPort = 80, HttpsPort = 443, TcpPorts = [5671], ClosedTcpPorts = [8883] };
        Assert.Equal([80, 443, 5671], ProxyConditionPlan.OpenPorts(status));
        Assert.Equal([8883], ProxyConditionPlan.ClosedPorts(status, new()));
        var (subject, message) = Assert.Single(ProxyConditionPlan.Plan(status, [(8883, "mosquitto has port 8883")]));
        Assert.Equal(ProxySubjects.ForPort(new(), 8883), subject);
        Assert.False(new NodeCondition { Type = ConditionTypes.ProxyFailing, Subject = subject, Message = message }.StopsProxy());
    }

    [Fact]
    public void Many_problems_are_one_short_condition() => Assert.Equal(
        [(ProxySubjects.Routes, "a; b; c; and 2 more")], ProxyConditionPlan.Plan(new() { Problems = ["a", "b", "c", "d", "e"] }, []));

    [Fact]
    public void Routes_with_the_same_labels_are_one_series()
    {
        var traffic = new RouteTraffic
        {
            ServiceId = Web, ServiceName = "web", Host = "shop.test", Requests = 3, Errors = 1, LatencySum = TimeSpan.FromSeconds(1),
            Latency = [2, .. new long[RouteTraffic.LatencyLimits.Count - 1], 1],
        };
        var metrics = new MetricList();
        RouteMetrics.Write(metrics, new() { Traffic = [traffic, traffic with { Path = "/" }] });
        var lines = MetricText.Format(metrics).Split('\n');
        const string Labels = "service=\"web\",host=\"shop.test\",path=\"/\"";
        Assert.Contains($"orch_route_requests_total{{{Labels}}} 6", lines);
        Assert.Contains($"orch_route_errors_total{{{Labels}}} 2", lines);
        Assert.Contains($"orch_route_response_seconds_bucket{{{Labels},le=\"10\"}} 4", lines);
        Assert.Contains($"orch_route_response_seconds_count{{{Labels}}} 6", lines);
    }

    [Fact]
    public void Each_request_to_a_canary_is_reported_once_through_restarts_of_daemon_and_proxy()
    {
        var sampler = new CanarySampler();
        sampler.Follow(new() { Backends = [new() { ServiceId = Web, Backends = [new() { Address = "10.0.0.2", IsCanary = true }] }] });
        Assert.Null(Sample(start: 1, 100, 10));
        Assert.Equal([new CanarySample(Web, 5, 1)], Sample(start: 1, 105, 11)!);
        Assert.Null(Sample(start: 1, 105, 11));
        Assert.Equal([new CanarySample(Web, 200, 20)], Sample(start: 2, 200, 20)!);

        sampler.Follow(new() { Complete = true });
        Assert.False(sampler.IsActive);
        Assert.Null(Sample(start: 2, 300, 30));

        IReadOnlyList<CanarySample>? Sample(int start, long requests, long errors)
        {
            var startedAt = DateTimeOffset.UnixEpoch.AddHours(start);
            sampler.Count(new() { StartedAt = startedAt, Canaries = [new(Web, "10.0.0.2", requests, errors)] });
            return sampler.Take();
        }
    }
}
