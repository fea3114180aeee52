using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The service <c>other</c> mounts a volume with the name of the database's.</summary>
public sealed class SharedVolumeTests : VolumeScene
{
    public SharedVolumeTests() => Begin(VolumeDataMode.Follow);

    [Fact]
    public void Readers_move_with_the_volume()
    {
        Add(Scene.Spec("other", 2));
        Constrain("node.id==node-3");
        FinishMove();
        Assert.Equal([Third, Third, Third], Scene.Tasks.Where(t => t.IsServing).Select(t => t.NodeId));
    }

    [Fact]
    public void A_move_for_another_service_s_spec_waits_for_a_running_job()
    {
        Add(Scene.Spec("other") with { Mode = new() { ReplicatedJob = new() } });
        Constrain("node.id==node-3");
        ReportMove(new() { Number = Volume.Move!.Number, IsCaughtUp = true });
        Assert.False(Volume.Move!.IsStopping);
        Scene.Report(Serving("other").Single(), TaskState.Complete);
        FinishMove();
        Assert.Equal(Third, Running.NodeId);
    }

    [Fact]
    public void A_drain_chooses_a_node_that_the_reader_can_use_too()
    {
        Add(Placed(Scene.Spec("other"), new() { Constraints = ["node.id!=node-2"] }));
        Drain();
        FinishMove();
        Assert.Equal((Third, Third), (Running.NodeId, Serving("other").Single().NodeId));
    }

    [Fact]
    public void A_reader_that_cannot_follow_waits_and_is_a_problem_while_the_database_moves()
    {
        Add(Placed(Scene.Spec("other"), new() { Constraints = ["node.id==node-1"] }));
        Constrain("node.id==node-3");
        FinishMove();
        Assert.Equal(Third, Running.NodeId);
        Assert.Empty(Serving("other"));
        Assert.Contains("a service that reads volume data cannot run on node host-3", Problems, StringComparison.Ordinal);
        Assert.NotNull(Scene.Do(new AbandonVolume("data") { At = Scene.Now }).Outcome.Refusal);
    }

    [Fact]
    public void Readers_that_fit_on_no_one_node_do_not_keep_the_database_on_a_drained_one()
    {
        Add(Placed(Scene.Spec("other", 2), new() { MaxReplicas = 1 }));
        Drain();
        FinishMove();
        Assert.NotEqual(First, Running.NodeId);
        Assert.Equal(Running.NodeId, Serving("other").Single().NodeId);
    }

    [Fact]
    public void Members_that_share_a_volume_do_not_wait_for_each_other_to_stop()
    {
        var spec = Scene.Spec("other", 3);
        var container = spec.TaskTemplate.ContainerSpec! with { Hostname = "other-{{.Task.Slot}}" };
        Add(spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } }, readOnly: false);
        Move(Second);
        FinishMove();
        Assert.Equal([Second, Second, Second, Second], Scene.Tasks.Where(t => t.IsServing).Select(t => t.NodeId));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_global_service_does_not_prevent_a_move(bool readOnly)
    {
        Add(Scene.Spec("other") with { Mode = new() { Global = new() } }, readOnly);
        Move(Second);
        FinishMove();
        Assert.Equal(Second, Running.NodeId);
    }

    [Fact]
    public void A_volume_does_not_move_to_a_node_where_another_service_writes_its_own_of_that_name()
    {
        Constrain("node.id!=node-2");
        Add(Placed(Scene.Spec("other"), new() { Constraints = ["node.id==node-2"] }), readOnly: false);
        Constrain("node.id!=node-9");
        Assert.Equal(Second, Serving("other").Single().NodeId);
        Assert.NotNull(Scene.Do(new MoveVolume("data", Second, 0) { At = Scene.Now }).Outcome.Refusal);
        Assert.Null(Volume.Move);
        Constrain("node.id==node-2");
        Assert.Equal((null, First), (Volume.Move, Running.NodeId));
    }

    [Fact]
    public void An_update_that_waits_for_a_node_gets_the_volume_although_the_former_version_has_restarted()
    {
        Add(Scene.Spec("other"));
        Constrain("node.labels.disk==fast");
        Scene.Report(Running, TaskState.Failed);
        Run(seconds: 5);
        Assert.Equal(First, Running.NodeId);

        var node = Scene.State.Nodes[Third];
        var labels = new Dictionary<string, string> { ["disk"] = "fast" };
        Do(new UpdateNode(Third, node.Version.Index, node.Spec with { Labels = labels }) { At = Scene.Now });

        FinishMove();
        Assert.Equal(Third, Running.NodeId);
        Assert.Equal(["node.labels.disk==fast"], Running.Spec.Placement!.Constraints);
    }

    [Fact]
    public void A_volume_of_a_database_at_zero_is_abandoned_although_no_node_fits_its_reader_too()
    {
        Add(Placed(Scene.Spec("other"), new() { Constraints = ["node.id==node-1"] }));
        var db = Scene.State.ServiceIndex.Named("db")!;
        Do(new UpdateService(db.Id, db.Version.Index, db.Spec with { Mode = Scene.Spec("db", 0).Mode }) { At = Scene.Now });
        Drain();

        Do(new AbandonVolume("data") { At = Scene.Now });

        Assert.Null(Volume.Reset);
        Assert.Equal((Second, VolumeOriginKind.Empty), (Volume.Primary, Volume.Origin.Kind));
    }

    private static ServiceSpec Placed(ServiceSpec spec, Placement placement) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = placement } };

    private void Add(ServiceSpec spec, bool readOnly = true)
    {
        Scene.Create(VolumeAffinityTests.WithMount(spec, new() { Type = "volume", Source = "data", Target = "/d", ReadOnly = readOnly }));
        Run();
        Assert.NotEmpty(Serving("other"));
    }

    private void Constrain(string constraint)
    {
        var db = Scene.State.ServiceIndex.Named("db")!;
        Do(new UpdateService(db.Id, db.Version.Index, Placed(db.Spec, new() { Constraints = [constraint] })) { At = Scene.Now });
    }
}
