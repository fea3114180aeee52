using Microsoft.Extensions.Time.Testing;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Execs;

public sealed class ExecHostTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static async Task<(FakeHost Host, string Id, List<FakeExec> Execs, List<ExecLaunch> Launches)> RunningAsync(
        ContainerCreateRequest? request = null)
    {
        var host = await new FakeHost().StartAsync();
        var (execs, launches) = (new List<FakeExec>(), new List<ExecLaunch>());
        host.Runtime.OnExec = (_, launch) =>
        {
            launches.Add(launch);
            execs.Add(new FakeExec(launch));
            return execs[^1];
        };
        var made = await host.Containers.CreateAsync(request ?? new ContainerCreateRequest { Image = "app:1" }, "web", None);
        await host.Containers.StartAsync("web", None);
        return (host, made.Id, execs, launches);
    }

    private static ExecCreateRequest Request(params string[] words) => new() { Cmd = words, AttachStdout = true };

    [Fact]
    public async Task An_exec_is_made_started_once_ends_and_keeps_its_exit_code()
    {
        var (host, id, execs, _) = await RunningAsync();
        await using var _ = host;
        var made = host.Containers.Execs.Create("web", Request("sh", "-c", "exit 3"));
        Assert.Equal([made], host.Containers.Inspect("web").ExecIds);
        Assert.False(host.Containers.Execs.Find(made).Inspect().Running);
        Assert.Null(host.Containers.Execs.Find(made).Inspect().ExitCode);

        var exec = host.Containers.Execs.Begin(made);
        Assert.Throws<ContainerConflictException>(() => host.Containers.Execs.Begin(made));
        await host.Containers.Execs.StartAsync(exec, [], detached: false, None);
        Assert.True(
            host.Containers.Execs.Find(made)
                .Inspect() is { Running: true, Pid: 4000, ProcessConfig: { Entrypoint: "sh", Arguments: ["-c", "exit 3"] } });
        execs[0].End(3);
        await exec.Done;
        Assert.True(host.Containers.Execs.Find(made).Inspect() is { Running: false, ExitCode: 3, Pid: 4000, CanRemove: true });
        Assert.Null(host.Containers.Inspect("web").ExecIds);
        Assert.False(execs[0].Disposed); // the reader of its output has not finished
        exec.Release();
        await FakeHost.UntilAsync(() => execs[0].Disposed, "the session is closed");

        var events = host.Events.Past(DateTimeOffset.UnixEpoch).Where(e => e.Action.StartsWith("exec", StringComparison.Ordinal)).ToList();
        Assert.Equal(["exec_create: sh -c exit 3", "exec_start: sh -c exit 3", "exec_die"], events.Select(e => e.Action));
        Assert.All(events, e => Assert.Equal((id, made), (e.Actor.Id, e.Actor.Attributes["execID"])));
        Assert.Equal("3", events[^1].Actor.Attributes["exitCode"]);
    }

    [Fact]
    public async Task A_terminal_size_that_comes_before_the_program_runs_waits_for_it()
    {
        var (host, _, execs, _) = await RunningAsync();
        await using var _ = host;
        var exec = host.Containers.Execs.Begin(host.Containers.Execs.Create("web", Request("sh") with { Tty = true }));
        var resizing = host.Containers.Execs.ResizeAsync(exec.Id, 33, 101, None);
        Assert.False(resizing.IsCompleted);
        await host.Containers.Execs.StartAsync(exec, [], detached: false, None);
        await resizing;
        Assert.Equal([new ConsoleSize(33, 101)], execs[0].Sizes);
        execs[0].End(0);
        await exec.Done;
        await Assert.ThrowsAsync<ContainerConflictException>(() => host.Containers.Execs.ResizeAsync(exec.Id, 34, 102, None));
    }

    [Fact]
    public async Task A_program_that_cannot_be_started_ends_its_exec_with_the_code_that_says_why()
    {
        var (host, _, _, _) = await RunningAsync();
        await using var _ = host;
        host.Runtime.OnExec = (_, _) => throw new RuntimeException("no such program") { ExitCode = 127 };
        var exec = host.Containers.Execs.Begin(host.Containers.Execs.Create("web", Request("nothing")));
        var failure = await Assert.ThrowsAsync<ContainerStartException>(
            () => host.Containers.Execs.StartAsync(exec, [], detached: false, None));
        Assert.Equal(127, failure.ExitCode);
        Assert.Equal(127, host.Containers.Execs.Find(exec.Id).Inspect().ExitCode);

        var unknown = host.Containers.Execs.Begin(host.Containers.Execs.Create("web", Request("id") with { User = "nobodyknows" }));
        failure = await Assert.ThrowsAsync<ContainerStartException>(
            () => host.Containers.Execs.StartAsync(unknown, [], detached: false, None));
        Assert.Contains("unable to find user nobodyknows", failure.Message, StringComparison.Ordinal);
        Assert.Equal(126, host.Containers.Execs.Find(unknown.Id).Inspect().ExitCode);
    }

    [Fact]
    public async Task What_an_exec_does_not_say_is_the_containers_own()
    {
        var (host, id, _, launches) = await RunningAsync(
            new ContainerCreateRequest
            {
                Image = "app:1", Env = ["A=1", "B=1"], WorkingDir = "/srv", HostConfig = new HostConfig { CapDrop = ["CHOWN"] },
            });
        await using var _ = host;
        await host.Containers.Execs.StartAsync(
            host.Containers.Execs.Begin(host.Containers.Execs.Create("web", Request("env"))), [], detached: true, None);
        await host.Containers.Execs.StartAsync(
            host.Containers.Execs.Begin(
                host.Containers.Execs.Create(
                    "web", Request("env") with { Env = ["B=2", "A"], WorkingDir = "/tmp", Privileged = true, Tty = true, User = "7:8" })),
            [40, 120], detached: false, None);
        var (plain, other) = (launches[0], launches[1]);
        Assert.Equal("/srv", plain.Process.Cwd);
        Assert.Superset(new HashSet<string> { "A=1", "B=1", $"HOSTNAME={id[..12]}" }, plain.Process.Env.ToHashSet());
        Assert.DoesNotContain("CAP_CHOWN", plain.Process.Capabilities!.Bounding);
        Assert.False(plain.Stdout);
        Assert.Equal(("/tmp", true, 7u, 8u), (other.Process.Cwd, other.Process.Terminal, other.Process.User.Uid, other.Process.User.Gid));
        Assert.Superset(new HashSet<string> { "B=2", "TERM=xterm" }, other.Process.Env.ToHashSet());
        Assert.DoesNotContain(other.Process.Env, e => e.StartsWith("A=", StringComparison.Ordinal));
        Assert.Contains("CAP_SYS_ADMIN", other.Process.Capabilities!.Bounding);
        Assert.Equal(new ConsoleSize(40, 120), other.Console);
    }

    [Fact]
    public async Task Requests_that_cannot_work_are_refused_with_every_problem()
    {
        var (host, id, _, _) = await RunningAsync();
        await using var _ = host;
        var refused = Assert.Throws<InvalidContainerException>(
            () => host.Containers.Execs.Create("web", new ExecCreateRequest { WorkingDir = "tmp", Env = ["=x"], ConsoleSize = [1] }));
        Assert.Equal(["Cmd", "WorkingDir", "Env", "ConsoleSize"], refused.Problems.Select(p => p.Where));
        Assert.Throws<ContainerNotFoundException>(() => host.Containers.Execs.Create("nope", Request("ls")));
        Assert.Throws<ExecNotFoundException>(() => host.Containers.Execs.Find("nope").Inspect());
        var late = host.Containers.Execs.Create("web", Request("ls"));
        host.Runtime.Exit(id, 0);
        await host.Containers.WaitAsync("web", WaitCondition.NotRunning, None);
        Assert.Throws<ContainerConflictException>(() => host.Containers.Execs.Create("web", Request("ls")));
        Assert.Throws<ExecNotFoundException>(() => host.Containers.Execs.Begin(late));
        await host.Containers.StartAsync("web", None);
        Assert.Throws<ExecNotFoundException>(() => host.Containers.Execs.Begin(late));
        await host.Containers.RemoveAsync("web", new() { Force = true }, None);
        Assert.Throws<ExecNotFoundException>(() => host.Containers.Execs.Find(late).Inspect());
    }

    [Fact]
    public async Task Output_that_nobody_listens_to_is_read_and_dropped()
    {
        var (host, _, execs, _) = await RunningAsync();
        await using var _ = host;
        var exec = host.Containers.Execs.Begin(host.Containers.Execs.Create("web", Request("yes")));
        await host.Containers.Execs.StartAsync(exec, [], detached: false, None);
        exec.Release();
        // More than any pipe holds: it is taken only when somebody reads.
        await execs[0].Program.Output.Writer.WriteAsync(new byte[1 << 20], None).AsTask()
            .WaitAsync(TestTimeout.Default, TimeProvider.System, None);
        execs[0].End(0);
        await exec.Done;
    }

    [Fact]
    public void An_ended_exec_is_forgotten_some_minutes_later_and_a_running_one_is_not()
    {
        var clock = new FakeTimeProvider();
        using var registry = new ExecRegistry(clock);
        var (ended, open) = (new Exec("ended", "c", Request("a")), new Exec("open", "c", Request("b")));
        registry.Add(ended);
        registry.Add(open);
        ended.Ended(0, clock.GetUtcNow());
        clock.Advance(ExecRegistry.Retention - TimeSpan.FromSeconds(1));
        Assert.Same(ended, registry.Find("ended"));
        clock.Advance(ExecRegistry.Retention + TimeSpan.FromSeconds(2));
        Assert.Throws<ExecNotFoundException>(() => registry.Find("ended"));
        Assert.Same(open, registry.Find("open"));
    }
}
