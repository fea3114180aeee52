using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Tests.Unit.Worker.Images.ClusterRegistry;

public sealed class BlobReplicationPlanTests
{
    private static readonly IReadOnlyList<RegistryBlob> all = [.. Enumerable.Range(0, 1000)
        .Select(i => new RegistryBlob { Digest = $"sha256:{i}" })];

    [Fact]
    public void Every_blob_is_kept_as_often_as_stated_and_evenly()
    {
        var nodes = Nodes(5);
        var kept = nodes.Select(n => BlobReplicationPlan.For(all, new HashSet<string>(), n, nodes, copies: 2).Fetch).ToList();
        Assert.All(kept.SelectMany(k => k).GroupBy(b => b.Digest), g => Assert.Equal(2, g.Count()));
        Assert.All(kept, k => Assert.InRange(k.Length, 320, 480));
    }

    [Fact]
    public void Nodes_that_pull_the_same_image_do_not_all_ask_one()
    {
        var nodes = Nodes(9);
        var keepers = BlobReplicationPlan.Rank("sha256:1", nodes)[..3];
        var first = nodes.Except(keepers).Select(n => BlobReplicationPlan.Sources("sha256:1", n, nodes, copies: 3)[0]).ToList();
        Assert.Equal(keepers.Order(), first.Distinct().Order());
    }

    [Fact]
    public void A_new_node_takes_only_its_share()
    {
        var (before, after) = (Nodes(4), Nodes(5));
        var moved = before.Sum(
            n => BlobReplicationPlan.For(
                all, BlobReplicationPlan.For(all, new HashSet<string>(), n, before, 2).Fetch.Select(b => b.Digest).ToHashSet(), n, after,
                2).Fetch.Length);
        Assert.Equal(0, moved); // the others only give some away
    }

    [Theory]
    [InlineData(null, 0, 10, false)]
    [InlineData("bytes=2-4", 2, 5, true)]
    [InlineData("bytes=8-99", 8, 10, true)]
    [InlineData("bytes=-3", 7, 10, true)]
    [InlineData("bytes=0-1,4-5", 0, 10, false)]
    public void A_range_is_a_part_of_the_content(string? header, long from, long end, bool isPart) =>
        Assert.Equal(new RangePlan(from, end, isPart), RangePlan.Parse(header, 10));

    [Theory]
    [InlineData("bytes=10-")]
    [InlineData("bytes=5-2")]
    [InlineData("bytes=-0")]
    [InlineData("bytes=x-")]
    public void A_range_outside_of_the_content_is_refused(string header) => Assert.Null(RangePlan.Parse(header, 10));

    private static List<NodeId> Nodes(int count) => [.. Enumerable.Range(1, count).Select(i => new NodeId($"n{i}"))];
}
