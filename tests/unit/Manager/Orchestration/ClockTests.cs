using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>Decisions about time: by whose clock, and what a period means.</summary>
public sealed class ClockTests
{
    private readonly DeployScene web = new();

    [Theory]
    [InlineData(60)]
    [InlineData(-60)]
    public void An_early_crash_is_rolled_back_whatever_the_nodes_clock_shows(int skew)
    {
        web.Skew = TimeSpan.FromSeconds(skew);
        web.Run(Scene.Spec("web") with { UpdateConfig = new() { FailureAction = "rollback", Monitor = TimeSpan.FromSeconds(20) } });
        web.Deploy("crashing");
        Assert.Equal((UpdateState.RollbackCompleted, "web:1"), (web.State, web.Images));
    }

    [Fact]
    public void A_late_crash_does_not_fail_the_update_although_the_nodes_clock_is_behind()
    {
        web.Skew = TimeSpan.FromMinutes(-10);
        web.Run(Scene.Spec("web", 2) with { UpdateConfig = new() { Parallelism = 1, Delay = TimeSpan.FromSeconds(30) } });
        web.Deploy("web:2", seconds: 20);
        web.Report(web.Serving[0], TaskState.Failed);
        web.Pass(120);
        Assert.Equal(UpdateState.Completed, web.State);
    }

    [Fact]
    public void A_window_that_is_shorter_than_the_delay_still_limits_the_attempts()
    {
        var spec = Scene.WithImage(Scene.Spec("web"), "crashing");
        var policy = new RestartPolicy { Delay = TimeSpan.FromSeconds(10), Window = TimeSpan.FromSeconds(5), MaxAttempts = 2 };
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = policy } });
        web.Pass(120);
        Assert.Equal([TaskState.Failed, TaskState.Failed, TaskState.Failed], web.Scene.Tasks.Select(t => t.Status.State));
    }

    [Theory]
    [InlineData(25, 1, 1)]
    [InlineData(1, 25, 25)]
    [InlineData(25, null, 10)]
    [InlineData(25, 25, null)]
    public void A_changed_grace_period_holds_for_the_task_that_it_replaces(int old, int? changed, int? sent)
    {
        web.Run(WithGrace(Scene.Spec("web"), old));
        var task = web.Serving[0];
        web.Send(spec => WithGrace(spec, changed));
        Assert.Equal(sent, (int?)ServiceDefaults.ChangedGracePeriod(web.Service, task)?.TotalSeconds);

        static ServiceSpec WithGrace(ServiceSpec spec, int? seconds) => spec with
        {
            TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", StopGracePeriod = seconds * TimeSpan.FromSeconds(1) } },
        };
    }

    [Fact]
    public void A_leader_whose_clock_is_behind_goes_on_from_the_times_in_the_state_at_its_own_pace()
    {
        web.Run(Scene.Spec("web"));
        var (clock, host, stored) = (new LeaderClock(), new SetClock { Now = Scene.Start.AddHours(-1) }, web.Serving[0].UpdatedAt);
        var began = clock.BeginTerm(web.Scene.State, host);
        Assert.Equal(stored.AddTicks(1), began);
        host.Now += TimeSpan.FromSeconds(5);
        Assert.Equal(began.AddSeconds(5), clock.Now(host));
        host.Now = Scene.Start.AddHours(1);
        Assert.Equal(host.Now, clock.Now(host));
    }

    [Fact]
    public void A_leader_does_not_follow_a_time_that_is_years_ahead()
    {
        web.Run(Scene.Spec("web"));
        var host = new SetClock { Now = Scene.Start.AddYears(-3) };
        Assert.Equal(host.Now, new LeaderClock().BeginTerm(web.Scene.State, host));
    }

    private sealed class SetClock : TimeProvider
    {
        internal DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
