using System.Collections.Concurrent;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>Hooks of a service's containers; each exec is a program that the test ends.</summary>
public sealed partial class NodeAgentTests
{
    private static readonly LifecycleHook First = new() { Command = ["first"], User = "7", Env = ["B=2"], Dir = "/srv", Privileged = true };
    private static readonly LifecycleHook Second = new() { Command = ["second"] };

    [Fact]
    public async Task A_task_runs_when_its_hooks_have_ended_well_one_after_the_other()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        node.Manager.Send(complete: true, [Hooked(new() { PostStart = [First, Second] })]);
        var process = (await NextAsync(programs, "first")).Launch.Process;
        Assert.Equal((7u, "/srv", true), (process.User.Uid, process.Cwd, process.Env.Contains("B=2")));
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1)) is { State: TaskState.Starting, RunsHooks: true },
            "the manager knows that its hooks run");
        programs["first"].Exec.End(0);
        (await NextAsync(programs, "second")).Exec.End(0);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.False(node.Manager.Last[TestNode.Id(1)].RunsHooks);
    }

    [Fact]
    public async Task The_first_hook_that_fails_fails_the_task_and_says_why()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        node.Manager.Send(complete: true, [Hooked(new() { PostStart = [First, Second] })]);
        var (exec, _) = await NextAsync(programs, "first");
        await exec.Program.Error.Writer.WriteAsync("no database here\n"u8.ToArray());
        exec.End(4);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "it failed");
        Assert.Equal("post_start hook 'first' exited with 4: no database here", node.Manager.Last[TestNode.Id(1)].Err);
        Assert.False(programs.ContainsKey("second"));
        Assert.False(node.Host.Containers.TryFind(node.ContainerOf(1))!.IsRunning);
    }

    [Fact]
    public async Task A_container_that_ends_under_its_hook_is_reported_with_its_own_exit()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        node.Manager.Send(complete: true, [Hooked(new() { PostStart = [First] })]);
        (await NextAsync(programs, "first")).Exec.End(137); // the kernel ends a container's other programs first
        node.Host.Runtime.Exit(node.ContainerOf(1), 3);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "it failed");
        Assert.Equal("task: non-zero exit (3)", node.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task A_task_is_stopped_while_its_hook_hangs()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        node.Manager.Send(complete: true, [Hooked(new() { PostStart = [First] })]);
        var (exec, _) = await NextAsync(programs, "first");
        node.Manager.Send(complete: false, [Hooked(new() { PostStart = [First] }, TaskState.Shutdown)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
        Assert.Equal([9], exec.Signals);
    }

    [Fact]
    public async Task Hooks_come_before_the_stop_signal_one_after_the_other()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        var hooks = new LifecycleHooks { PreStop = [First, Second] };
        node.Manager.Send(complete: true, [Hooked(hooks)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        node.Manager.Send(complete: false, [Hooked(hooks, TaskState.Shutdown)]);
        (await NextAsync(programs, "first")).Exec.End(1);
        var (second, _) = await NextAsync(programs, "second");
        Assert.Empty(node.Host.Runtime.Signals);
        second.End(0);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
        Assert.Equal(15, node.Host.Runtime.Signals.Single().Signal);
    }

    [Fact]
    public async Task A_hook_that_hangs_is_killed_and_holds_no_stop_up()
    {
        await using var node = new TestNode();
        var programs = Programs(node);
        var hooks = new LifecycleHooks { PreStop = [First] };
        node.Manager.Send(complete: true, [Hooked(hooks, grace: TimeSpan.FromMilliseconds(100))]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        node.Manager.Send(complete: false, [Hooked(hooks, TaskState.Shutdown, grace: TimeSpan.FromMilliseconds(100))]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
        Assert.All(programs.Values, hook => Assert.Equal([9], hook.Exec.Signals));
        Assert.Equal(15, node.Host.Runtime.Signals.First().Signal);
    }

    [Fact]
    public async Task Hooks_that_a_daemons_end_cut_off_fail_the_task()
    {
        var node = new TestNode();
        var programs = Programs(node);
        node.Manager.Send(complete: true, [Hooked(new() { PostStart = [First] })]);
        await NextAsync(programs, "first");
        await node.StopDaemonAsync();

        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [Hooked(new() { PostStart = [First] })]);
        await FakeHost.UntilAsync(() => again.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "it failed");
        Assert.Equal(TaskHookPlan.InterruptedMessage, again.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task Hooks_that_ended_well_are_remembered_over_a_restart_until_the_task_is_healthy()
    {
        var node = new TestNode();
        var programs = Programs(node);
        var task = Hooked(new() { PostStart = [First] },
            check: new() { Test = ["CMD", "probe"], Interval = TimeSpan.FromMilliseconds(5), Retries = 100_000 });
        node.Manager.Send(complete: true, [task]);
        (await NextAsync(programs, "first")).Exec.End(0);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(
                TestNode.Id(1)) is { State: TaskState.Starting, ContainerStatus: not null, RunsHooks: false },
            "only its health is waited for");
        await node.StopDaemonAsync();

        node.Host.Runtime.OnExec = (_, launch) => Ended(launch);
        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [task]);
        await FakeHost.UntilAsync(() => again.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");

        static FakeExec Ended(ExecLaunch launch)
        {
            Assert.Equal(["probe"], launch.Process.Args);
            var exec = new FakeExec(launch);
            exec.End(0);
            return exec;
        }
    }

    private static TaskAssignment Hooked(
        LifecycleHooks hooks, TaskState desired = TaskState.Running, HealthConfig? check = null, TimeSpan? grace = null)
    {
        var assignment = TestNode.Assign(1, desired);
        var container = assignment.Task.Spec.ContainerSpec! with
        {
            Hooks = hooks, Healthcheck = check, StopGracePeriod = grace ?? TimeSpan.FromMinutes(2),
        };
        return assignment with { Task = assignment.Task with { Spec = new TaskSpec { ContainerSpec = container } } };
    }

    private static ConcurrentDictionary<string, (FakeExec Exec, ExecLaunch Launch)> Programs(TestNode node)
    {
        var programs = new ConcurrentDictionary<string, (FakeExec Exec, ExecLaunch Launch)>(StringComparer.Ordinal);
        node.Host.Runtime.OnExec = (_, launch) =>
        {
            var exec = new FakeExec(launch);
            programs[launch.Process.Args[0]] = (exec, launch);
            return exec;
        };
        return programs;
    }

    private static async Task<(FakeExec Exec, ExecLaunch Launch)> NextAsync(
        ConcurrentDictionary<string, (FakeExec Exec, ExecLaunch Launch)> programs, string name)
    {
        await FakeHost.UntilAsync(() => programs.ContainsKey(name), $"{name} was started");
        return programs[name];
    }
}
