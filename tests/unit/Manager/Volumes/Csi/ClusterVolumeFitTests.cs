using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using static Orchestrator.Tests.Unit.Manager.Volumes.Csi.ClusterVolumeScene;

namespace Orchestrator.Tests.Unit.Manager.Volumes.Csi;

/// <summary>The scheduler's choice of nodes and volumes for mounts of type <c>cluster</c>.</summary>
public sealed class ClusterVolumeFitTests
{
    private readonly ClusterVolumeScene cluster = new();

    [Fact]
    public void A_task_waits_until_its_volume_exists_and_is_created()
    {
        cluster.Install(One);
        cluster.AddService("data");
        cluster.Settle();
        AssertWaits("there is no cluster volume data");
        cluster.AddVolume("data");
        cluster.Settle();
        AssertWaits("cluster volume data has not been created yet");
        cluster.Run();
        Assert.Equal(One, Assert.Single(cluster.Live).NodeId);
    }

    [Fact]
    public void Only_a_node_with_the_plugin_gets_the_task()
    {
        cluster.AddVolume("data");
        cluster.AddService("data");
        cluster.Run();
        AssertWaits("missing CSI plugin for data");
        cluster.Install(Two);
        cluster.Run();
        Assert.Equal(Two, Assert.Single(cluster.Live).NodeId);
    }

    [Fact]
    public void A_global_task_is_not_assigned_to_a_node_that_reports_no_plugin_as_older_releases_do()
    {
        cluster.Install(Two);
        cluster.AddVolume("data", new() { AccessMode = new() { Scope = VolumeScope.ManyNodes, Sharing = VolumeSharing.All } });
        cluster.AddService("data", Scene.Spec("db") with { Mode = new() { Global = new() } });
        cluster.Run();
        Assert.Equal(Two, Assert.Single(cluster.Live, task => task.Status.State >= TaskState.Assigned).NodeId);
        Assert.Empty(ClusterVolumeFeedPlan.TableFor(cluster.Scene.State, One).Volumes);
    }

    [Fact]
    public void A_task_runs_in_the_topology_of_its_volume()
    {
        cluster.Install(One, "a");
        cluster.Install(Two, "b");
        cluster.AddVolume("data", new() { AccessibilityRequirements = new() { Requisite = [Zone("b")] } });
        cluster.AddService("data");
        cluster.Run();
        Assert.Equal(Two, Assert.Single(cluster.Live).NodeId);
    }

    [Theory]
    [InlineData(VolumeSharing.None, "is in use by task db.1")]
    [InlineData(VolumeSharing.OneWriter, "is in use by task db.1")]
    [InlineData(VolumeSharing.ReadOnly, "can only be mounted read-only")]
    public void A_writer_that_the_sharing_excludes_waits(VolumeSharing sharing, string reason)
    {
        cluster.Install(One);
        cluster.Install(Two);
        cluster.AddVolume("data", new() { AccessMode = new() { Scope = VolumeScope.ManyNodes, Sharing = sharing } });
        cluster.AddService("data", 2);
        cluster.Run();
        AssertWaits(reason);
    }

    [Theory]
    [InlineData(VolumeScope.OneNode, 1)]
    [InlineData(VolumeScope.ManyNodes, 2)]
    public void The_scope_decides_whether_the_users_of_a_volume_are_spread(VolumeScope scope, int nodes)
    {
        cluster.Install(One);
        cluster.Install(Two);
        cluster.AddVolume("data", new() { AccessMode = new() { Scope = scope, Sharing = VolumeSharing.All } });
        cluster.AddService("data", 2);
        cluster.Run();
        Assert.All(cluster.Live, task => Assert.NotNull(task.Volumes));
        Assert.Equal(nodes, cluster.Live.Select(task => task.NodeId).Distinct().Count());
    }

    [Fact]
    public void Each_slot_keeps_its_own_volume_of_a_group_through_an_update()
    {
        cluster.Install(One);
        cluster.AddVolume("first", new() { Group = "set" });
        cluster.AddVolume("second", new() { Group = "set" });
        var service = cluster.AddService("group:set", 2);
        cluster.Run();
        Assert.Equal("first second", string.Join(' ', cluster.Live.Select(task => task.Volumes![0].Id)));
        Assert.Null(cluster.Scene.Update(service, spec => Scene.WithImage(spec, "web:2")).Refusal);
        cluster.Run();
        Assert.All(cluster.Live, task => Assert.Equal("web:2", task.Spec.ContainerSpec!.Image));
        Assert.Equal("first second", string.Join(' ', cluster.Live.Select(task => task.Volumes![0].Id)));
    }

    [Fact]
    public void A_node_gets_no_more_volumes_than_its_plugin_allows()
    {
        cluster.Install(One, maxVolumes: 1);
        cluster.AddVolume("first", new() { Group = "set" });
        cluster.AddVolume("second", new() { Group = "set" });
        cluster.AddService("group:set", 2);
        cluster.Run();
        AssertWaits("the node's limit of volumes excludes second");
    }

    /// <summary>The task of the last slot has no volume, for this reason.</summary>
    private void AssertWaits(string reason)
    {
        Assert.Null(cluster.Live[^1].Volumes);
        Assert.Contains(reason, cluster.Live[^1].Status.Err, StringComparison.Ordinal);
    }
}
