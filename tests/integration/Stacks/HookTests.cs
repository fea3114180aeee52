namespace Orchestrator.Tests.Integration.Stacks;

/// <summary><c>post_start</c> and <c>pre_stop</c> on the real kernel.</summary>
public sealed class HookTests : IAsyncLifetime
{
    private OrchHost host = null!;

    private string Gate => Path.Combine(host.Root, "gate");

    public async ValueTask InitializeAsync()
    {
        host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        var tar = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(tar, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", tar)).Succeeded();
        Directory.CreateDirectory(Gate);
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_task_gets_traffic_after_its_post_start_hooks_and_every_ordered_stop_runs_pre_stop()
    {
        (await StackAsync("app", $$"""
            services:
              web:
                image: busybox:latest
                init: true
                command: ["sh", "-c", "mkdir -m 777 /www && exec httpd -f -p 80 -h /www"]
                ports: ["8094:80"]
                volumes: ["{{Gate}}:/gate"]
                post_start:
                  - command: ["sh", "-c", "until [ -f /gate/open ] && [ -d /www ]; do sleep 0.05; done"]
                  - command: ["sh", "-c", "echo $$(id -u) $$(pwd) $$GREETING $$(grep CapBnd /proc/self/status) >index.html"]
                    user: www
                    working_dir: /www
                    privileged: true
                    environment: { GREETING: hello }
                pre_stop:
                  - command: ["sh", "-c", "echo no way out; exit 5"]
                  - command: ["sh", "-c", "echo \"$$(hostname) served $$(wget -q -O - http://127.0.0.1/)\" >>/gate/ends"]
            """, "--detach")).Succeeded();
        await Shell.EventuallyAsync("a server that nobody is led to yet",
            () => host.OrchAsync("exec", "app_web.1", "wget", "-q", "-O", "-", "http://127.0.0.1/nothing"),
            r => r.Error.Contains("404", StringComparison.Ordinal));
        Assert.Contains("Starting", (await host.OrchAsync("service", "ps", "app_web")).Output, StringComparison.Ordinal);
        Assert.NotEqual(0, (await host.FetchInsideAsync("http://127.0.0.1:8094/")).ExitCode);
        await File.WriteAllTextAsync(Path.Combine(Gate, "open"), "");
        var served = await Shell.EventuallyAsync("an answer", () => host.FetchInsideAsync("http://127.0.0.1:8094/"), r => r.ExitCode == 0);
        Assert.Matches("^33 /www hello CapBnd: [0-9a-f]*f\n$", served.Output);
        Assert.DoesNotContain("a80425fb", served.Output, StringComparison.Ordinal); // what a container has by default

        // A stock client knows nothing of hooks: what it posts back takes nothing away.
        (await host.DockerAsync("service", "update", "--env-add", "A=1", "--update-monitor", "100ms", "app_web")).Succeeded();
        Assert.Single(await File.ReadAllLinesAsync(Path.Combine(Gate, "ends")));
        Assert.Equal(
            "2\n",
            (await host.OrchAsync("service", "inspect", "--format", "{{len .Spec.TaskTemplate.ContainerSpec.Hooks.PreStop}}", "app_web"))
                .Succeeded().Output);
        (await host.OrchAsync("service", "scale", "app_web=2")).Succeeded();
        (await host.OrchAsync("service", "scale", "app_web=1")).Succeeded();
        await Shell.EventuallyAsync("the second farewell", () => File.ReadAllLinesAsync(Path.Combine(Gate, "ends")), e => e.Length == 2);
        (await host.OrchAsync("stack", "rm", "app")).Succeeded();
        var ends = await Shell.EventuallyAsync(
            "the last farewell", () => File.ReadAllLinesAsync(Path.Combine(Gate, "ends")), e => e.Length == 3);
        Assert.All(ends, e => Assert.Contains(" served 33 /www hello", e, StringComparison.Ordinal));
        Assert.Contains("the task is stopped anyway: pre_stop hook 'sh -c echo no way out; exit 5' exited with 5: no way out",
            host.DaemonLog, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[sh, -c, 'echo no database here >&2; exit 3']",
        "post_start hook 'sh -c echo no database here >&2; exit 3' exited with 3: no database here")]
    [InlineData("nowhere", "post_start hook 'nowhere' exited with 127: ")]
    public async Task A_stack_whose_hook_fails_says_which_and_what_it_printed(string command, string why)
    {
        var ran = await StackAsync("sick", $$"""
            services:
              db:
                image: busybox:latest
                init: true
                command: ["sleep", "98763"]
                post_start: [{ command: {{command}} }]
                deploy: { restart_policy: { condition: none } }
            """);
        Assert.Equal(1, ran.ExitCode);
        Assert.StartsWith("sick_db.1: " + why, ran.Error, StringComparison.Ordinal);
        Assert.Contains(why, (await host.OrchAsync("stack", "ps", "--no-trunc", "sick")).Output, StringComparison.Ordinal);
        Assert.Empty(await host.TaskPidsAsync("sick_db"));
    }

    [Fact]
    public async Task A_daemon_that_is_killed_within_a_hook_replaces_the_task_and_leaves_nothing()
    {
        (await StackAsync("cut", $$"""
            services:
              one:
                image: busybox:latest
                init: true
                command: ["sleep", "1000"]
                volumes: ["{{Gate}}:/gate"]
                post_start: [{ command: ["sh", "-c", "[ -f /gate/again ] || { touch /gate/again; exec sleep 98764; }"] }]
                deploy: { restart_policy: { condition: any, delay: 100ms } }
            """, "--detach")).Succeeded();
        await Shell.EventuallyAsync("the hook", () => Shell.RunAsync("pgrep", ["-xf", "sleep 98764"]), r => r.ExitCode == 0);
        await host.KillDaemonAsync();
        await host.StartDaemonAsync();
        await Shell.EventuallyAsync("another task", () => host.OrchAsync("service", "ps", "--format", "{{.CurrentState}}", "cut_one"),
            r => r.Output.Contains("Running ", StringComparison.Ordinal));
        Assert.Contains("its post_start hooks were interrupted by a restart of the daemon",
            (await host.OrchAsync("service", "ps", "--no-trunc", "cut_one")).Output, StringComparison.Ordinal);
        Assert.Equal(1, (await Shell.RunAsync("pgrep", ["-xf", "sleep 98764"])).ExitCode);
    }

    private async Task<ShellResult> StackAsync(string name, string text, params string[] flags)
    {
        var file = Path.Combine(host.Root, "stack.yml");
        await File.WriteAllTextAsync(file, text);
        return await host.OrchAsync(["stack", "deploy", "-c", file, .. flags, name]);
    }
}
