using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>A whole host through its command line: what a person sees, on the real kernel.</summary>
public sealed class OneHostTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        var tar = Path.Combine(host.Root, "busybox.tar");
        (await Shell.RunAsync("sh", ["-ec", $"""
            mkdir -p {host.Root}/rootfs/bin {host.Root}/rootfs/tmp {host.Root}/rootfs/etc && cp /bin/busybox {host.Root}/rootfs/bin/
            for a in $(/bin/busybox --list); do [ "$a" = busybox ] || ln -sf busybox {host.Root}/rootfs/bin/"$a"; done
            tar -C {host.Root}/rootfs -cf {tar} .
            """])).Succeeded();
        (await host.OrchAsync("image", "import", tar, "busybox:latest")).Succeeded();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_killed_daemon_fails_no_request_and_finds_the_same_containers()
    {
        await DeployAsync("hello", Web(replicas: 3, port: 8080) + """

              count:
                image: busybox:latest
                init: true
                command: ["sh", "-c", "i=0; while :; do echo $$i; i=$$((i+1)); sleep 0.02; done"]
            """);
        var before = await host.TaskPidsAsync("hello_web");
        Assert.Equal(3, before.Count);

        using var stop = new CancellationTokenSource();
        var load = RequestLoop.RunAsync($"http://{host.Address}:8080/", stop.Token);
        await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System);
        await host.KillDaemonAsync();
        await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System);
        await host.StartDaemonAsync();
        await Shell.EventuallyAsync("tasks after the restart", () => host.TaskPidsAsync("hello_web"), pids => pids.Count == 3);
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        await stop.CancelAsync();
        Assert.Empty(await load);
        Assert.Equal(before, await host.TaskPidsAsync("hello_web"));
        var logs = await Shell.EventuallyAsync("a hundred lines", () => host.OrchAsync("service", "logs", "--raw", "hello_count"),
            r => r.Succeeded().Output.Count('\n') > 100);
        var written = logs.Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => int.Parse(line, CultureInfo.InvariantCulture)).ToArray();
        Assert.Equal(Enumerable.Range(0, written.Length), written);
    }

    [Fact]
    public async Task Scaling_serves_from_every_replica_and_down_again_without_a_failed_request()
    {
        await DeployAsync("hello", Web(replicas: 2, port: 8081));
        using var stop = new CancellationTokenSource();
        var load = RequestLoop.RunAsync($"http://{host.Address}:8081/", stop.Token);
        (await host.OrchAsync("service", "scale", "hello_web=5")).Succeeded();
        await Shell.EventuallyAsync("five different answers", async () =>
        {
            var names = new SortedSet<string>(StringComparer.Ordinal);
            for (var i = 0; i < 40; i++)
                names.Add((await host.FetchInsideAsync("http://127.0.0.1:8081/")).Output.Trim());
            return names;
        }, names => names.Count == 5);
        (await host.OrchAsync("service", "scale", "hello_web=1")).Succeeded();
        await Shell.EventuallyAsync("one task left", () => host.TaskPidsAsync("hello_web"), pids => pids.Count == 1);
        await stop.CancelAsync();
        Assert.Empty(await load);
    }

    [Fact]
    public async Task A_memory_hog_is_killed_at_its_limit_said_to_be_and_restarted()
    {
        await DeployAsync("hog", """
            services:
              hog:
                image: busybox:latest
                command: ["sh", "-c", "sleep 1; exec tail /dev/zero"]
                deploy: { resources: { limits: { memory: 32M } }, restart_policy: { condition: any, delay: 200ms } }
            """, detach: true);
        var ps = await Shell.EventuallyAsync(
            "an OOM kill and a next attempt", () => host.OrchAsync("service", "ps", "--no-trunc", "hog_hog"),
            r => r.Output.Contains("out of memory", StringComparison.Ordinal)
                && r.Output.Split('\n').Count(l => l.Contains("hog_hog.1", StringComparison.Ordinal)) >= 2);
        Assert.Contains("137", ps.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fork_bomb_stops_at_its_pids_limit()
    {
        await DeployAsync("bomb", """
            services:
              bomb:
                image: busybox:latest
                command: ["sh", "-c", "i=0; while [ $$i -lt 100 ]; do sleep 1000 & i=$$((i+1)); done; wait"]
                deploy: { resources: { limits: { pids: 20 } }, restart_policy: { condition: none } }
            """, detach: true);
        var logs = await Shell.EventuallyAsync("the kernel's refusal in the log", () => host.OrchAsync("service", "logs", "bomb_bomb"),
            r => (r.Output + r.Error).Contains("can't fork", StringComparison.Ordinal));
        Assert.NotEmpty(logs.Output + logs.Error);
    }

    [Fact]
    public async Task A_cpu_burner_is_held_to_its_quota()
    {
        await DeployAsync("burn", """
            services:
              burn:
                image: busybox:latest
                command: ["sh", "-c", "while :; do :; done"]
                deploy: { resources: { limits: { cpus: "0.2" } } }
            """);
        var pid = (await host.TaskPidsAsync("burn_burn")).Single().Value;
        var group = $"/proc/{pid}/root/sys/fs/cgroup";
        var isUnified = File.Exists($"{group}/cpu.max");
        string[] limit = isUnified ? ["cpu.max"] : ["cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"];
        var statistics = isUnified ? $"{group}/cpu.stat" : $"{group}/cpu/cpu.stat";

        // Its share of the time would prove nothing: a busy machine gives it little without any quota.
        Assert.Equal("20000 100000", string.Join(' ', limit.Select(file => File.ReadAllText($"{group}/{file}").Trim())));
        await Shell.EventuallyAsync(
            "ten throttled periods", () => File.ReadAllTextAsync(statistics), text => Regex.IsMatch(text, @"nr_throttled \d\d"));
    }

    [Fact]
    public async Task Services_find_each_other_by_name()
    {
        await DeployAsync("pair", """
            services:
              back:
                image: busybox:latest
                command: ["sh", "-c", "mkdir -p /www && echo from-back >/www/index.html && exec httpd -f -p 8000 -h /www"]
              front:
                image: busybox:latest
                command: ["sh", "-c", "while :; do wget -q -O - http://back:8000/ && nslookup tasks.back; sleep 1; done"]
            """);
        await Shell.EventuallyAsync("an answer by name", () => host.OrchAsync("service", "logs", "pair_front"),
            r => r.Output.Contains("from-back", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_that_resolved_a_service_once_reaches_it_through_updates_crashes_and_a_change_of_mode()
    {
        string Stack(int round, string mode) =>
            Web(replicas: 3, port: 8083).Replace("    ports: [\"8083:80\"]\n", "", StringComparison.Ordinal).Replace(
            "deploy: { ",
            $"environment: {{ ROUND: \"{round}\" }}\n    deploy: {{ endpoint_mode: {mode}, update_config: {{ order: start-first }}, ",
            StringComparison.Ordinal)
            + """

              ask:
                image: busybox:latest
                command: ["sleep", "1000000"]
                stop_grace_period: 0s
            """;
        await DeployAsync("hello", Stack(1, "vip"));
        var address = await AddressAsync();
        Assert.Contains(
            $"Address: {address}", (await host.OrchAsync("exec", "hello_ask.1", "nslookup", "web")).Output, StringComparison.Ordinal);
        using var stop = new CancellationTokenSource();
        using var inside = new HostSockets($"/proc/{(await host.TaskPidsAsync("hello_ask")).Single().Value}/ns/net");
        var load = RequestLoop.RunAsync("http://web/", stop.Token, async cancel =>
        {
            var socket = await inside.CreateAsync(AddressFamily.InterNetwork, SocketType.Stream);
            await socket.ConnectAsync(IPAddress.Parse(address!), 80, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        });
        await DeployAsync("hello", Stack(2, "vip"));
        await host.KillDaemonAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        await host.StartDaemonAsync();
        await DeployAsync("hello", Stack(3, "vip"));
        await stop.CancelAsync();
        Assert.Empty(await load);
        Assert.Equal(address, await AddressAsync());

        // A client that resolves each time notices nothing of a change of mode, nor of an update where names lead to the tasks.
        var names = host.OrchAsync(
            "exec", "hello_ask.1", "sh", "-c", "while [ ! -e /tmp/over ]; do wget -qO- http://web/ || echo failed; done");
        await DeployAsync("hello", Stack(3, "dnsrr"));
        Assert.Null(await AddressAsync());
        await Shell.EventuallyAsync("three addresses", () => host.OrchAsync("exec", "hello_ask.1", "nslookup", "web"),
            r => r.Output.Split("Address: 10.").Length == 3 + 1);
        await DeployAsync("hello", Stack(4, "dnsrr"));
        await DeployAsync("hello", Stack(4, "vip"));
        (await host.OrchAsync("exec", "hello_ask.1", "touch", "/tmp/over")).Succeeded();
        Assert.DoesNotContain("failed", (await names).Succeeded().Output, StringComparison.Ordinal);
    }

    private async Task<string?> AddressAsync() =>
        (await host.GetAsync("/services/hello_web")).GetProperty("Endpoint").TryGetProperty("VirtualIPs", out var all)
        ? all.EnumerateArray().Select(v => v.GetProperty("Addr").GetString()!.Split('/')[0]).SingleOrDefault()
        : null;

    [Fact]
    public async Task A_stack_with_none_but_others_networks_deploys_and_the_journal_opens_again()
    {
        string On(string network, string name) => $$"""
            services:
              web:
                image: busybox:latest
                init: true
                command: sleep 1000000
                networks: [{{network}}]
            networks:
              {{network}}: { external: true, name: {{name}} }
            """;
        (await host.OrchAsync("network", "create", "--driver", "overlay", "edge")).Succeeded();
        await DeployAsync("behind", On("edge", "edge"));
        await DeployAsync("beside", On("outside", "host"));
        await DeployAsync("below", On("bridge", "bridge"));
        await DeployAsync("both",
            On("bridge", "bridge").Replace("[bridge]", "[bridge, edge]", StringComparison.Ordinal) + "\n  edge: { external: true }");
        foreach (var (stack, interfaces) in new[] { ("below", 1), ("both", 2) })
        {
            var pid = Assert.Single(await host.TaskPidsAsync(stack + "_web")).Value;
            Assert.Equal(interfaces, (await File.ReadAllLinesAsync($"/proc/{pid}/net/dev"))
                .Count(l => l.TrimStart().StartsWith("eth", StringComparison.Ordinal)));
        }

        var refused = await StackAsync("lost", On("lost", "nowhere"));
        Assert.Equal(1, refused.ExitCode);
        Assert.EndsWith("stack.yml:6:16: services.web.networks: network nowhere not found\n", refused.Error, StringComparison.Ordinal);
        var before = await host.TaskPidsAsync("behind_web");

        await host.StopDaemonAsync();
        await host.StartDaemonAsync();
        Assert.Equal(before,
            await Shell.EventuallyAsync("the task after the restart", () => host.TaskPidsAsync("behind_web"), pids => pids.Count == 1));
        Assert.Equal(["behind", "below", "beside", "both"], (await host.OrchAsync("stack", "ls", "--format", "{{.Name}}"))
            .Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task Five_mistakes_are_five_problems_and_nothing_is_created()
    {
        var ran = await StackAsync("bad", """
            services:
              web:
                imagee: busybox
                ports: ["99999:80"]
                deploy: { replicas: many, mode: sometimes }
              db:
                image: busybox
                cap_add: 7
            """);
        Assert.Equal(1, ran.ExitCode);
        Assert.True(ran.Error.Split('\n').Count(l => l.Contains("stack.yml:", StringComparison.Ordinal)) >= 5, ran.Error);
        Assert.Equal(0, (await host.GetAsync("/services")).GetArrayLength());
    }

    [Fact]
    public async Task A_removed_stack_leaves_no_container_and_no_network()
    {
        await DeployAsync("gone", Web(replicas: 2, port: 8082));
        (await host.OrchAsync("stack", "rm", "gone")).Succeeded();
        await Shell.EventuallyAsync(
            "no container", async () => (await host.GetAsync("/containers/json?all=1")).GetArrayLength(), n => n == 0);
        var networks = await host.OrchAsync("network", "ls", "--format", "{{.Name}}");
        Assert.DoesNotContain("gone_default", networks.Output, StringComparison.Ordinal);
    }

    private static string Web(int replicas, int port) => string.Create(CultureInfo.InvariantCulture, $$"""
        services:
          web:
            image: busybox:latest
            init: true
            command: ["sh", "-c", "mkdir -p /www && hostname >/www/index.html && exec httpd -f -p 80 -h /www"]
            ports: ["{{port}}:80"]
            stop_grace_period: 2s
            deploy: { replicas: {{replicas}} }
        """);

    private async Task DeployAsync(string name, string text, bool detach = false) => (await StackAsync(name, text, detach)).Succeeded();

    private async Task<ShellResult> StackAsync(string name, string text, bool detach = false)
    {
        var file = Path.Combine(host.Root, "stack.yml");
        await File.WriteAllTextAsync(file, text);
        return await host.OrchAsync(["stack", "deploy", "-c", file, .. detach ? new[] { "--detach" } : [], name]);
    }
}
