using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary><c>orch node reboot</c> from a laptop whose logins all go through host1.</summary>
[Collection(nameof(UpgradesUnderRequests))]
public sealed class RebootTests(ITestOutputHelper output)
{
    private const string Stack = """
        services:
          web:
            image: busybox:latest
            init: true
            command: [sh, -c, "mkdir /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www"]
            deploy: {replicas: 3}
            x-orch: {routes: [{host: shop.test, port: 80, tls: false}]}
          db:
            image: postgres
            restart: always
            environment: [POSTGRES_PASSWORD=secret]
            volumes: ["data:/var/lib/postgresql/data"]
            ports: ["15432:5432"]
        volumes:
          data: {x-orch: {copies: 1}}
        """;

    [Fact]
    public async Task All_managers_reboot_in_turn_while_the_site_is_served_and_no_order_is_lost()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        await lab.MakeServersAsync(work, OrchBinary.Path);
        await lab.LoadProgramsAsync("postgres");
        await lab.DeployAsync("host1", "shop", Stack, "--resolve-image", "never");
        await Wait.UntilAsync(() => QueryAsync(lab, 0, "create table orders (id int)"));
        await lab.Orch().RunAsync("swarm update --autolock");
        var command = await PrepareAsync(lab);
        await Task.WhenAll(lab.Hosts.Select(host => Wait.UntilAsync(() => lab.Network().GetAsync(Url(lab, host), "shop.test"))));
        var leader = (await lab.RolesAsync()).Leader;

        await using var visitors = new Repeater(number => VisitAsync(lab, number), pause: 0.05, connections: 2) { Name = "web" };
        await using var orders = new Repeater(
            number => QueryAsync(lab, number, $"insert into orders values ({number}) returning id"), pause: 0.5) { Name = "db" };
        var reboots = command.TryAsync("--all --yes");
        var rebooted = await lab.ServeRebootsAsync(work, reboots);
        output.WriteLine($"{await reboots}\n{visitors}\n{orders}");
        (await reboots).Succeeded();
        await Task.WhenAll(visitors.StopAsync(), orders.StopAsync());

        Assert.Equal([.. lab.Hosts.Where(host => host != leader), leader], rebooted);

        // A connection that reaches a proxy at the instant of its end gets no response. No request may get an error.
        Assert.InRange(visitors.Failures.Count, 0, 2 * rebooted.Count);
        Assert.DoesNotContain(visitors.Failures, failure => failure.Contains("status code", StringComparison.Ordinal));
        Assert.Empty(orders.Responses.Except((await QueryAsync(lab, 0, "select id from orders")).Split('\n')));
        await lab.Orch().ShowsAsync("node ls --format {{.Status}},{{.Availability}}", "^(Ready,Active\\s*){3}$");
        await lab.Orch().ShowsAsync("service ls --format {{.Replicas}}", "^1/1\n3/3$");
    }

    [Fact]
    public async Task A_paused_node_stays_paused_and_the_reboots_stop_at_a_service_that_does_not_return()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await lab.MakeServersAsync(work, OrchBinary.Path);
        await lab.Orch().RunAsync("service create --quiet --init --name pinned --constraint node.hostname==host2 busybox:latest sleep 1d");
        await lab.Orch().RunAsync("node update --availability pause host2");
        var command = await PrepareAsync(lab);

        var stopped = command.ExitsAsync(
            "--all --yes --timeout 90s", 1, "host2 has rebooted.* pinned .*orch -H ssh://root@[0-9.]+ node reboot --timeout 90s host1$");
        Assert.Equal(["host2"], await lab.ServeRebootsAsync(work, stopped));
        await stopped;

        await lab.Orch().ShowsAsync("node ls --format {{.Status}},{{.Availability}}", "^Ready,Active\nReady,Pause$");
        await command.ExitsAsync("host1 --yes", 1, "--ignore pinned");
        await lab.Orch().RunAsync("node update --availability active host2");
        await command.EventuallyAsync("host1 --dry-run");
        var rest = command.RunAsync("host1 --yes");
        Assert.Equal(["host1"], await lab.ServeRebootsAsync(work, rest));
        output.WriteLine(await rest);
    }

    /// <summary>The hosts share this machine's kernel, so each login must find the stand-in for systemctl.</summary>
    private static async Task<CommandRunner> PrepareAsync(LabCluster lab)
    {
        var standIn = (await File.ReadAllTextAsync(Checkout.At("tests/acceptance/Upgrade/Scripts/systemctl"))).Trim();
        foreach (var host in lab.Hosts)
            Assert.Equal(standIn, await lab.Inside("switch").RunAsync($"ssh root@{lab.Address(host)} 'cat $(command -v systemctl)'"));
        var command = lab.Inside("switch").With($"{OrchBinary.Path} -H ssh://root@{lab.Address("host1")} node reboot");
        await command.EventuallyAsync("--all --dry-run");
        return command with { Timeout = Wait.Timeout * 4 };
    }

    private static string Url(LabCluster lab, string host) => $"http://{lab.Endpoint(host, 80)}/";

    private static async Task<string> VisitAsync(LabCluster lab, int number) =>
        await lab.Network().GetAsync(Url(lab, await ChooseHostAsync(lab, number, 80)), "shop.test");

    private static async Task<string> QueryAsync(LabCluster lab, int number, string sql) => await CommandRunner.Machine.RunAsync(
        $"nsenter --net={lab.Network().NamespacePath} env PGPASSWORD=secret timeout 10 psql -XAtq -U postgres -p 15432 -c '{sql}' "
        + $"-h {lab.Address(await ChooseHostAsync(lab, number, 15432))}");

    /// <summary>As a browser does with a name's addresses, it takes the next one if a host accepts no connection.</summary>
    private static async Task<string> ChooseHostAsync(LabCluster lab, int number, int port)
    {
        var hosts = lab.Hosts;
        foreach (var host in hosts.Select((_, index) => hosts[(number + index) % hosts.Count]))
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            var server = IPEndPoint.Parse(lab.Endpoint(host, port));
            var connection = lab.Network().ConnectAsync(server, SocketType.Stream, timeout.Token);
            if (await Wait.FailureAsync(async () => (await connection).Dispose()) is null)
                return host;
        }

        throw new IOException("no host accepts a connection");
    }
}
