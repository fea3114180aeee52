using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Across;

public sealed class ChildProcessTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private readonly FakeTimeProvider time = new();

    [Fact]
    public async Task A_child_has_only_the_allowed_variables()
    {
        Environment.SetEnvironmentVariable("ORCH_TEST_PASSWORD", "secret");
        Environment.SetEnvironmentVariable("LC_ORCH_TEST", "kept");
        var exit = await RunAsync(new(["/bin/sh", "-c", "echo ${ORCH_TEST_PASSWORD:-nothing} $LC_ORCH_TEST"]) { KeepsOutput = true });
        Assert.Equal(new(0, "nothing kept\n", ""), exit);
    }

    [Fact]
    public async Task A_child_reads_its_input_and_gives_its_lines()
    {
        ConcurrentQueue<string> lines = new();
        var exit = await RunAsync(new(["/bin/sh", "-c", "cat; echo c >&2; exit 3"]) { Input = "a\nb\n", OnLine = lines.Enqueue });
        Assert.Equal((3, "a b c"), (exit.Code, string.Join(' ', lines.Order(StringComparer.Ordinal))));
    }

    [Fact]
    public async Task A_child_that_takes_too_long_is_killed()
    {
        var run = RunAsync(new(["/bin/sleep", "600"]));
        time.Advance(Limit);
        Assert.Equal(new(137, "", "", IsTimedOut: true), await run);
    }

    [Fact]
    public async Task The_kernel_kills_a_child_whose_parent_dies()
    {
        var setpriv = ChildEnvironment.FindProgram("setpriv");
        Assert.SkipWhen(setpriv is null, "needs setpriv (package: util-linux)");
        var exit = await RunAsync(new([setpriv, "--dump"]) { KeepsOutput = true });
        Assert.Contains("Parent death signal: KILL", exit.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_daemon_with_only_TCP_addresses_has_a_socket_for_its_children() => Assert.Equal(
        "/run/x/private.sock", new DaemonOptions { ExecRoot = "/run/x", Hosts = ["tcp://127.0.0.1:2376"] }.OwnSocketPath);

    private Task<ChildExit> RunAsync(ChildProcess child) => child.RunAsync(Limit, time, TestContext.Current.CancellationToken);
}
