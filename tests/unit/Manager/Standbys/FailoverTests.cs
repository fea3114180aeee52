using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

public sealed class FailoverTests : FailoverScene
{
    private bool CannotFailOver => OwnedVolumeApi.Describe(Scene.State, Volume, Scene.Now).CannotFailOver;

    [Theory]
    [InlineData("orch.every=2s", 36, true)]
    [InlineData("orch.every=2s", 37, false)]
    [InlineData("orch.every=1m", 210, true)]
    [InlineData("orch.failover.max_age=2m", 120, true)]
    [InlineData("orch.failover.max_age=2m", 121, false)]
    public void A_copy_takes_over_only_if_it_lacks_no_more_than_max_age(string setting, int age, bool takesOver)
    {
        Deploy(log: $"orch.copies=1,{setting}");
        Scene.Advance(age);
        Assert.Equal(!takesOver, CannotFailOver);
        Lose();
        Assert.Equal(takesOver ? (Second, Second) : (First, First), (Volume.Primary, Log.Primary));
        Assert.Equal(!takesOver, Problems.Contains("older than failover.max_age", StringComparison.Ordinal));
    }

    [Fact]
    public void A_manual_failover_is_no_problem_until_the_node_is_lost()
    {
        Deploy("orch.copies=1,orch.failover=manual");
        Assert.Equal("", Problems);
        Lose();
        Assert.Equal(First, Volume.Primary);
        Assert.Contains("\"orch volume promote data\"", Problems, StringComparison.Ordinal);
    }

    [Fact]
    public void Copies_of_different_instants_do_not_take_over()
    {
        Deploy();
        Scene.Advance(1);
        Copy(Log);
        Lose();
        Assert.Equal(First, Volume.Primary);
        Assert.Contains("data and log on node host-2 are from different times", Problems, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("orch.copies=0", false)]
    [InlineData("orch.data=local", true)]
    public void A_second_volume_without_copies_is_a_problem_from_the_deploy_on_unless_it_may_be_lost(string log, bool takesOver)
    {
        Deploy(log: log);
        Assert.Equal((!takesOver, !takesOver), (CannotFailOver, Problems.Contains("also use volume log", StringComparison.Ordinal)));
        Lose();
        Assert.Equal(takesOver ? Second : First, Volume.Primary);
    }

    [Fact]
    public void A_volume_that_has_vanished_takes_the_others_of_its_task_along()
    {
        Deploy();
        Scene.Report(Running, TaskState.Failed);
        Scene.Report(Log, Log.Status with { ActiveEpoch = 0, Error = "vanished" });
        Scene.Do(new Turn(Scene.Plan().Commands) { At = Scene.Now, Rules = 9 });
        Assert.Equal((Second, Second), (Volume.Primary, Log.Primary));
    }

    [Fact]
    public void A_paused_standby_takes_over_only_when_it_is_active_again()
    {
        Deploy();
        Set(Second, NodeAvailability.Pause);
        Assert.True(CannotFailOver);
        Lose();
        Assert.Equal(First, Volume.Primary);
        Set(Second, NodeAvailability.Active);
        Assert.Equal(Second, Volume.Primary);
    }

    [Fact]
    public void A_standby_without_room_for_the_task_is_a_problem_until_another_node_has_the_copies()
    {
        Deploy(memory: 700 << 20);
        var other = Scene.Spec("other");
        Scene.Create(other with { TaskTemplate = other.TaskTemplate with { Resources = Running.Spec.Resources } });
        Run();
        Assert.Contains("node host-2, which has the copy, cannot run its tasks", Problems, StringComparison.Ordinal);
        Assert.Contains("beside other.", Problems, StringComparison.Ordinal);
        Copy(Volume, Log);
        Run();
        Assert.Equal((Third, Third, ""), (Volume.Standbys.Single(), Log.Standbys.Single(), Problems));
    }

    [Fact]
    public void The_only_manager_is_the_standby_only_while_there_is_no_other_node()
    {
        Deploy();
        Set(Third, NodeAvailability.Drain);
        Lose();
        Return();
        Copy(Volume, Log);
        Assert.Equal(First, Volume.Standbys.Single());
        Set(Third, NodeAvailability.Active);
        Assert.Equal([First, Third], Volume.Standbys);
        Copy(Volume, Log);
        Run();
        Assert.Equal((Third, Third), (Volume.Standbys.Single(), Log.Standbys.Single()));
    }
}
