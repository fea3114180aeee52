using Orchestrator.Daemon.Tracing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Daemon.Tracing;

public sealed class NetworkCheckPlanTests
{
    private static readonly PeerResult Good = new()
    {
        Endpoint = "192.0.2.2", RoundTripMilliseconds = 1, Mtu = 1450, MaxPacket = 1450, ClusterPort = new(AttemptOutcome.Connected),
    };

    [Fact]
    public void Each_direction_is_judged_by_itself()
    {
        var report = NetworkCheckPlan.Judge([new("a", "b", Good, Good with { MaxPacket = 1300 })], [], 2, 0);

        Assert.Equal(TraceVerdict.Degraded, report.Verdict);
        Assert.Equal([TraceStatus.Ok, TraceStatus.Warning], report.Paths.Select(path => path.Tunnel));
        Assert.Equal((TraceHopKind.Mtu, "b"), (Assert.Single(report.Findings).Kind, report.Findings[0].Node));
    }

    [Fact]
    public void One_firewall_is_one_finding_for_all_of_its_pairs()
    {
        var silent = Good with { RoundTripMilliseconds = null };
        var blocked = silent with { Faults = [new(TraceHopKind.Firewall, "drops", "allow it")] };

        var report = NetworkCheckPlan.Judge([new("a", "c", silent, blocked), new("b", "c", silent, blocked)], [], 3, 0);

        Assert.Equal((TraceVerdict.Fails, "c"), (report.Verdict, Assert.Single(report.Findings).Node));
    }

    [Fact]
    public void A_node_that_was_not_examined_leaves_the_check_unconfirmed() => Assert.Equal(
        TraceVerdict.Unconfirmed,
        NetworkCheckPlan.Judge([new("a", "b", Good, null)], [new(new("b"), "b", "it is older")], 2, 0).Verdict);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(NetworkProbe.MaxItems + 1)]
    public void A_small_cluster_has_all_of_its_pairs_tried(int nodes) =>
        Assert.Equal(nodes * (nodes - 1) / 2, NodePairPlan.Choose(nodes, [.. Enumerable.Range(0, nodes)], _ => []).Count);

    [Fact]
    public void In_a_large_cluster_every_node_is_in_some_pairs_and_none_in_too_many()
    {
        var pairs = NodePairPlan.Choose(200, [.. Enumerable.Range(0, 200)], _ => [0]);

        var counts = pairs.SelectMany(pair => new[] { pair.A, pair.B }).CountBy(node => node).ToList();
        Assert.Equal(200, counts.Count);
        Assert.All(counts, count => Assert.InRange(count.Value, NodePairPlan.SamplePartners, NetworkProbe.MaxItems));
    }
}
