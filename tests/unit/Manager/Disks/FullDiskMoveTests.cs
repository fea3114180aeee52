using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Standbys;

namespace Orchestrator.Tests.Unit.Manager.Disks;

/// <summary>The database fails at once on the nodes in <see cref="failing"/>.</summary>
public sealed class FullDiskMoveTests : FailoverScene
{
    private const int Rules = 11;

    private readonly HashSet<NodeId> failing = [];

    [Fact]
    public void A_database_that_keeps_failing_moves_to_its_standby_and_the_operator_learns_of_it()
    {
        Deploy();
        Fill(First);
        Pass(44);
        Assert.Null(Volume.Move);
        Pass(8);
        Assert.Equal((Second, Second), (Volume.Move?.Target, Log.Move?.Target));
        Finish();
        Assert.Equal((Second, Second, VolumeOriginKind.Move), (Running.NodeId, Log.Primary, Volume.Origin.Kind));
        Assert.Contains("volume data was moved from node host-1 to node host-2", Problems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_healthy_task_stays_also_after_single_failures()
    {
        Deploy();
        Fill(First);
        Pass(12);
        failing.Clear();
        AssertStays();
    }

    [Fact]
    public void A_short_peak_moves_nothing()
    {
        Deploy();
        Fill(First);
        Pass(35);
        Raise(First, ConditionTypes.DiskPressure);
        AssertStays();
    }

    [Fact]
    public void A_crash_before_the_disk_filled_does_not_prevent_the_move()
    {
        Deploy();
        failing.Add(First);
        Pass(1);
        failing.Clear();
        Pass(70);
        Fill(First);
        Pass(44);
        Assert.Null(Volume.Move);
        Pass(8);
        Assert.Equal(Second, Volume.Move?.Target);
    }

    [Fact]
    public void A_version_that_has_never_had_free_space_stays()
    {
        Deploy();
        Fill(First);
        Pass(1);
        Scene.Update(Scene.Tasks[0].ServiceId, spec => spec with
        {
            TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Image = "db:2" } },
        });
        AssertStays();
    }

    [Fact]
    public void The_disk_of_the_journal_explains_no_failure()
    {
        Deploy();
        Fill(First, "/data/manager");
        AssertStays();
    }

    [Theory]
    [InlineData("orch.copies=1,orch.failover=manual")]
    [InlineData("orch.data=local")]
    public void A_manual_failover_or_data_that_would_stay_behind_prevents_the_move(string log)
    {
        Deploy(log: log);
        Fill(First);
        AssertStays();
    }

    [Theory, InlineData(ConditionTypes.DiskFull), InlineData(ConditionTypes.DiskPressure)]
    public void The_move_waits_until_the_standby_has_free_space_however_old_its_copy_is(string type)
    {
        Deploy();
        Raise(Second, type);
        Fill(First);
        AssertStays();
        Raise(Second);
        Pass(1);
        Assert.Equal(Second, Volume.Move?.Target);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_move_is_cancelled_when_the_disk_has_more_than_a_few_megabytes_again(bool isNearlyFull)
    {
        Deploy();
        Fill(First);
        Pass(52);
        Raise(First, isNearlyFull ? [ConditionTypes.DiskPressure] : []);
        Pass(10);
        Assert.Equal(isNearlyFull, Volume.Move is not null);
    }

    [Fact]
    public void A_move_that_fails_goes_to_no_node_without_a_copy()
    {
        Deploy();
        Fill(First);
        Pass(52);
        Scene.Report(Volume, Volume.Status with { Move = new() { Number = Volume.Move!.Number, Error = "no route to host" } });
        Pass(120);
        Assert.Equal((Second, First), (Volume.Move!.Target, Volume.TargetNode));
    }

    [Fact]
    public void A_cause_that_moves_with_the_task_does_not_move_it_again_that_day()
    {
        Deploy();
        Fill(First);
        Pass(52);
        Finish();
        Raise(First);
        Pass(300);
        Copy(Volume, Log);
        Fill(Second);
        AssertStays();
        Scene.Advance(86_400);
        Pass(60);
        Assert.NotNull(Volume.Move);
    }

    private void AssertStays()
    {
        var before = (Volume.Primary, Volume.LastMove);
        Pass(300);
        Assert.Equal(before, (Volume.Primary, Volume.LastMove));
    }

    private void Fill(NodeId node, string folder = "/data")
    {
        failing.Add(node);
        Register(node, [new() { Type = ConditionTypes.DiskFull, Subject = folder, Since = Scene.Now }]);
    }

    private void Raise(NodeId node, params string[] types) =>
        Register(node, [.. types.Select(type => new NodeCondition { Type = type, Subject = "/data", Since = Scene.Now })]);

    private void Register(NodeId node, NodeCondition[] conditions) => Scene.Do(
        new RegisterNode(node, Scene.State.Nodes[node].Description!, "") { At = Scene.Now, Rules = Rules, Conditions = conditions });

    private void Finish()
    {
        for (var round = 0; round < 20 && Volume.Move is not null; round++)
        {
            foreach (var volume in (OwnedVolume[])[Volume, Log])
            {
                var progress = new MoveProgress { Number = volume.Move!.Number, IsCaughtUp = true, IsComplete = volume.Move.IsFinal };
                Scene.Report(volume, volume.Status with { Move = progress });
            }

            Pass(1);
        }

        Pass(10);
    }

    private void Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            Scene.Advance(1);
            Scene.Settle(Rules);
            Scene.Obey();
            foreach (var task in Serving("db").Where(task => failing.Contains(task.NodeId)))
                Scene.Report(task, new() { State = TaskState.Failed, Err = "task: non-zero exit (1)" }, Rules);
        }
    }
}
