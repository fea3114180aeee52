using Orchestrator.Runtime;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class StatePlanTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void A_start_forgets_how_the_last_run_ended_and_keeps_the_cluster_s_addresses()
    {
        StoredAttachment held = new("n", "10.0.9.2", []);
        var before = new StoredState
        {
            Status = ContainerStatus.Exited, ExitCode = 3, OomKilled = true, ExitUnknown = true, StoppedByUser = true, Error = "ended",
            Attached = [held],
        };
        var after = StatePlan.Started(before, new StartedRun(new StartedContainer("c1", 42, Now), [], []), restarts: 2, health: null);
        Assert.Equal((ContainerStatus.Running, 42, 2), (after.Status, after.Pid, after.RestartCount));
        Assert.Equal(Now, after.StartedAt);
        Assert.Equal((0, "", false, false, false), (after.ExitCode, after.Error, after.OomKilled, after.ExitUnknown, after.StoppedByUser));
        Assert.Same(held, Assert.Single(after.Attached));
    }

    [Fact]
    public void After_a_failed_start_a_container_that_never_ran_stays_created_and_another_one_has_exited()
    {
        var never = StatePlan.NotStarted(new StoredState(), 127, "no such program", Now);
        Assert.Equal((ContainerStatus.Created, 127), (never.Status, never.ExitCode));
        Assert.Null(never.FinishedAt);
        var again = StatePlan.NotStarted(new StoredState { Status = ContainerStatus.Restarting }, 127, "no such program", Now);
        Assert.Equal((ContainerStatus.Exited, 127), (again.Status, again.ExitCode));
        Assert.Equal(Now, again.FinishedAt);
    }

    [Theory]
    [InlineData(137, 2, 600, true)] // a kill that was not recorded yet
    [InlineData(137, 1, 1, true)] // the main process took a second to end
    [InlineData(137, 1, 600, false)]
    [InlineData(3, 1, 1, false)]
    [InlineData(0, 2, 600, false)]
    public void Only_a_kill_just_before_an_exit_by_SIGKILL_is_blamed_for_it(int code, long kills, int secondsAfterFirstKill, bool isBlamed)
    {
        var before = new StoredState { OomKilled = true, OomKills = 1, LastOomKillAt = Now.AddSeconds(-secondsAfterFirstKill) };
        var exit = new ContainerExit { Id = "c1", Pid = 42, ExitCode = code, ExitedAt = Now, OomKilled = true, OomKills = kills };
        var ended = StatePlan.Ended(before, exit, restarts: false);
        Assert.Equal((isBlamed, true, kills), (ended.EndedByOomKill, ended.OomKilled, ended.OomKills));
    }

    [Fact]
    public void An_exit_that_nothing_saw_says_so()
    {
        var exit = new ContainerExit { Id = "c1", Pid = 42, ExitCode = 255, ExitedAt = Now, Unknown = true };
        var ended = StatePlan.Ended(new StoredState { Status = ContainerStatus.Running, Pid = 42, Paused = true }, exit, restarts: true);
        Assert.Equal(
            (ContainerStatus.Restarting, false, 0, 255, true), (ended.Status, ended.Paused, ended.Pid, ended.ExitCode, ended.ExitUnknown));
        Assert.Equal("the exit code is unknown, because nothing saw the container end", ended.Error);
    }
}
