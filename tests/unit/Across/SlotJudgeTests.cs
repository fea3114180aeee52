using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;
using static Orchestrator.Tests.Unit.Cli.Commands.Top.SnapshotBuilder;

namespace Orchestrator.Tests.Unit.Across;

public sealed class SlotJudgeTests
{
    private static string Describe(ClusterSnapshot snapshot) => string.Join(
        '\n', snapshot.Problems!.Where(p => p.Kind == "service").Select(p => $"{ProblemText.Name(p)}: {ProblemText.Cause(p, Now, null)}"));

    [Fact]
    public void A_running_task_fails_if_no_published_port_leads_to_its_program()
    {
        static ServiceTask Closed(int slot, bool isTotal) => Task("web", slot, TaskState.Running) with
        {
            Status = new()
            {
                State = TaskState.Running, PortMismatch = new() { Closed = ["81/tcp"], Open = ["80/tcp"], IsTotal = isTotal },
            },
        };
        Assert.Equal(
            "web.1: listens on 80/tcp, not on 81/tcp",
            Describe(Snapshot(services: [Service("web", 2, 2)], tasks: [Closed(1, isTotal: true), Closed(2, isTotal: false)])));
    }

    [Fact]
    public void A_task_on_a_node_that_is_down_fails_although_its_last_state_is_running() => Assert.Equal(
        "db.1: its node one is down",
        Describe(Snapshot([Node("one", NodeState.Down)], [Service("db", 0, 1)], Task("db", 1, TaskState.Running))));

    [Fact]
    public void The_failed_task_of_an_update_is_over_once_the_older_task_serves_again()
    {
        ServiceTask[] tasks =
        [
            Task("web", 1, TaskState.Running, 900) with { SpecVersion = new(1) },
            Task("web", 1, TaskState.Failed, 300, "broken on purpose") with { SpecVersion = new(2) },
        ];
        var rolledBack = new UpdateStatus { State = UpdateState.RollbackCompleted, CompletedAt = Now.AddMinutes(-5) };
        Assert.Equal("", Describe(Snapshot(services: [Service("web", 1, 1, rolledBack)], tasks: tasks)));
        Assert.EndsWith(
            "web.1: broken on purpose",
            Describe(Snapshot(services: [Service("web", 1, 1, new() { State = UpdateState.Paused })], tasks: tasks)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_fails_where_all_runs() =>
        Assert.Equal("", Describe(Snapshot(services: [Service("web", 1, 1)], tasks: Task("web", 1, TaskState.Running))));

    [Fact]
    public void Tasks_that_fail_for_the_same_reason_are_one_line() => Assert.Equal(
        "web.3: exit code 1\nweb (2 tasks): no suitable node",
        Describe(Snapshot(services: [Service("web", 0, 3)], tasks:
        [
            Task("web", 1, TaskState.Pending, error: "no suitable node"), Task("web", 2, TaskState.Pending, error: "no suitable node"),
            Task("web", 3, TaskState.Failed, error: "exit code 1"),
        ])));

    [Fact]
    public void Tasks_that_wait_for_the_same_image_are_one_line_whenever_each_is_tried_again() => Assert.Equal(
        "web (2 tasks): No such image: web:2; next attempt in 7 seconds",
        Describe(Snapshot(services: [Service("web", 0, 2)], tasks: [Waiting(1, 7), Waiting(2, 9)])));

    private static ServiceTask Waiting(int slot, int seconds) => Task("web", slot, TaskState.Preparing) with
    {
        Status = new()
        {
            State = TaskState.Preparing, Err = $"No such image: web:2; next attempt at 12:00:0{seconds} UTC",
            NextAttempt = Now.AddSeconds(seconds), Timestamp = Now.AddSeconds(-20),
        },
    };

    [Fact]
    public void A_task_that_runs_after_one_failure_is_well_and_after_several_it_is_not()
    {
        var once = new[] { Task("web", 1, TaskState.Running, 5), Task("web", 1, TaskState.Failed, 20, "exit code 1") };
        Assert.Equal("", Describe(Snapshot(services: [Service("web", 1, 1)], tasks: once)));
        Assert.Equal("web.1: exit code 1 (2 times)",
            Describe(Snapshot(services: [Service("web", 1, 1)], tasks: [.. once, Task("web", 1, TaskState.Failed, 40, "exit code 1")])));
        Assert.Equal(
            "", Describe(
                Snapshot(services: [Service("web", 1, 1)], tasks: [.. once, Task("web", 1, TaskState.Failed, 4000, "exit code 1")])));
    }

    [Fact]
    public void Failures_of_an_older_spec_do_not_count()
    {
        var old = Task("web", 1, TaskState.Failed, 20, "exit code 1") with { SpecVersion = new(1) };
        var present = Task("web", 1, TaskState.Starting, 2) with { SpecVersion = new(2) };
        Assert.Equal("", Describe(Snapshot(services: [Service("web", 0, 1)], tasks: [old, present])));
        Assert.Equal(
            "web.1: exit code 1",
            Describe(Snapshot(services: [Service("web", 0, 1)], tasks: [old, present with { SpecVersion = new(1) }])));
    }

    [Fact]
    public void A_task_that_was_asked_to_stop_has_not_failed() =>
        Assert.Equal(
            "", Describe(Snapshot(services: [Service("web", 0, 0)],
                tasks: [Task("web", 1, TaskState.Shutdown), Task("web", 1, TaskState.Failed, 90, "exit code 1")])));

    [Fact]
    public void The_next_attempt_or_its_absence_is_reported()
    {
        var task = Task("web", 1, TaskState.Failed, error: "exit code 1");
        Assert.Equal(
            "web.1: exit code 1; next attempt in 5 seconds",
            Describe(Snapshot(services: [Service("web", 0, 1)],
                tasks: task with { Status = task.Status with { NextAttempt = Now.AddSeconds(5) } })));
        Assert.Equal(
            "web.1: exit code 1; not tried again: the restart condition is none",
            Describe(Snapshot(services: [Service("web", 0, 1)],
                tasks: task with { Status = task.Status with { GivenUp = "the restart condition is none" } })));
    }

    [Fact]
    public void A_program_that_ends_by_itself_fails_a_service_but_not_a_job()
    {
        var task = Task("web", 1, TaskState.Complete);
        Assert.Equal("web.1: the program exits, but the service must keep running",
            Describe(Snapshot(services: [Service("web", 0, 1)], tasks: task)));
        var job = Service("web", 0, 0) with
        {
            Spec = new() { Name = "web", Mode = new() { ReplicatedJob = new() } }, JobStatus = new() { JobIteration = new(1) },
        };
        Assert.Equal("", Describe(Snapshot(services: [job], tasks: task with { JobIteration = new(1) })));
    }

    [Theory]
    [InlineData(69, "")]
    [InlineData(70, "web.1: health check: refused")]
    public void A_health_check_that_fails_in_its_start_period_is_no_problem(int seconds, string expected)
    {
        var task = Task("web", 1, TaskState.Starting, error: "health check: refused") with
        {
            UpdatedAt = Now.AddSeconds(-seconds), Spec =
                new() { ContainerSpec = new() { Healthcheck = new() { StartPeriod = TimeSpan.FromMinutes(1) } } },
        };
        Assert.Equal(expected, Describe(Snapshot(services: [Service("web", 0, 1)], tasks: task)));
    }

    [Theory]
    [InlineData(TaskState.Failed, "task: non-zero exit (2)", "TaskExited")]
    [InlineData(TaskState.Failed, "unhealthy container: curl: not found", "TaskUnhealthy")]
    [InlineData(TaskState.Rejected, "No such image: web:2 (denied)", "TaskImageMissing")]
    [InlineData(TaskState.Pending, "no suitable node (insufficient resources on 2 nodes)", "TaskLacksResources")]
    [InlineData(TaskState.Pending, "volume data is being copied from node a to b (5%)", "TaskAwaitsCopy")]
    [InlineData(TaskState.Ready, "waits for db to be healthy (db.1 is starting: health check: no)", "TaskAwaitsService")]
    public void The_text_of_a_released_version_has_a_code_and_a_code_overrules_any_text(TaskState state, string error, string code)
    {
        Assert.Equal(code, SlotJudge.CauseOf(new() { State = state, Err = error }).Code);
        Assert.Equal("TaskFailed", SlotJudge.CauseOf(new() { State = state, Err = error, Cause = "TaskFailed" }).Code);
    }
}
