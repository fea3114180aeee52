using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>Without a volume on any node, the task of <c>db</c> would start on node 1, the manager.</summary>
public sealed class SeededVolumeTests : VolumeScene
{
    private static readonly PlainVolume Filled = new() { Name = "data", HasFiles = true };

    public SeededVolumeTests() => Do(
        new UpdateSwarm(Scene.State.Swarm!.Version.Index, new() { Orchestration = new() { VolumeData = VolumeDataMode.Follow } })
        {
            At = Scene.Now,
        });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void The_first_task_goes_to_the_node_that_has_its_volume(bool hasFiles, bool readOnly)
    {
        Report(Third, Filled with { HasFiles = hasFiles });
        Deploy(readOnly: readOnly);
        Assert.Equal(Third, Running.NodeId);
    }

    [Fact]
    public void Files_count_more_than_a_newer_empty_volume()
    {
        Report(Second, new PlainVolume { Name = "data", CreatedAt = Scene.Now });
        Report(Third, Filled);
        Deploy();
        Assert.Equal((Third, ""), (Running.NodeId, Problems));
    }

    [Fact]
    public void Of_several_filled_volumes_the_newest_is_used_and_the_other_is_a_problem_until_it_is_removed()
    {
        Report(Second, Filled);
        Report(Third, Filled with { CreatedAt = Scene.Now });
        Deploy();
        Assert.Equal(Third, Running.NodeId);
        Assert.Contains("orch volume promote data --from host-2", Problems, StringComparison.Ordinal);
        Report(Second);
        Assert.Equal("", Problems);
    }

    [Fact]
    public void A_task_waits_for_the_node_that_went_down_with_its_data()
    {
        Report(Third, Filled);
        Do(new SetNodeState(Third, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        Deploy();
        Run(seconds: 600);
        Assert.Contains("volume data is on node host-3, which is down", Waiting.Status.Err, StringComparison.Ordinal);
        Report(Third, Filled);
        Assert.Equal(Third, Running.NodeId);
    }

    [Fact]
    public void A_node_that_has_left_holds_nothing_up()
    {
        Report(Third, Filled);
        Do(new LeaveNode(Third) { At = Scene.Now });
        Deploy();
        Assert.Equal((First, ""), (Running.NodeId, Problems));
    }

    [Fact]
    public void Data_on_a_manager_moves_to_where_the_task_may_run()
    {
        Report(First, Filled);
        Deploy("node.hostname==host-2");
        Assert.Empty(Serving("db"));
        FinishMove();
        Assert.Equal((Second, VolumeOriginKind.Move), (Running.NodeId, Volume.Origin.Kind));
    }

    [Fact]
    public void A_worker_that_the_constraints_exclude_gets_no_role_and_the_task_waits()
    {
        Report(Third, Filled);
        Deploy("node.role==manager");
        Assert.Empty(Scene.State.Volumes.Values);
        Assert.Contains("volume data has files on node host-3", Waiting.Status.Err, StringComparison.Ordinal);
        Report(Third);
        Assert.Equal(First, Running.NodeId);
    }

    [Fact]
    public void Files_that_are_reported_after_the_start_are_a_problem_unless_the_record_has_left_them_there()
    {
        Deploy();
        Report(Second, Filled);
        Assert.Contains("node host-2 has a volume data whose files differ", Problems, StringComparison.Ordinal);
        Report(Second, Filled with { FormerOwner = Volume.Id });
        Assert.Equal((First, ""), (Running.NodeId, Problems));
    }

    [Fact]
    public void The_list_is_not_shown_to_clients_and_not_stored_under_older_rules()
    {
        Report(Second, Filled);
        Assert.Null(NodeApi.Shown(Scene.State.Nodes[Second], null!).Description!.Volumes);
        Scene.Do(new RegisterNode(Third, Scene.State.Nodes[Second].Description!, "", "") { At = Scene.Now, Rules = 8 });
        Assert.Null(Scene.State.Nodes[Third].Description!.Volumes);
    }

    private void Report(NodeId node, params PlainVolume[] volumes)
    {
        var description = Scene.State.Nodes[node].Description! with { Volumes = new() { Plain = volumes } };
        Scene.Do(new RegisterNode(node, description, "", "") { At = Scene.Now, Rules = 9 });
        Run();
    }

    private void Deploy(string constraint = "node.platform.os==linux", bool readOnly = false)
    {
        var spec = VolumeAffinityTests.WithMount(
            Scene.Spec("db"), new() { Type = "volume", Source = "data", Target = "/d", ReadOnly = readOnly });
        Scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [constraint] } } });
        Run();
    }
}
