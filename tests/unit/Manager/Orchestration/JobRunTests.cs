using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class JobRunTests
{
    private static readonly JobSchedule Hourly = new() { Cron = "@hourly" };

    [Fact]
    public void A_failed_task_ends_its_run_with_its_exit_code()
    {
        var job = new JobScene(Hourly);
        job.GoTo(60);
        job.Exit(3);
        job.GoTo(70);
        Assert.Equal((RunState.Failed, 3, "task: non-zero exit (3)"), Result(job));
        Assert.Single(job.Scene.Tasks);
        job.Succeed(120);
        Assert.False(job.Status.LastResult!.HasFailed);
    }

    [Fact]
    public void Each_run_has_the_attempts_of_the_restart_policy()
    {
        var job = new JobScene(Hourly, spec => Restarting(spec, new() { MaxAttempts = 1, Delay = TimeSpan.Zero }));
        job.GoTo(60);
        job.Exit(1);
        job.GoTo(61);
        job.Exit(2);
        Assert.Equal((RunState.Failed, 2, "task: non-zero exit (2)"), Result(job));
        job.GoTo(120);
        job.Exit(1);
        job.Succeed(121);
        Assert.Equal("failed succeeded", job.States);
    }

    [Fact]
    public void A_run_ends_when_all_slots_have_and_one_failure_fails_it()
    {
        var job = new JobScene(Hourly, spec => spec with { Mode = new() { ReplicatedJob = new() { TotalCompletions = 3 } } });
        job.GoTo(60);
        job.Exit(0);
        job.Exit(7);
        Assert.Equal("running", job.States);
        job.Exit(0);
        Assert.Equal((RunState.Failed, 7), (job.Status.LastResult!.State, job.Status.LastResult.ExitCode!.Value));
        Assert.StartsWith("1 of 3 tasks failed", job.Status.LastResult.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_global_job_runs_on_each_node_and_a_new_node_waits_for_the_next_run()
    {
        var job = new JobScene(Hourly, Global);
        job.GoTo(60);
        Assert.Equal(2, job.Running.Count);
        job.Succeed(61, 62);
        job.Do(new JoinNode(Scene.NodeOf(3)) { At = job.Scene.Now });
        Assert.Equal(("succeeded", 0), (job.States, job.Running.Count));
        job.GoTo(120);
        Assert.Equal(3, job.Running.Count);
    }

    [Fact]
    public void A_global_job_without_a_node_fails()
    {
        var job = new JobScene(Hourly, spec => Global(Nowhere(spec)));
        job.GoTo(60);
        Assert.Equal((RunState.Failed, null, "no node could run it"), Result(job));
    }

    [Fact]
    public void Times_during_a_run_are_skipped_in_one_record()
    {
        var job = new JobScene(Hourly);
        foreach (var hour in Enumerable.Range(1, 4))
            job.GoTo(60 * hour);
        var skipped = job.Status.Runs[^1];
        Assert.Equal(("running skipped", "run 1 had not ended"), (job.States, skipped.Reason));
        Assert.Equal((2, 4), (skipped.ScheduledAt!.Value.Hour, skipped.ScheduledUntil!.Value.Hour));
        Assert.Contains("run 1 is running", job.Request(), StringComparison.Ordinal);
    }

    [Fact]
    public void One_run_waits_in_the_queue()
    {
        var job = new JobScene(Hourly with { Overlap = RunOverlap.Queue });
        foreach (var hour in Enumerable.Range(1, 3))
            job.GoTo(60 * hour);
        Assert.Equal(("running queued skipped", 1), (job.States, job.Running.Count));
        job.Exit(0);
        Assert.Equal(("succeeded running skipped", 2), (job.States, Assert.Single(job.Running).Run));
    }

    [Fact]
    public void A_queued_run_is_missed_at_its_deadline()
    {
        var job = new JobScene(Hourly with { Overlap = RunOverlap.Queue, Deadline = TimeSpan.FromMinutes(5) });
        job.GoTo(60);
        job.GoTo(120);
        job.GoTo(126);
        Assert.Equal("running missed", job.States);
    }

    [Fact]
    public void A_replacing_run_starts_when_the_old_task_has_stopped()
    {
        var job = new JobScene(Hourly with { Overlap = RunOverlap.Replace });
        job.GoTo(60);
        job.Obeys = false;
        job.GoTo(120);
        Assert.Equal(("replaced queued", TaskState.Shutdown), (job.States, Assert.Single(job.Scene.Tasks).DesiredState));
        job.Obeys = true;
        job.Settle();
        Assert.Equal(("replaced running", 2), (job.States, Assert.Single(job.Running).Run));
    }

    [Fact]
    public void A_run_is_stopped_at_its_timeout_and_keeps_its_task()
    {
        var job = new JobScene(Hourly with { Timeout = TimeSpan.FromMinutes(10) });
        job.GoTo(60);
        job.GoTo(69.9);
        Assert.Equal("running", job.States);
        job.GoTo(70);
        Assert.Equal(("timed_out", TaskState.Shutdown), (job.States, Assert.Single(job.Scene.Tasks).Status.State));
    }

    [Fact]
    public void A_run_that_times_out_without_a_node_keeps_the_explanation()
    {
        var job = new JobScene(Hourly with { Timeout = TimeSpan.FromMinutes(10) }, Nowhere);
        job.GoTo(60);
        job.GoTo(70);
        Assert.StartsWith("it did not end within its timeout: no suitable node", job.Status.LastResult!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_task_that_may_not_move_fails_its_run_and_does_not_block_the_next()
    {
        var job = new JobScene(Hourly, spec => Restarting(spec, new() { Condition = RestartCondition.None }));
        job.GoTo(60);
        var node = LoseNode(job);
        job.GoTo(80);
        Assert.EndsWith("is down", job.Status.LastResult!.Reason, StringComparison.Ordinal);
        job.GoTo(120);
        Assert.NotEqual(node, Assert.Single(job.Running).NodeId);
    }

    [Fact]
    public void A_lost_task_is_replaced_within_its_run()
    {
        var job = new JobScene(Hourly);
        job.GoTo(60);
        var node = LoseNode(job);
        job.GoTo(80);
        Assert.NotEqual(node, Assert.Single(job.Running).NodeId);
        job.Exit(0);
        Assert.Equal("succeeded", job.States);
    }

    [Fact]
    public void The_tasks_of_a_run_stay_as_long_as_the_history_has_it()
    {
        var job = new JobScene(Hourly with { History = 7 });
        job.Succeed([.. Enumerable.Range(1, 9).Select(hour => 60.0 * hour)]);
        Assert.Equal(Enumerable.Range(3, 7), job.Status.Runs.Select(run => run.Number));
        Assert.Equal(Enumerable.Range(3, 7), job.Scene.Tasks.Select(task => task.Run));
        job.Update(spec => spec with { Orch = new() { Schedule = Hourly with { History = 1 } } });
        Assert.Equal(9, Assert.Single(job.Scene.Tasks).Run);
    }

    [Fact]
    public void A_job_without_a_schedule_runs_on_request_and_its_deploy_is_its_first_run()
    {
        var job = new JobScene(null);
        Assert.Null(job.Service.ScheduleStatus);
        Assert.Contains("the run of its deploy has not ended", job.Request(), StringComparison.Ordinal);
        job.Succeed(2);
        job.GoTo(30);
        Assert.Null(job.Request());
        Assert.Equal(("succeeded running", 2), (job.States, job.Status.Runs[0].EndedAt!.Value.Minute));
        job.Exit(0);

        job.Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Null(job.Service.ScheduleStatus);
        Assert.Equal("web:2", Assert.Single(job.Scene.Tasks).Spec.ContainerSpec!.Image);
    }

    [Fact]
    public void Each_state_of_a_run_is_one_event()
    {
        var job = new JobScene(Hourly);
        var events = new List<string>();
        job.Scene.Observe = applied => events.AddRange(
            from change in applied.Changes
            where change.After is Service
            from one in RunEventPlan.List(((Service)change.Before!).ScheduleStatus, ((Service)change.After!).ScheduleStatus!)
            select $"{one.Action} {one.Attributes["run"]} {one.Attributes["state"]} {one.Attributes.GetValueOrDefault("exitCode")}");
        job.GoTo(60);
        job.Exit(3);
        Assert.Equal(["run 1 running ", "run 1 failed 3"], events);
    }

    private static NodeId LoseNode(JobScene job)
    {
        var node = job.Running[0].NodeId;
        job.Do(new SetNodeState(node, NodeState.Down, "silent", job.Scene.Now) { At = job.Scene.Now });
        return node;
    }

    private static (RunState, int?, string?) Result(JobScene job) =>
        (job.Status.LastResult!.State, job.Status.LastResult.ExitCode, job.Status.LastResult.Reason);

    private static ServiceSpec Global(ServiceSpec spec) => spec with { Mode = new() { GlobalJob = new() } };

    private static ServiceSpec Nowhere(ServiceSpec spec) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.labels.disk==ssd"] } } };

    private static ServiceSpec Restarting(ServiceSpec spec, RestartPolicy policy) =>
        spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = policy } };
}
