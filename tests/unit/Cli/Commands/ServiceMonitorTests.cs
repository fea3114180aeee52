using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ServiceMonitorTests
{
    private static readonly PortMismatch WrongPort = new() { Closed = ["8000/tcp"], Open = ["80/tcp"], IsTotal = true };

    private readonly ChangeScope scope = new(Began: DateTimeOffset.UnixEpoch);
    private readonly FakeVerdicts verdicts = new();
    private readonly WaitBaseline baseline = new();
    private readonly ServiceMonitor monitor;
    private Service service = new() { Id = new("s"), Spec = new() { Name = "web", Mode = new() { Replicated = new() } } };

    public ServiceMonitorTests() => monitor = new(baseline, scope);

    [Theory]
    [InlineData(0, 5)]
    [InlineData(30, 30)]
    public void A_new_task_is_watched_for_the_monitor_period(int stated, int period)
    {
        service = service with { Spec = service.Spec with { UpdateConfig = new() { Monitor = TimeSpan.FromSeconds(stated) } } };
        Assert.Equal("1/1 running, verifying that they keep running", At(2, Running("a")).Text);
        Assert.Equal((VerdictState.Progressing, false), (At(1.9 + period, Running("a")).State, monitor.IsDone));
        Assert.Equal(("1/1 running", true), (At(2 + period, Running("a")).Text, monitor.IsDone));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void The_wait_ends_with_the_monitor_period_of_an_update_unless_a_restart_may_follow(bool restarts, bool isDone)
    {
        ServiceDependency dependency = new() { Service = "db", Restart = restarts };
        service = service with { Spec = service.Spec with { Orch = new() { DependsOn = [dependency] } } };
        SetVerdict(VerdictState.Progressing);
        Assert.Equal("1/1 running, verifying that they keep running", At(0, Running("a")).Text);
        SetVerdict(VerdictState.Running);
        At(5, Running("a"));
        Assert.Equal(isDone, monitor.IsDone);

        void SetVerdict(VerdictState state) =>
            service = service with { ServiceStatus = new() { Verdict = new(state, new(1, 0, 1)) } };
    }

    [Fact]
    public void A_task_that_ran_before_the_deploy_is_watched_for_a_second()
    {
        baseline.Add([service], [Running("a")]);
        Assert.Equal(("1/1 running", false), (At(0, Running("a")).Text, monitor.IsDone));
        At(1, Running("a"));
        Assert.True(monitor.IsDone);
    }

    [Fact]
    public void A_task_that_ran_before_the_deploy_is_watched_if_its_slot_has_failed_or_the_ports_have_changed()
    {
        baseline.Add([service], [Ended("a"), Running("b")]);
        Assert.Equal(VerdictState.Progressing, At(0, Ended("a"), Running("b")).State);
        Assert.Equal(VerdictState.Running, At(1, Running("b")).State);
        service = service with { Spec = service.Spec with { EndpointSpec = new() { Ports = [new() { TargetPort = 8000 }] } } };
        Assert.Equal(VerdictState.Progressing, At(2, Running("b")).State);
    }

    [Fact]
    public void A_program_that_dies_after_three_seconds_fails_the_deploy_even_if_the_history_keeps_one_task()
    {
        foreach (var (id, start) in new[] { ("a", 0), ("b", 8) })
        {
            At(start, Running(id));
            Assert.Equal(VerdictState.Progressing, At(start + 2.9, Running(id)).State);
            Assert.Equal("0/1 running, failed: non-zero exit (3)", At(start + 3, Ended(id)).Text);
        }

        Assert.Equal("web.1: task: non-zero exit (3) (3 times; orch keeps retrying)", At(19, Ended("c")).Reason);
    }

    [Theory]
    [InlineData(NodeAvailability.Pause, true)]
    [InlineData(NodeAvailability.Active, false)]
    public void The_old_task_of_a_global_service_is_not_waited_for_on_a_paused_node(NodeAvailability availability, bool isDone)
    {
        service = service with
        {
            Spec = service.Spec with { Mode = new() { Global = new() } }, ServiceStatus = new() { DesiredTasks = 2 },
        };
        var (old, next) = (Running("a") with { Slot = 0, NodeId = new("n1") }, Running("b") with { Slot = 0, NodeId = new("n2") });
        baseline.Add([service], [old]);
        baseline.AddPaused(
            [new() { Id = old.NodeId, Spec = new() { Availability = availability }, Status = new() { State = NodeState.Ready } }], [old]);
        At(0, next);
        At(5, next);
        At(6, next);
        Assert.Equal(isDone, monitor.IsDone);
    }

    [Fact]
    public void The_managers_verdict_decides_whatever_the_tasks_show()
    {
        var problem = ProblemTypes.TaskRejected.On(ProblemSubject.For(service), ("slot", 2), ("error", "no such directory"));
        service = service with { ServiceStatus = new() { Verdict = new(VerdictState.Failed, new(1, 0, 2)) { Problem = problem } } };
        Assert.Equal("web.2: no such directory", At(0, Running("a")).Reason);
    }

    [Fact]
    public void A_job_s_task_may_wait_for_a_node_as_long_as_another_one_runs()
    {
        service = service with { Spec = service.Spec with { Mode = new() { ReplicatedJob = new() { TotalCompletions = 2 } } } };
        var waiting = Running("b") with { Slot = 2, Status = new() { State = TaskState.Pending, Err = "no suitable node" } };
        var completed = Running("a") with { Status = new() { State = TaskState.Complete } };
        At(0, Running("a"), waiting);
        Assert.Equal(VerdictState.Progressing, At(60, Running("a"), waiting).State);
        Assert.Equal(VerdictState.Failed, At(72, completed, waiting).State);
    }

    [Fact]
    public void A_program_that_fails_once_and_then_keeps_running_succeeds()
    {
        At(3, Ended("a"));
        At(8, Ended("a"), Running("b"));
        At(13, Ended("a"), Running("b"));
        Assert.True(monitor.IsDone);
    }

    [Theory]
    [InlineData(TaskState.Complete, "0/1 running, 1 finished", null)]
    [InlineData(TaskState.Failed, null, "web.1: task: non-zero exit (3) (orch retries after 3 hours)")]
    public void A_restart_after_hours_is_not_waited_for(TaskState end, string? text, string? reason)
    {
        var policy = new RestartPolicy { Delay = TimeSpan.FromHours(3) };
        service = service with { Spec = service.Spec with { TaskTemplate = new() { RestartPolicy = policy } } };
        var next = Running("b") with { DesiredState = TaskState.Ready, Status = new() { State = TaskState.Ready } };
        var seen = At(3, Ended("a", end), next);
        Assert.Equal((text ?? seen.Text, reason), (seen.Text, seen.Reason));
    }

    [Fact]
    public void Rejections_fail_the_deploy_only_when_a_node_repeats_its_own()
    {
        ServiceTask On(string id, string node) => Ended(id, TaskState.Rejected) with { NodeId = new(node) };
        Assert.Equal(VerdictState.Progressing, At(0, On("a", "1"), On("b", "2"), On("c", "3")).State);
        Assert.Equal(VerdictState.Failed, At(1, On("a", "1"), On("b", "2"), On("c", "3"), On("d", "1")).State);
    }

    [Fact]
    public void A_program_that_stays_on_another_port_fails_the_deploy()
    {
        Assert.Equal("started, but listens on 80/tcp, not on 8000/tcp", At(0, Running("a", WrongPort)).Text);
        Assert.Equal((VerdictState.Progressing, false), (At(19, Running("a", WrongPort)).State, monitor.IsDone));
        Assert.Equal("web listens on 80/tcp, not on 8000/tcp", At(20, Running("a", WrongPort)).Reason);
    }

    [Fact]
    public void A_task_that_its_node_holds_back_for_a_wrong_port_fails_an_update()
    {
        service = service with { UpdateStatus = new() { State = UpdateState.Updating } };
        var held = Running("a") with { Status = new() { State = TaskState.Starting, PortMismatch = WrongPort } };
        Assert.Equal(VerdictState.Progressing, At(0, held).State);
        Assert.Equal("web: the new task listens on 80/tcp, not on 8000/tcp", At(20, held).Reason);
    }

    [Fact]
    public void A_program_that_opens_its_published_port_after_another_one_succeeds()
    {
        At(0, Running("a", WrongPort));
        At(15, Running("a"));
        At(16, Running("a"));
        Assert.True(monitor.IsDone);
    }

    [Theory]
    [InlineData(false, "80/tcp")]
    [InlineData(true)]
    public void A_program_that_opens_some_published_ports_or_no_port_yet_does_not_fail_the_deploy(bool isTotal, params string[] open)
    {
        var task = Running("a", new() { Closed = ["80/udp"], Open = open, IsTotal = isTotal });
        Assert.Equal(isTotal, At(0, task).HasCaveat);
        At(5, task);
        Assert.True(monitor.IsDone);
    }

    [Theory]
    [InlineData(TaskState.Starting, 0, 60)]
    [InlineData(TaskState.Running, 120, 180)]
    public void A_task_that_is_not_ready_a_minute_after_its_start_period_fails_the_deploy(TaskState state, int startPeriod, int limit)
    {
        var check = new HealthConfig { StartPeriod = TimeSpan.FromSeconds(startPeriod) };
        var task = Running("a") with
        {
            Spec = new() { ContainerSpec = new() { Orch = new() { Readiness = check } } },
            Status = new() { State = state, NotReady = true, Err = "not ready: no quorum" },
        };
        Assert.Equal("0/1 running, not ready: no quorum", At(0, task).Text);
        Assert.Equal(VerdictState.Progressing, At(limit - 1, task).State);
        Assert.StartsWith("web.1: not ready: no quorum (for ", At(limit, task).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_work_of_an_evaluation_grows_as_the_services_with_their_volumes_do() => Growth.AssertLinear(count =>
    {
        var services = Enumerable.Range(0, count).Select(number => service with { Id = new($"s{number}") }).ToList();
        var volumes = services.ConvertAll(user => new VolumeOverview
        {
            Volume = new()
            {
                Name = user.Id.Value, Id = "id", Epoch = 1, Primary = new("node"), Origin = new() { Kind = VolumeOriginKind.Existing },
                Users = [new(user.Id, 1)],
            },
        });
        return () => Assert.Equal(count, monitor.Evaluate(services, [], volumes, TimeSpan.Zero).Count);
    });

    private ProgressLine At(double seconds, params ServiceTask[] tasks)
    {
        ServiceTask[] counted = [.. tasks, .. baseline.LeftOnPausedNodes(service, tasks)];
        var judged = verdicts.AddTo(service, counted, scope, scope.Began.AddSeconds(seconds));
        return monitor.Evaluate([judged], tasks, [], TimeSpan.FromSeconds(seconds)).Single();
    }

    private static ServiceTask Running(string id, PortMismatch? mismatch = null) => new()
    {
        Id = new(id), ServiceId = new("s"), Slot = 1, Spec = new(), DesiredState = TaskState.Running,
        Status = new() { State = TaskState.Running, PortMismatch = mismatch },
    };

    private static ServiceTask Ended(string id, TaskState state = TaskState.Failed) => Running(id) with
    {
        DesiredState = TaskState.Shutdown,
        Status = new() { State = state, Err = state == TaskState.Complete ? null : "task: non-zero exit (3)" },
    };
}
