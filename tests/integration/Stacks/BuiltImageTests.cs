namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>Stacks whose images are built where they are deployed, and deploys that change nothing.</summary>
public sealed class BuiltImageTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync() => host = await CliHost.StartAsync();

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_deploy_runs_what_it_built_and_a_crashed_task_runs_that_again_though_the_tag_has_moved_on()
    {
        Directory.CreateDirectory(Path.Combine(host.Root, "web"));
        await CliHost.WriteAsync(host, "web/Dockerfile", "FROM busybox\nCOPY page /page\nCMD [\"sleep\", \"100000\"]\n");
        var file = await CliHost.WriteAsync(
            host, "stack.yml", "services: {web: {build: web, stop_grace_period: 0s, deploy: {restart_policy: {delay: 0s}}}}\n");
        await CliHost.WriteAsync(host, "web/page", "one");
        (await DeployAsync("orch", file)).Succeeded();
        Assert.Equal("one", await PageAsync());
        var first = await host.TaskPidsAsync("s_web");
        Assert.Matches(@"(?s)\A(?!.*Updating service).*Unchanged: ", (await DeployAsync("orch", file)).Succeeded().Output);
        Assert.Equal(first, await host.TaskPidsAsync("s_web"));

        await CliHost.WriteAsync(host, "web/page", "two");
        (await DeployAsync("orch", file)).Succeeded();
        Assert.Equal("two", await PageAsync());

        var before = await host.TaskPidsAsync("s_web");
        (await host.OrchAsync("tag", "busybox", "s_web:latest")).Succeeded();
        (await host.OrchAsync("image", "prune", "--force")).Succeeded();
        (await Shell.RunAsync("kill", ["-KILL", $"{before.Values.Single()}"])).Succeeded();
        await Shell.EventuallyAsync(
            "another task", () => host.TaskPidsAsync("s_web"), pids => pids.Count == 1 && !before.ContainsKey(pids.Keys.Single()));
        Assert.Equal("two", await PageAsync());
        (await host.OrchAsync("service", "rollback", "s_web")).Succeeded();
        Assert.Equal("one", await PageAsync());
    }

    [Fact]
    public async Task The_steps_of_a_build_have_the_secrets_folders_and_settings_that_the_file_gives_them()
    {
        Directory.CreateDirectory(Path.Combine(host.Root, "web"));
        Directory.CreateDirectory(Path.Combine(host.Root, "shared"));
        await CliHost.WriteAsync(host, "shared/page", "shared\n");
        await CliHost.WriteAsync(host, "token", "hush\n");
        var file = await CliHost.WriteAsync(host, "stack.yml", """
            services:
              web:
                command: sleep 100000
                stop_grace_period: 0s
                build:
                  context: web
                  additional_contexts: {more: shared}
                  secrets: [{source: token, target: key}]
                  network: none
                  extra_hosts: ["db=10.0.0.2"]
                  shm_size: 3m
                  ulimits: {nofile: 777}
                  dockerfile_inline: |
                    FROM busybox
                    COPY --from=more page /page
                    RUN --mount=type=secret,id=key { cat /run/secrets/key; ls /sys/class/net | grep -c eth; ulimit -n; } >>/page
                    RUN { grep -o '10.0.0.2.db' /etc/hosts; grep /dev/shm /proc/mounts | grep -o 'size=[0-9]*k'; } >>/page
            secrets: {token: {file: token}}
            """);
        (await DeployAsync("orch", file)).Succeeded();
        Assert.Equal("shared\nhush\n0\n777\n10.0.0.2\tdb\nsize=3072k", await PageAsync());
        Assert.Matches(@"(?s)\A(?!.*Updating service).*Unchanged: ", (await DeployAsync("orch", file)).Succeeded().Output);
    }

    [Fact]
    public async Task The_stock_client_and_orch_deploy_one_file_in_turn_and_no_task_restarts()
    {
        StockClient.Require();
        await CliHost.WriteAsync(host, "secret", "x");
        var file = await CliHost.WriteAsync(host, "stack.yml", """
            services:
              plain: {image: busybox, command: sleep 100000}
              rich:
                image: busybox:latest
                command: ["httpd", "-f", "-p", "80", "-h", "/tmp"]
                environment: {B: "1", A: "2"}
                ports: ["8080:80", "53:53/udp", {target: 80, published: 91, mode: host}, {target: 80, published: 89, mode: host}]
                networks: {back: {aliases: [zz, aa]}, default: }
                secrets: [s]
                volumes: ["data:/data", {type: tmpfs, target: /t, tmpfs: {size: 1000000}}]
                cap_add: [sys_admin, net_admin]
                healthcheck: {test: "true", interval: 60s, start_interval: 100ms}
                stop_grace_period: 0s
                extra_hosts: ["b:10.0.0.2", "a:10.0.0.1"]
                ulimits: {nproc: {soft: 100, hard: 200}, nofile: 1000}
                logging: {driver: json-file, options: {max-size: 10m}}
                deploy:
                  restart_policy: {condition: any}
                  resources: {limits: {cpus: "0.5", memory: 64M}}
                  update_config: {order: start-first}
                  placement: {constraints: [node.role == manager]}
            networks: {back: }
            volumes: {data: }
            secrets: {s: {file: secret}}
            """);
        (await DeployAsync("docker", file)).Succeeded();
        var before = await Shell.EventuallyAsync("two tasks", TasksAsync, tasks => tasks.Length == 2);
        foreach (var client in (string[])["docker", "orch", "orch", "docker"])
        {
            (await DeployAsync(client, file)).Succeeded();
            foreach (var service in (string[])["s_plain", "s_rich"])
                (await host.ClientAsync(client, null, "service", "update", "--detach", service)).Succeeded();
            Assert.Equal(before, await TasksAsync());
        }

        // A task that is about to be replaced is no longer up to date as soon as the new spec is stored.
        async Task<string[]> TasksAsync() =>
            [.. (await host.GetAsync("/tasks?filters=" + Uri.EscapeDataString("""{"_up-to-date":["true"]}"""))).EnumerateArray()
                .Select(t => t.GetProperty("ID").GetString()!).Order()];
    }

    private Task<ShellResult> DeployAsync(string client, string file) =>
        host.ClientAsync(client, null, ["stack", "deploy", .. client == "docker" ? new[] { "--detach=true" } : [], "-c", file, "s"]);

    private async Task<string> PageAsync()
    {
        var id = (await host.OrchAsync("ps", "-q", "--filter", "name=s_web")).Succeeded().Output.Trim();
        return (await host.OrchAsync("exec", id, "cat", "/page")).Succeeded().Output.Trim();
    }
}
