namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>Handovers, canaries and pauses, from the command line to the containers.</summary>
public sealed class UpdateTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        var tar = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(tar, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", tar)).Succeeded();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_task_on_a_host_port_outlasts_versions_that_cannot_start_and_stops_with_the_new_grace_period()
    {
        // Process 1 ignores SIGTERM, so the last update ends only if the new grace period is used.
        await OrchAsync(
            "create", "-d", "--name", "web", "--publish", "mode=host,published=8095,target=80", "--stop-grace-period", "1h",
            "--update-monitor", "1ms", "busybox", "httpd", "-f", "-p", "80");
        var first = await Shell.EventuallyAsync("the first task", RunningAsync, tasks => tasks.Length > 0);
        await Shell.EventuallyAsync("its report", () => OrchAsync("ls", "--format", "{{.Replicas}}"), text => text == "1/1\n");

        await RejectedAsync("executable file not found", "--args", "no-such-program");
        await RejectedAsync("bind source path does not exist", "--args", "httpd -f -p 80", "--mount-add", "type=bind,src=/no/such,dst=/m");
        Assert.Equal(first, await RunningAsync());

        await OrchAsync("update", "--mount-rm", "/m", "--stop-grace-period", "0s", "web");
        Assert.NotEqual(first, await RunningAsync());
    }

    [Fact]
    public async Task A_canary_waits_for_its_promotion_and_a_paused_service_for_its_resume()
    {
        await OrchAsync(
            "create", "-d", "--name", "web", "--replicas", "2", "--canary-replicas", "1", "--stop-grace-period", "0s",
            "--update-monitor", "1ms", "busybox", "sleep", "1000");
        await Shell.EventuallyAsync("both tasks", () => OrchAsync("ls", "--format", "{{.Replicas}}"), text => text == "2/2\n");

        await OrchAsync("pause", "web");
        await OrchAsync("update", "-d", "--args", "sleep 2000", "web");
        await Shell.EventuallyAsync(
            "the pause", () => OrchAsync("inspect", "--pretty", "web"), text => text.Contains("paused until", StringComparison.Ordinal));
        Assert.Contains("orch service promote web", await OrchAsync("resume", "web"), StringComparison.Ordinal);
        Assert.Equal(["\"sleep 1000\"", "\"sleep 2000\""], await CommandsAsync());

        await OrchAsync("promote", "web");
        Assert.Equal(["\"sleep 2000\"", "\"sleep 2000\""], await CommandsAsync());
    }

    private async Task<string> OrchAsync(params string[] arguments) => (await host.OrchAsync(["service", .. arguments])).Succeeded().Output;

    private async Task<string> RunningAsync() => (await host.OrchAsync("ps", "-q")).Succeeded().Output;

    private async Task<string[]> CommandsAsync() =>
    [
        .. (await host.OrchAsync("ps", "--format", "{{.Command}}")).Succeeded().Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal),
    ];

    private async Task RejectedAsync(string reason, params string[] flags)
    {
        var result = await host.OrchAsync(["service", "update", .. flags, "web"]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }
}
