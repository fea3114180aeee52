using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;
using static Orchestrator.Tests.Integration.Runtime.ExecHost;

namespace Orchestrator.Tests.Integration.Runtime;

/// <summary>The container's first process is <c>sleep</c>, which collects nothing. So every child that it gets stays visible.</summary>
public sealed class KilledExecTests
{
    public KilledExecTests() => RuntimeHost.NeedRoot();

    [Theory]
    [InlineData("sleep 900 || echo went on", 1)]
    [InlineData("sleep 900 | cat | (cat; echo went on); echo went on", 1)]
    [InlineData("sh -c 'sh -c \"sleep 900; echo went on\"; echo went on'; echo went on", 1)]
    [InlineData("setsid sleep 900 & sleep 900 & wait; echo went on", 2)]
    [InlineData("true & sleep 900 & exec sleep 900", 2)] // a parent that never waits
    [InlineData("sleep 900 & while :; do :; done", 1)]
    [InlineData("sleep 900 & while :; do /bin/true; done", 1)]
    public async Task A_killed_exec_leaves_the_first_process_no_child_and_runs_no_further_command(string script, int sleepers)
    {
        await using var host = new RuntimeHost();
        var container = await host.IdleAsync("c");
        await using var exec = await host.Runtime.ExecAsync("c", ExecShell(script), CancellationToken.None);
        await UntilAsync(() => CountSleepers(exec.Pid) == sleepers, "its programs run");

        await exec.SignalAsync(Signals.Kill);

        Assert.Equal(137, (await exec.Ended.WaitAsync(Deadline)).ExitCode);
        Assert.Empty(ProcessStat.ListChildren(container.Pid));
        Assert.Equal("", await ReadAsync(exec.Output).WaitAsync(Deadline));
    }

    [Fact]
    public async Task An_exec_that_is_killed_while_its_container_is_paused_leaves_no_child_either()
    {
        await using var host = new RuntimeHost();
        var container = await host.IdleAsync("c");
        await using var exec = await host.Runtime.ExecAsync("c", ExecShell("sleep 900 | cat; echo went on"), CancellationToken.None);
        await UntilAsync(() => CountSleepers(exec.Pid) == 1, "its programs run");
        await host.Runtime.PauseAsync("c", CancellationToken.None);

        await exec.SignalAsync(Signals.Kill);
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, TestContext.Current.CancellationToken);
        await host.Runtime.ResumeAsync("c", CancellationToken.None);

        Assert.Equal(137, (await exec.Ended.WaitAsync(Deadline)).ExitCode);
        Assert.Empty(ProcessStat.ListChildren(container.Pid));
        Assert.Equal("", await ReadAsync(exec.Output).WaitAsync(Deadline));
    }

    [Fact]
    public async Task A_process_that_has_left_its_exec_runs_on()
    {
        await using var host = new RuntimeHost();
        var container = await host.IdleAsync("c");
        Assert.Equal(0, (await host.Runtime.RunExecAsync("c", ExecShell("sleep 900 >&- 2>&- &"))).Code);
        await using var exec = await host.Runtime.ExecAsync("c", ExecShell("(sleep 900 &); sleep 900; true"), CancellationToken.None);
        await UntilAsync(() => (CountSleepers(container.Pid), CountSleepers(exec.Pid)) == (2, 1), "its programs run");

        await exec.SignalAsync(Signals.Kill);

        await exec.Ended.WaitAsync(Deadline);
        Assert.Equal([false, false], ProcessStat.ListChildren(container.Pid).Select(pid => ProcessStat.Read(pid)!.Value.Ended));
    }

    [Fact]
    public async Task A_hang_up_ends_the_foreground_of_a_terminal_before_its_shell_and_spares_a_background_job()
    {
        await using var host = new RuntimeHost();
        var container = await host.IdleAsync("c");
        await using var exec = await host.Runtime.ExecAsync("c", TerminalTests.OnTerminal(Exec("sh", "-i")), CancellationToken.None);
        await exec.Input.WriteTextAsync("sleep 900 &\nsh -c 'sleep 900 | cat; true'\n");
        await UntilAsync(() => CountSleepers(exec.Pid) == 2, "its programs run");

        await exec.SignalAsync(Signals.HangUp);

        Assert.Equal(129, (await exec.Ended.WaitAsync(Deadline)).ExitCode);
        Assert.False(ProcessStat.Read(Assert.Single(ProcessStat.ListChildren(container.Pid)))!.Value.Ended);
    }

    private static int CountSleepers(int pid) =>
        (ReadCommand(pid) == "sleep\u0000900\u0000" ? 1 : 0) + ProcessStat.ListChildren(pid).Sum(CountSleepers);

    private static string? ReadCommand(int pid)
    {
        try
        {
            return KernelFile.ReadOrNull($"/proc/{pid}/cmdline");
        }
        catch (LinuxException)
        {
            return null; // it has just ended
        }
    }
}
