using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The owned volumes in a manager's metrics and health.</summary>
public sealed class VolumeReportingTests : AppliedApiScene
{
    public VolumeReportingTests()
    {
        var volume = new OwnedVolume
        {
            Name = "data", Id = "v", Epoch = 2, Primary = new("node-2"), Origin = new() { Kind = VolumeOriginKind.Existing },
            FormerCopies = [new() { Node = new("node-2"), Epoch = 1, Kind = FormerCopyKind.Diverged, KeptAs = "data-old" }],
            Status = new() { ActiveEpoch = 2, SizeBytes = 4096 },
        };
        var node = State.Nodes[volume.Primary];
        Node.Current = State with
        {
            Volumes = State.Volumes.SetItem(volume.Name, volume),
            Nodes = State.Nodes.SetItem(node.Id, node with { Status = node.Status with { State = NodeState.Down } }),
        };
    }

    [Fact]
    public void The_metrics_have_a_sample_for_each_value_that_a_volume_has()
    {
        var metrics = new MetricList();
        VolumeMetrics.Write(metrics, Node.Problems.Report());
        Assert.Equal(
            [("size_bytes", 4096.0), ("problems", 1), ("moving", 0), ("standbys", 0), ("standbys_desired", 0)],
            metrics.All.SelectMany(m => m.Points, (m, point) => (m.Name["orch_volume_".Length..], point.Value)));
    }

    [Fact]
    public async Task The_health_report_has_the_problems()
    {
        var health = ModelJson.Read<HealthReply>((await CallAsync("GET", "/orch/health")).Bytes);
        Assert.Contains("data-old", Assert.Single(Assert.Single(health.Volumes).Problems), StringComparison.Ordinal);
    }

    private Task<ApiCall> CallAsync(string method, string path) =>
        ApiCall.SendAsync(Node.Router(), new Microsoft.AspNetCore.Http.DefaultHttpContext(), method, path, null);
}
