using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Xunit.Sdk;

namespace Orchestrator.Tests.Integration.Lab;

public sealed class UnhandledExceptionTests
{
    private const string Crash = "Unhandled exception. System.IO.IOException: no space\n   at Program.Main()\n";

    [Fact]
    public void A_fault_of_the_code_counts_in_both_formats_and_a_failure_of_the_world_does_not()
    {
        foreach (var format in new LogLineFormat[] { LogLine.Text, LogLine.Json })
        {
            Assert.Single(Find("GET /info failed", new KeyNotFoundException()));
            Assert.Single(Find("An unhandled exception was thrown by the application.", new IOException()));
            Assert.Empty(Find("GET /info failed", new IOException("no space")));

            IEnumerable<string> Find(string message, Exception failure) =>
                UnhandledExceptions.Find(format(DateTimeOffset.UnixEpoch, LogLevel.Error, "api", message, failure));
        }
    }

    [Fact]
    public async Task An_exception_in_the_log_of_a_hosts_daemon_fails_the_test()
    {
        var host = await OrchHost.StartAsync();
        await File.AppendAllTextAsync($"{host.Root}/daemon.log", Crash);

        var failure = await Assert.ThrowsAsync<FailException>(() => host.DisposeAsync().AsTask());

        Assert.Contains("daemon: Unhandled exception. System.IO.IOException: no space\n   at", failure.Message);
    }

    [Fact]
    public async Task An_exception_in_the_log_of_a_labs_proxy_fails_the_test_also_after_a_power_cut()
    {
        var lab = await LabCluster.UpAsync(1, "--apart", "--bare");
        await lab.InsideAsync("host1", "sh", "-c", $"echo '{Crash}' >>/run/orch/proxy.log");
        await lab.PowerOffAsync("host1");

        var failure = await Assert.ThrowsAsync<FailException>(() => lab.DisposeAsync().AsTask());

        Assert.Contains("host1's proxy: Unhandled exception", failure.Message);
    }
}
