using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>Changes of a job, and of its secret, while it runs, before it has begun, and after it has finished.</summary>
public sealed class JobChangeTests
{
    private static readonly JobSchedule Hourly = new() { Cron = "@hourly" };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_new_run_begins_when_every_running_task_has_ended(bool isGlobal)
    {
        var job = new JobScene(null, spec => spec with { Mode = isGlobal ? new() { GlobalJob = new() } : Counts(2) });
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        job.GoTo(30);
        job.Exit(0);
        Assert.Equal(("web:1", VerdictState.Progressing), (Images(job), job.Verdict.State));
        job.Exit(3);
        Assert.Equal("web:2 web:2", Images(job));
        Assert.Equal(
            [TaskState.Complete, TaskState.Failed], job.Scene.Tasks.Select(t => t.Status.State).Where(s => s.IsTerminal()).Order());
    }

    [Fact]
    public void Of_several_changes_during_a_run_only_the_last_one_runs()
    {
        var job = new JobScene(null);
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        job.Update(spec => Scene.WithImage(spec, "web:3"));
        job.Exit(0);
        Assert.Equal("web:3", Images(job));
    }

    [Fact]
    public void A_task_runs_to_its_end_in_a_slot_that_the_job_has_lost()
    {
        var job = new JobScene(null, spec => spec with { Mode = new() { GlobalJob = new() } });
        job.Update(spec => Constrained(spec, "node.id==node-1") with { Orch = new() { Schedule = Hourly } });
        Assert.Equal(2, job.Running.Count);
        job.Exit(0);
        job.Exit(0);
        Assert.Equal("succeeded", job.States);
    }

    [Fact]
    public void A_drain_stops_a_task_of_the_previous_run()
    {
        var job = new JobScene(null);
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        var node = job.Scene.State.Nodes[job.Running[0].NodeId];
        var drained = node.Spec with { Availability = NodeAvailability.Drain };
        job.Do(new UpdateNode(node.Id, node.Version.Index, drained) { At = job.Scene.Now });
        Assert.Equal("web:2", Images(job));
    }

    [Fact]
    public void The_new_run_does_not_wait_for_a_task_that_is_lost()
    {
        var job = new JobScene(null);
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        job.Do(new SetNodeState(job.Running[0].NodeId, NodeState.Down, "silent", job.Scene.Now) { At = job.Scene.Now });
        job.GoTo(5);
        Assert.Equal("web:2", Images(job));
    }

    [Fact]
    public void A_task_that_has_completed_just_before_its_drain_is_not_repeated()
    {
        var job = new JobScene(null) { Obeys = false };
        var (task, node) = (job.Running[0], job.Scene.State.Nodes[job.Running[0].NodeId]);
        var drained = node.Spec with { Availability = NodeAvailability.Drain };
        job.Do(new UpdateNode(node.Id, node.Version.Index, drained) { At = job.Scene.Now });
        job.Obeys = true;
        job.Scene.Report(task, TaskState.Complete);
        job.Settle();
        Assert.Equal((task.Id, VerdictState.Running), (Assert.Single(job.Scene.Tasks).Id, job.Verdict.State));
    }

    [Fact]
    public void A_run_without_a_node_takes_the_corrected_spec()
    {
        var job = new JobScene(Hourly, spec => Constrained(spec, "node.id==typo"));
        job.Request();
        job.Update(spec => Constrained(spec, "node.id==node-2"));
        job.Exit(0);
        Assert.Equal("succeeded", job.States);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_task_that_its_node_may_be_starting_is_replaced_only_when_it_makes_no_progress(bool isScheduled)
    {
        var job = new JobScene(Hourly) { Obeys = false };
        job.Request();
        var first = Assert.Single(job.Scene.Tasks);
        job.Update(spec => Scene.WithImage(spec, "web:2") with { Orch = new() { Schedule = isScheduled ? Hourly : null } });
        Assert.Equal(TaskState.Running, job.Scene.State.Tasks[first.Id].DesiredState);
        job.Obeys = true;
        job.GoTo(0.1);
        Assert.Equal("web:2", Images(job));
    }

    [Fact]
    public void A_new_version_of_a_secret_repeats_no_finished_job_and_the_next_run_has_it()
    {
        var job = WithSecret();
        job.Exit(0);
        var finished = job.Scene.Tasks.Select(t => t.Id).ToList();
        Rotate(job);
        Assert.Equal(finished, job.Scene.Tasks.Select(t => t.Id));
        Assert.Equal(VerdictState.Running, job.Verdict.State);

        var needs = new ServiceDependency { Service = "report", Condition = DependencyCondition.Completed };
        job.Scene.Create(Scene.Spec("web") with { Orch = new() { DependsOn = [needs] } });
        job.Settle();
        Assert.Equal("web", Assert.Single(job.Running).ServiceName);

        job.Request();
        Assert.Equal("new", job.Running.Single(t => t.ServiceName == "report").Spec.ContainerSpec!.Secrets[0].SecretId);
    }

    [Fact]
    public void A_new_version_of_a_secret_neither_stops_nor_repeats_a_running_job()
    {
        var job = WithSecret();
        var task = Assert.Single(job.Running);
        Rotate(job);
        Assert.Equal(task.Id, Assert.Single(job.Running).Id);
        job.Exit(0);
        Assert.Equal((0, VerdictState.Running), (job.Running.Count, job.Verdict.State));
    }

    [Fact]
    public void A_cancelled_job_has_failed_and_is_not_retried_until_it_is_run_or_changed()
    {
        var job = new JobScene(null);
        Assert.Null(Cancel(job));
        job.GoTo(10);
        Assert.Equal((0, "failed", true), (job.Running.Count, job.States, job.Status.Runs[0].IsCancelled));
        Assert.Equal(VerdictState.Failed, job.Verdict.State);
        Assert.Equal("job report has no run in progress", Cancel(job));
        job.Request();
        job.Exit(0);
        Assert.Equal(("failed succeeded", VerdictState.Running), (job.States, job.Verdict.State));
    }

    [Fact]
    public void A_cancel_ends_the_previous_run_first_and_never_a_finished_one()
    {
        var job = new JobScene(null);
        job.Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Null(Cancel(job));
        Assert.Equal("web:2", Images(job));
        job.Exit(0);
        Assert.Equal("job report has no run in progress", Cancel(job));
    }

    [Fact]
    public void A_schedule_goes_on_after_a_cancelled_run()
    {
        var job = new JobScene(Hourly);
        job.GoTo(60);
        Assert.Null(Cancel(job));
        job.Succeed(120);
        Assert.Equal("failed succeeded", job.States);
    }

    [Fact]
    public void A_paused_schedule_outlasts_changes_and_catches_nothing_up()
    {
        var job = new JobScene(Hourly with { Overlap = RunOverlap.Queue });
        job.GoTo(60);
        job.GoTo(120);
        Assert.Null(Control(job, UpdateAction.Pause));
        job.Exit(0);
        job.Update(spec => Scene.WithImage(spec, "web:2") with { Orch = new() { Schedule = new() { Cron = "* * * * *" } } });
        job.GoTo(10_000.5);
        Assert.Equal(("succeeded skipped", null, VerdictState.Running), (job.States, job.Status.Next, job.Verdict.State));
        Assert.Empty(new ServiceProblems(new()).List(job.Scene.State, job.Scene.Now, new HashSet<string>()));

        Assert.Null(Control(job, UpdateAction.Resume));
        Assert.Equal(("succeeded skipped", Scene.Start.AddMinutes(10_001)), (job.States, job.Status.Next));
        Assert.Equal("job report is not paused", Control(job, UpdateAction.Resume));
    }

    [Fact]
    public void A_paused_job_runs_on_request_and_only_a_schedule_can_be_paused()
    {
        var job = new JobScene(Hourly);
        Control(job, UpdateAction.Pause);
        job.Request();
        Assert.Equal(("running", true), (job.States, job.Status.IsPaused));
        job.Update(spec => spec with { Orch = new() });
        Assert.Equal((1, false), (job.Running.Count, job.Status.IsPaused));
        Assert.Equal("job report has no schedule to pause", Control(job, UpdateAction.Pause));
    }

    private static ServiceMode Counts(ulong tasks) => new() { ReplicatedJob = new() { MaxConcurrent = tasks, TotalCompletions = tasks } };

    private static string Images(JobScene job) => string.Join(' ', job.Running.Select(t => t.Spec.ContainerSpec!.Image));

    private static ServiceSpec Constrained(ServiceSpec spec, string constraint) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [constraint] } } };

    private static string? Cancel(JobScene job) => job.Do(new CancelRun(job.Service.Id) { At = job.Scene.Now });

    private static string? Control(JobScene job, UpdateAction action) =>
        job.Do(new ControlUpdate(job.Service.Id, action) { At = job.Scene.Now });

    private static JobScene WithSecret()
    {
        var job = new JobScene(Hourly);
        job.Do(new CreateSecret("old", PayloadTests.Spec("key")) { At = job.Scene.Now });
        job.Update(spec => PayloadTests.Using(spec, ("old", "key", "key")) with { Orch = new() });
        return job;
    }

    private static void Rotate(JobScene job) => Assert.Null(job.Do(
        new ReplacePayload("old", job.Scene.State.Secrets["old"].Version.Index, "new")
        {
            At = job.Scene.Now, Secret = new() { Name = "key", Data = [2] },
        }));
}
