using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>Clients outside of the cluster notice nothing of its maintenance.</summary>
public sealed class TrafficTests
{
    private static readonly string Scripts = Checkout.At("tests/acceptance/Routes/Scripts");

    /// <summary>The service web is updated and drained. The service steady stays on host1.</summary>
    private static readonly string Stack = $$$"""
        x-server: &server
          image: busybox:latest
          command: [/host/usr/bin/python3, /scripts/echo_server.py]
          environment: {PYTHONHOME: /host/usr}
          volumes: [/usr:/host/usr:ro, /lib:/lib:ro, /lib64:/lib64:ro, "{{{Scripts}}}:/scripts:ro"]
        services:
          web:
            <<: *server
            deploy: {replicas: 2, update_config: {order: start-first, parallelism: 2, monitor: 1ms}}
            x-orch: {routes: [{host: "*.web.test", port: 8000}, {host: "*.web.test", path: /Echo, port: 9000}]}
          steady:
            <<: *server
            deploy: {placement: {constraints: [node.hostname == host1]}}
            x-orch: {routes: [{host: "*.steady.test", port: 8000}, {host: "*.steady.test", path: /Echo, port: 9000}]}
        """;

    /// <summary><c>ORCH_TRAFFIC_UPDATES=100</c> looks for a rare race in the hand-over between tasks.</summary>
    [Fact]
    public Task Requests_WebSockets_and_gRPC_streams_survive_updates_a_drain_restarts_and_new_proxies() => NoMessageFailsAsync(async lab =>
    {
        await UpdateAsync(lab, int.Parse(Environment.GetEnvironmentVariable("ORCH_TRAFFIC_UPDATES") ?? "20", CultureInfo.InvariantCulture));
        var drained = (await lab.Orch().LinesAsync("service ps --filter desired-state=running --format {{.Node}} echo_web"))
            .First(host => host != "host1");
        await lab.Orch().RunAsync($"node update --availability drain {drained}");
        await lab.Orch(drained).EventuallyAsync("ps --quiet", "^$");
        await lab.Orch().RunAsync($"node update --availability active {drained}");

        await lab.CrashDaemonsAsync([.. lab.Hosts]);
        await ReadyAsync(lab);
        foreach (var host in lab.Hosts)
        {
            const string NewestProxy = "pgrep --newest --full ' proxy --di[r] '";
            var former = await lab.Inside(host).RunAsync(NewestProxy);
            await lab.ScriptAsync(host, "echo an earlier build >/run/orch/proxy.build");
            await lab.RestartDaemonsAsync(host);
            await lab.Inside(host).EventuallyAsync(NewestProxy, $"^(?!{former}$)");
            await ReadyAsync(lab);
        }
        await UpdateAsync(lab, times: 1);
    });

    [Fact]
    public async Task A_route_reaches_tasks_on_a_node_of_the_last_release_through_updates_and_its_upgrade()
    {
        await using var lab = await LabCluster.PlanAsync();
        await new CommandRunner([ReleasedBinary.Path, .. lab.Command("up")[1..]]).RunAsync("3 --managers 1");
        await new CommandRunner([ReleasedBinary.Path, "-H", $"unix://{lab.Socket("host1")}"]).RunAsync(
            "service create --name echo_web --init --replicas 2 --constraint node.hostname==host3 --update-order start-first "
            + $"--label orch.routes=http://shop.example --label orch.routes.port=3000 busybox sh -c '{RoutedHost.Program}'");
        string[] upgraded = ["host1", "host2"];
        await lab.RestartDaemonsAsync(upgraded);
        await ReadyAsync(lab);
        var outside = lab.Inside("switch");
        await Task.WhenAll(upgraded.Select(host => outside.EventuallyAsync(Fetch(host), "^hello$")));

        var clients = upgraded.Select(host => new Repeater(_ => outside.RunAsync(Fetch(host))) { Name = host }).ToList();
        await Repeater.NoneFailsAsync(clients, async () =>
        {
            await UpdateAsync(lab, times: 5);
            await lab.RestartDaemonsAsync("host3");
            await outside.EventuallyAsync(Fetch("host3"), "^hello$");
        });

        string Fetch(string host) => $"curl -fsS --noproxy * -m 30 --connect-to ::{lab.Address(host)}: http://shop.example/";
    }

    private static async Task NoMessageFailsAsync(Func<LabCluster, Task> change)
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        var outside = lab.Inside("switch").With($"env -i -C {folder.Path}");
        await File.WriteAllLinesAsync(
            folder.At("hosts"), lab.Hosts.Select(host => $"{lab.Address(host)} {host}.web.test {host}.steady.test"));
        await outside.RunAsync("mount --bind hosts /etc/hosts");
        await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 20s"); // a slow restart must not count as a lost node
        await lab.DeployAsync("host1", "echo", Stack);
        await File.WriteAllTextAsync(folder.At("root.pem"), await lab.Orch().EventuallyAsync("route ca"));
        string[] names = [.. lab.Hosts.Select(host => $"{host}.web.test"), "host2.steady.test"];
        foreach (var name in names)
            await outside.EventuallyAsync($"curl -fsS -m 20 --cacert root.pem https://{name}/");
        var client = await outside.SpawnAsync(
            $"sh -c 'exec /usr/bin/python3 {Scripts}/echo_client.py root.pem {string.Join(' ', names)} >report 2>&1'");
        await outside.EventuallyAsync("cat report", "ready");

        await change(lab);

        await outside.RunAsync($"kill {client}");
        var report = await outside.EventuallyAsync("cat report", @"gRPC to host2.steady.test: \d+ of");
        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.DoesNotMatch(@": [1-9]\d* of \d+ messages failed", report);
        Assert.DoesNotMatch("steady.*, in (?!1 stream)", report);
    }

    private static async Task UpdateAsync(LabCluster lab, int times)
    {
        for (var round = 0; round < times; round++)
            await lab.Orch().RunAsync("service update --quiet --force echo_web");
    }

    private static Task<string> ReadyAsync(LabCluster lab) =>
        lab.Orch().EventuallyAsync("node ls --format {{.Status}}", @"^(Ready\s*){3}$");
}
