using System.Text;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;
using static Orchestrator.Tests.Unit.Manager.Volumes.Csi.ClusterVolumeScene;

namespace Orchestrator.Tests.Unit.Manager.Volumes.Csi;

/// <summary>A service runs on node 2 with a volume for one task, and node 1 has the plugin too.</summary>
public sealed class ClusterVolumePlanTests
{
    private const string Data = "data";

    private readonly ClusterVolumeScene cluster = new();

    public ClusterVolumePlanTests()
    {
        cluster.Install(Two);
        cluster.AddVolume(Data);
        cluster.AddService(Data);
        cluster.Run();
        cluster.Install(One);
    }

    [Fact]
    public void Only_the_node_of_the_task_is_sent_the_volume()
    {
        AssertPublication(Two, PublishState.Published);
        var assignment = Assert.Single(ClusterVolumeFeedPlan.TableFor(cluster.Scene.State, Two).Volumes);
        Assert.Equal(Assert.Single(cluster.Live).Id, Assert.Single(assignment.Admitted));
        Assert.Empty(ClusterVolumeFeedPlan.TableFor(cluster.Scene.State, One).Volumes);
    }

    [Fact]
    public void A_volume_leaves_a_drained_node_only_when_that_node_has_unmounted_it()
    {
        var node = cluster.Scene.State.Nodes[Two];
        var drained = node.Spec with { Availability = NodeAvailability.Drain };
        Assert.Null(cluster.Do(new UpdateNode(Two, node.Version.Index, drained) { At = default }));
        cluster.Run();
        AssertPublication(Two, PublishState.PendingNodeUnpublish);
        Assert.Empty(Assert.Single(ClusterVolumeFeedPlan.TableFor(cluster.Scene.State, One).Volumes).Admitted);
        Assert.NotNull(Assert.Single(ClusterVolumeFeedPlan.TableFor(cluster.Scene.State, Two).Volumes).Volume.Info); // for a lost record
        cluster.ConfirmUnmount(One, Data);
        AssertPublication(Two, PublishState.PendingNodeUnpublish);
        cluster.ConfirmUnmount(Two, Data);
        cluster.Run();
        AssertPublication(One, PublishState.Published);
    }

    [Fact]
    public void A_volume_stays_on_a_node_that_is_down_until_it_is_released()
    {
        Assert.NotNull(cluster.Do(new ReleaseClusterVolume(Data) { At = default }));
        Assert.Null(cluster.Do(new SetNodeState(Two, NodeState.Down, "gone") { At = default }));
        cluster.Run();
        Assert.Equal(Two, Assert.Single(cluster[Data].Publications).NodeId);
        Assert.Contains("orch volume release data", Assert.Single(cluster.Live).Status.Err, StringComparison.Ordinal);
        Assert.Null(cluster.Do(new ReleaseClusterVolume(Data) { At = default }));
        cluster.Run();
        AssertPublication(One, PublishState.Published);
    }

    [Fact]
    public void An_outdated_step_neither_takes_a_volume_from_its_task_nor_gives_it_to_a_second_node()
    {
        var number = cluster[Data].Publications[0].Number;
        cluster.Do(new BeginPublication(Data, One, One.Value) { At = default });
        cluster.Do(new AdvancePublication(Data, Two, number, PublishState.Published, PublishState.PendingNodeUnpublish) { At = default });
        cluster.Do(new DeleteClusterVolume(Data) { At = default });
        AssertPublication(Two, PublishState.Published);
    }

    [Fact]
    public void A_volume_is_deleted_only_after_it_was_drained_and_unmounted()
    {
        var remove = new RemoveClusterVolume(Data, Force: false) { At = default };
        Assert.Contains("in use by task db.1", cluster.Do(remove)?.Message, StringComparison.Ordinal);
        Assert.Null(Update(new() { Availability = VolumeAvailability.Drain }));
        cluster.Run();
        Assert.Null(cluster.Do(remove));
        cluster.Run();
        AssertPublication(Two, PublishState.PendingNodeUnpublish);
        cluster.ConfirmUnmount(Two, Data);
        cluster.Run();
        Assert.Empty(cluster.Scene.State.ClusterVolumes);
    }

    [Fact]
    public void A_removed_node_loses_the_volume_without_its_confirmation()
    {
        Assert.Null(cluster.Do(new SetNodeState(Two, NodeState.Down, "gone") { At = default }));
        Assert.Null(cluster.Do(new RemoveNode(Two, Force: true) { At = default }));
        cluster.Run();
        AssertPublication(One, PublishState.Published);
    }

    [Fact]
    public void Force_forgets_a_volume_without_a_call_of_its_plugin_but_not_while_a_task_has_it()
    {
        var remove = new RemoveClusterVolume(Data, Force: true) { At = default };
        Assert.Contains("in use by task db.1", cluster.Do(remove)?.Message, StringComparison.Ordinal);
        Assert.Null(Update(new() { Availability = VolumeAvailability.Drain }));
        cluster.Run();
        Assert.Null(cluster.Do(remove));
        Assert.Empty(cluster.Scene.State.ClusterVolumes);
    }

    [Fact]
    public void A_secret_goes_only_to_a_node_that_may_mount_the_volume_and_is_not_shown()
    {
        Assert.Null(cluster.Do(new CreateSecret("s", new() { Name = "key", Data = "hunter2"u8.ToArray() }) { At = default }));
        cluster.AddVolume("locked", new() { Secrets = [new() { Key = "password", Secret = "key" }] });
        cluster.AddService("locked", Scene.Spec("vault"));
        cluster.Run();
        var (state, node) = (cluster.Scene.State, Assert.Single(cluster["locked"].Publications).NodeId);
        Assert.All([One, Two], one => Assert.Equal(one == node, Reveals(ClusterVolumeFeedPlan.TableFor(state, one))));
        Assert.False(Reveals(ClusterVolumeApi.Show(state, cluster["locked"])));
        Assert.DoesNotContain("hunter2", ClusterVolumeRules.ForPlugin(state, cluster["locked"]).ToString(), StringComparison.Ordinal);
        var refusal = cluster.Do(new RemoveSecret("s") { At = default });
        Assert.Contains("in use by cluster volume locked", refusal?.Message, StringComparison.Ordinal);

        static bool Reveals<T>(T value) => Encoding.UTF8.GetString(ModelJson.Write(value)).Contains("hunter2", StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_availability_can_be_changed() =>
        Assert.Contains("only the availability", Update(new() { Group = "other" }), StringComparison.Ordinal);

    /// <summary>Returns the refusal's message; null if the volume was changed.</summary>
    private string? Update(ClusterVolumeSpec spec) =>
        cluster.Do(new UpdateClusterVolume(Data, cluster[Data].Version.Index, spec) { At = default })?.Message;

    private void AssertPublication(NodeId node, PublishState state)
    {
        var publication = Assert.Single(cluster[Data].Publications);
        Assert.Equal((node, state), (publication.NodeId, publication.State));
    }
}
