using System.Text;
using Orchestrator.Daemon.Routes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Daemon.Routes;

public sealed class RouteTrafficTests
{
    [Fact]
    public void The_sums_are_followed_by_each_node_that_they_lack()
    {
        var route = new RouteTraffic { ServiceId = new("s"), Host = "a.test", Requests = 2 };
        var sums = ModelJson.Write(RouteMetrics.Sum(
            [route, new() { NodeId = new("n2"), Problem = "down" }, route, new() { NodeId = new("n4"), Problem = "late" }]));

        Assert.Equal(
            ["a.test 4  ", " 0 n2 down", " 0 n4 late"],
            ModelJson.Read<IReadOnlyList<RouteTraffic>>(sums).Select(one => $"{one.Host} {one.Requests} {one.NodeId} {one.Problem}"));
        Assert.Contains("\"NodeID\":\"n2\"", Encoding.UTF8.GetString(sums), StringComparison.Ordinal);
    }
}
