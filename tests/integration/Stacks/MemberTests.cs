namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>A readiness check, a fixed address and kills for memory on the real kernel.</summary>
public sealed class MemberTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        await CliHost.LoadBusyboxAsync(host);
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_task_that_is_not_ready_gets_no_traffic_and_runs_on_and_the_next_task_gets_its_fixed_address()
    {
        var file = await CliHost.WriteAsync(host, "stack.yml", """
            services:
              web:
                image: busybox:latest
                init: true
                hostname: web-{{.Task.Slot}}
                command: [httpd, -f, -p, "80", -h, /etc]
                ports: ["8093:80"]
                networks: {default: {ipv4_address: 10.93.0.9}}
                x-orch:
                  readiness: {test: "! cat /busy", interval: 200ms, timeout: 5m, retries: 1}
            networks:
              default: {ipam: {config: [{subnet: 10.93.0.0/24}]}}
            """);
        (await host.OrchAsync("stack", "deploy", "--detach", "-c", file, "app")).Succeeded();
        await ServesAsync();
        (await host.OrchAsync("exec", "app_web.1", "sh", "-c", "echo reindexing >/busy")).Succeeded();
        await ShowsAsync("not ready: reindexing", "service", "ps", "--no-trunc", "app_web");
        await ShowsAsync("0/1 (1 not ready)", "service", "ls");
        await Shell.EventuallyAsync("a closed port", FetchAsync, r => r.ExitCode != 0);
        (await host.OrchAsync("exec", "app_web.1", "rm", "/busy")).Succeeded();
        await ServesAsync();

        (await host.OrchAsync("service", "update", "--detach", "--env-add", "VERSION=2", "app_web")).Succeeded();
        await ShowsAsync("2 10.93.0.9", "exec", "app_web.1", "sh", "-c", "echo $VERSION $(hostname -i)");
        await ServesAsync();
        Assert.Equal(2, (await host.OrchAsync("service", "ps", "-q", "app_web")).Output.Trim().Split('\n').Length);
    }

    [Fact]
    public async Task A_child_that_was_killed_for_memory_is_shown_while_the_task_runs_and_is_not_blamed_for_its_exit()
    {
        const string script = "dd if=/dev/zero of=/dev/null bs=128M count=1; until [ -e /end ]; do sleep 0.2; done; exit 3";
        (await host.OrchAsync(
            "service", "create", "--detach", "--name", "hog", "--limit-memory", "32M", "--memory-swap", "32M",
            "--restart-condition", "none", "busybox:latest", "sh", "-c", script)).Succeeded();
        await ShowsAsync("out of memory: 1 process killed; the task keeps running", "service", "ps", "--no-trunc", "hog");
        var container = (await host.OrchAsync("ps", "-q")).Output.Trim();
        var state = await host.OrchAsync("inspect", "-f", "{{.State.Running}} {{.State.OOMKilled}}", container);
        Assert.Equal("true true", state.Output.Trim());

        await host.OrchAsync("exec", container, "touch", "/end"); // the container may end before the command does
        await ShowsAsync("\"task: non-zero exit (3)\"", "service", "ps", "--no-trunc", "hog");
        var task = (await host.OrchAsync("service", "ps", "-q", "hog")).Output.Trim();
        Assert.Equal("1", (await host.OrchAsync("inspect", "-f", "{{.Status.OomKills}}", task)).Output.Trim());
    }

    private Task<ShellResult> FetchAsync() => host.FetchInsideAsync("http://127.0.0.1:8093/hostname");

    private async Task ServesAsync() =>
        await Shell.EventuallyAsync("a response", FetchAsync, r => r.Output.Contains("web-1", StringComparison.Ordinal));

    private async Task ShowsAsync(string text, params string[] command) =>
        await Shell.EventuallyAsync(text, () => host.OrchAsync(command), r => r.Output.Contains(text, StringComparison.Ordinal));
}
