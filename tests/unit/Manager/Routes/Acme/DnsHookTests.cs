using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Manager.Routes.Acme;

public sealed class DnsHookTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string root = Directory.CreateTempSubdirectory("orch-test-").FullName;
    private readonly FakeTimeProvider time = new();
    private readonly string hooks;

    public DnsHookTests() => hooks = Directory.CreateDirectory(Path.Combine(root, "hooks"), Private).FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task A_hook_gets_the_record_and_its_value_but_not_the_daemons_variables()
    {
        await InstallAsync("zone", "echo \"$*\" > ../call; cat >> ../call; env > ../env");
        await RunAsync("zone");
        Assert.Equal("present _acme-challenge.shop.example. -value\n", await File.ReadAllTextAsync(Path.Combine(root, "call")));
        string[] allowed = [.. ChildEnvironment.CreateWithProxies().Keys, "PWD", "SHLVL", "_"];
        Assert.Empty((await File.ReadAllLinesAsync(Path.Combine(root, "env"))).Select(line => line.Split('=')[0])
            .Except(allowed, StringComparer.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task A_name_that_is_a_path_or_a_command_line_runs_nothing()
    {
        await InstallAsync("../outside", $"touch {root}/ran");
        await InstallAsync("zone", $"touch {root}/ran");
        foreach (var name in (string[])["../outside", $"{root}/outside", "./zone", "zone now", "..", ""])
            Assert.Contains("is not the name of a file in", await FailureAsync(RunAsync(name)));
        Assert.False(File.Exists($"{root}/ran"));
    }

    [Fact]
    public async Task A_hook_that_is_missing_not_executable_or_writable_by_others_says_what_to_do()
    {
        Assert.EndsWith($"install it as {hooks}/zone on every manager", await FailureAsync(RunAsync("zone")));
        await InstallAsync("zone", "true");
        File.SetUnixFileMode($"{hooks}/zone", Private | UnixFileMode.OtherWrite);
        Assert.Contains("chmod go-w", await FailureAsync(RunAsync("zone")));
        File.SetUnixFileMode($"{hooks}/zone", UnixFileMode.UserRead);
        Assert.Contains("cannot be started", await FailureAsync(RunAsync("zone")));
    }

    [Fact]
    public async Task A_failure_has_the_exit_code_and_the_last_line_of_however_much_output()
    {
        await InstallAsync("zone", "seq 100000; seq 100000 >&2; printf 'no \\033zone\\n' >&2; exit 3");
        Assert.Equal(@"the DNS hook zone has failed with exit code 3: no \u001bzone", await FailureAsync(RunAsync("zone")));
    }

    [Fact]
    public async Task A_hook_that_hangs_is_ended()
    {
        await InstallAsync("zone", "exec sleep 600");
        var run = RunAsync("zone");
        time.Advance(DnsProgram.Timeout);
        Assert.EndsWith("has not ended within 10 minutes", await FailureAsync(run));

        using var stop = new CancellationTokenSource();
        run = RunAsync("zone", stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
    }

    private static async Task<string> FailureAsync(Task run) => (await Assert.ThrowsAsync<AcmeException>(() => run)).Message;

    private Task RunAsync(string hook, CancellationToken stop = default) =>
        new DnsHooks(hooks, time).RunAsync(DnsHookCall.Present(hook, "*.shop.example", "-value"), stop);

    /// <summary>Another process writes the file: a child that a parallel test is starting would hold it open, and make it busy.</summary>
    private async Task InstallAsync(string name, string script)
    {
        using var writer = System.Diagnostics.Process.Start(
            "/bin/sh", ["-c", "printf '#!/bin/sh\\n%s\\n' \"$1\" > \"$0\" && chmod 700 \"$0\"", Path.Combine(hooks, name), script]);
        await writer.WaitForExitAsync();
        Assert.Equal(0, writer.ExitCode);
    }
}
