using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class JobScheduleTests
{
    private const double Day = 24 * 60;

    private static readonly JobSchedule Hourly = new() { Cron = "@hourly" };

    [Fact]
    public void A_job_waits_for_its_time_and_runs_without_a_change_of_its_versions()
    {
        var job = new JobScene(Hourly);
        var (before, history) = (job.Service, job.Scene.State.ServiceHistories);
        job.GoTo(59.99);
        Assert.Equal((At(60), 0), (job.Status.Next!.Value, job.Scene.Tasks.Count));
        job.GoTo(60);
        job.GoTo(61);
        job.Exit(0);

        var run = Assert.Single(job.Status.Runs);
        Assert.Equal((RunState.Succeeded, 0), (run.State, run.ExitCode!.Value));
        Assert.Equal((At(60), At(60), At(61)), (run.ScheduledAt!.Value, run.StartedAt!.Value, run.EndedAt!.Value));
        Assert.Equal(At(120), job.Status.Next);
        Assert.Equal((before.Version, before.SpecVersion), (job.Service.Version, job.Service.SpecVersion));
        Assert.Null(job.Service.PreviousSpec);
        Assert.Same(history, job.Scene.State.ServiceHistories);
    }

    [Fact]
    public void Labels_give_a_schedule()
    {
        var labels = new Dictionary<string, string> { ["orch.schedule"] = "30 2 * * *", ["orch.schedule.zone"] = "Europe/Berlin" };
        var job = new JobScene(null, spec => spec with { Labels = labels });
        Assert.Equal((At(90), 0), (job.Status.Next!.Value, job.Scene.Tasks.Count));
    }

    [Fact]
    public void A_new_template_starts_no_run_and_stops_none_and_the_next_run_has_it()
    {
        var job = new JobScene(Hourly);
        job.GoTo(60);
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal("web:1", Assert.Single(job.Running).Spec.ContainerSpec!.Image);
        job.Exit(0);
        job.Update(spec => Scene.WithImage(spec, "web:3"));
        Assert.Empty(job.Running);
        job.GoTo(120);
        Assert.Equal("web:3", Assert.Single(job.Running).Spec.ContainerSpec!.Image);
    }

    [Fact]
    public void A_new_schedule_counts_from_its_change_and_a_removed_one_starts_nothing()
    {
        var job = new JobScene(Hourly);
        job.GoTo(40);
        job.Update(spec => spec with { Orch = new() { Schedule = new() { Cron = "*/15 * * * *" } } });
        Assert.Equal((At(45), ""), (job.Status.Next!.Value, job.States));
        job.Update(spec => spec with { Orch = new() });
        job.GoTo(Day);
        Assert.Null(job.Status.Next);
        Assert.Empty(job.Scene.Tasks);
    }

    [Fact]
    public void After_an_outage_the_last_time_runs_and_the_others_are_one_missed_record()
    {
        var job = new JobScene(new() { Cron = "* * * * *" });
        job.GoTo((365 * Day) + 0.5);
        Assert.Equal("missed running", job.States);
        Assert.Equal((At(1), At((365 * Day) - 1)), (job.Status.Runs[0].ScheduledAt!.Value, job.Status.Runs[0].ScheduledUntil!.Value));
        Assert.Equal(At(365 * Day), job.Status.Running!.ScheduledAt);
    }

    [Theory]
    [InlineData(65, "running")]
    [InlineData(65.1, "missed")]
    public void A_late_run_starts_only_within_its_deadline(double minute, string states)
    {
        var job = new JobScene(Hourly with { Deadline = TimeSpan.FromMinutes(5) });
        job.GoTo(minute);
        Assert.Equal((states, At(120)), (job.States, job.Status.Next!.Value));
        Assert.Equal(states == "missed", job.Status.LastResult is { HasFailed: true });
    }

    [Fact]
    public void A_clock_that_is_set_back_repeats_no_time()
    {
        var job = new JobScene(Hourly);
        job.Succeed(60, 120);
        job.GoTo(30);
        job.GoTo(60);
        job.GoTo(120);
        Assert.Equal(("succeeded succeeded", At(180)), (job.States, job.Status.Next!.Value));
    }

    [Theory]
    [InlineData(300)]
    [InlineData(400 * Day)]
    public void A_schedule_goes_on_at_once_when_a_clock_that_was_ahead_is_corrected(double ahead)
    {
        var job = new JobScene(Hourly);
        job.Succeed(60, ahead, ahead + 60);
        job.GoTo(70);
        Assert.Equal(At(120), job.Status.Next);
        job.Succeed(120, 180, 240);
        Assert.Equal(At(ahead == 300 ? 420 : 300), job.Status.Next);
    }

    [Fact]
    public void A_clock_that_was_ahead_for_days_does_not_stop_the_schedule_for_as_long()
    {
        var job = new JobScene(new() { Cron = "@daily" });
        job.Succeed(Day, 2 * Day, 3 * Day, 4 * Day, 5 * Day);
        job.GoTo(10);
        Assert.Equal(At(Day), job.Status.Next);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(-9000 * Day)]
    public void The_correction_of_a_clock_that_was_behind_does_not_repeat_the_last_run(double wrong)
    {
        var job = new JobScene(new() { Cron = "@daily" });
        job.Succeed(Day, 2 * Day, 3 * Day, 4 * Day, 5 * Day);
        job.GoTo(wrong);
        job.GoTo((5 * Day) + 10);
        Assert.Equal((5, At(6 * Day)), (job.Status.Runs.Count, job.Status.Next!.Value));
    }

    [Fact]
    public void Apply_refuses_a_time_that_was_run_whatever_a_leader_plans()
    {
        var job = new JobScene(Hourly);
        job.Succeed(60);
        job.Do(new AdvanceSchedule(job.Service.Id, job.Service.SpecVersion.Index, job.Status.Next, job.Status.Next)
        {
            At = job.Scene.Now, Runs = [new() { State = RunState.Queued, ScheduledAt = At(60) }],
        });
        Assert.Equal("succeeded", job.States);
    }

    [Fact]
    public void A_zone_that_the_leader_lacks_is_a_problem_that_is_written_once()
    {
        var job = new JobScene(Hourly with { Zone = "Mars/Olympus" });
        var index = job.Scene.State.Index;
        job.GoTo(Day);
        Assert.Contains("unknown time zone 'Mars/Olympus'", job.Status.Problem, StringComparison.Ordinal);
        Assert.Equal((index, ""), (job.Scene.State.Index, job.States));
        job.Update(spec => spec with { Orch = new() { Schedule = Hourly } });
        Assert.Null(job.Status.Problem);
    }

    [Fact]
    public void No_service_can_depend_on_a_job_with_a_schedule()
    {
        const string Refusal = "service web cannot depend on report, which has a schedule";
        var web = new CreateService(new("web"), Scene.Spec("web") with { Orch = new() { DependsOn = [new() { Service = "report" }] } })
        {
            At = Scene.Start,
        };
        Assert.Contains(Refusal, new JobScene(Hourly).Do(web), StringComparison.Ordinal);

        var job = new JobScene(null);
        Assert.Null(job.Do(web));
        var update = new UpdateService(job.Service.Id, job.Service.Version.Index, JobScene.Spec(Hourly)) { At = Scene.Start };
        Assert.Contains(Refusal, job.Do(update), StringComparison.Ordinal);
    }

    private static DateTimeOffset At(double minutes) => Scene.Start.AddMinutes(minutes);
}
