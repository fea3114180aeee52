using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>Upgrades the managers host1 to host3 and the workers host4 and host5 from the last release.</summary>
public sealed class UpgradeOrderTests(ITestOutputHelper output)
{
    private const string Server = "mkdir /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www";

    /// <summary>Requests its arguments in turn, and notes each outcome.</summary>
    private const string Client = """
        while :; do for url; do
            if error=$(timeout 10 wget -qO /dev/null $url 2>&1); then echo ok; else echo "$(date -u +%T) $url: $error"; fi >>/requests
            sleep 0.05
        done; done
        """;

    private static readonly string[] Managers = ["host1", "host2", "host3"];

    /// <summary>The hosts' numbers: the managers first, the workers first, and both in turn.</summary>
    private static readonly string[] Orders = ["12345", "45231", "34152"];

    /// <summary>A run tries one order, which depends only on the text in <c>ORCH_TEST_SEED</c>.</summary>
    [Fact]
    public async Task An_upgrade_in_a_drawn_order_loses_no_write_no_request_and_no_container()
    {
        var seed = Environment.GetEnvironmentVariable("ORCH_TEST_SEED") ?? "";
        var order = Orders[SHA256.HashData(Encoding.UTF8.GetBytes(seed))[0] % Orders.Length];
        output.WriteLine($"ORCH_TEST_SEED={seed} upgrades the hosts in the order {order}");

        await using var lab = await LabCluster.PlanAsync();
        await lab.Control(ReleasedBinary.Path, "up").RunAsync("5");
        var binaries = lab.Hosts.ToDictionary(host => host, _ => ReleasedBinary.Path);
        await using var writer = new Repeater(number => WriteAsync(lab, number), pause: 0.05, connections: Managers.Length);
        var clients = await DeployAsync(lab);

        foreach (var host in order.Select(digit => $"host{digit}"))
        {
            binaries[host] = OrchBinary.Path;
            await RestartAsync(lab, binaries[host], host);

            // Each release gets to lead the other, and every host has to learn new backends.
            var (leader, _) = await lab.RolesAsync();
            await RestartAsync(lab, binaries[leader], $"--kill {leader}");
            await AwaitAgentAsync(lab, leader);
            await lab.Orch().RunAsync($"service update --quiet --env-add AFTER={host} web");
            await Task.WhenAll(clients.Select(client => client.RunAsync("timeout 10 wget -qO /dev/null http://web/")));
            await writer.ProgressAsync();
        }

        await writer.StopAsync();
        foreach (var manager in Managers)
            Assert.Empty(writer.Responses.Except(await lab.Orch(manager).LinesAsync("config ls --format {{.Name}}")));
        foreach (var client in clients)
            Assert.Equal("ok", await client.RunAsync("sort -u /requests"));
    }

    /// <summary>Returns <c>exec</c> for the client on each host, which fails if that container has been replaced.</summary>
    private static async Task<CommandRunner[]> DeployAsync(LabCluster lab)
    {
        var orch = new CommandRunner([ReleasedBinary.Path, "-H", $"unix://{lab.Socket("host1")}"]);
        var create = orch.With("service create --quiet --network shop --init");
        await orch.RunAsync("network create --driver overlay shop");
        await create.RunAsync("--name web --replicas 5 --publish 8080:80 --update-order start-first --update-parallelism 0 "
            + $"--update-monitor 1ms busybox:latest sh -c '{Server}'");
        var address = (await orch.RunAsync("service inspect --format '{{range .Endpoint.VirtualIPs}}{{.Addr}} {{end}}' web")).Split('/')[0];
        var urls = string.Join(' ', lab.Hosts.Select(host => $"http://{address}/ http://{lab.Endpoint(host, 8080)}/"));
        await create.RunAsync($"--name client --mode global busybox:latest sh -c '{Client}' client {urls}");
        return await Task.WhenAll(lab.Hosts.Select(async host => lab.Orch(host).With(
            "exec " + await lab.Orch(host).RunAsync("ps --quiet --filter label=com.docker.swarm.service.name=client"))));
    }

    private static async Task<string> WriteAsync(LabCluster lab, int number)
    {
        await lab.Orch(Managers[number % Managers.Length]).WithInput("text").RunAsync($"config create write{number} -");
        return $"write{number}";
    }

    /// <summary>
    /// A node counts as ready before its restarted daemon has a session, and a stop waits only ten seconds for it. A task shows that the
    /// daemon follows its tables again.
    /// </summary>
    private static async Task AwaitAgentAsync(LabCluster lab, string host)
    {
        await lab.Orch().RunAsync($"service create --detach --name probe --network shop --constraint node.hostname=={host} "
            + "--stop-grace-period 0s busybox:latest sleep 1d");
        await lab.Orch().EventuallyAsync("service ps probe --format {{.CurrentState}}", "(?m)^Running");
        await lab.Orch().RunAsync("service rm probe");
    }

    private static async Task RestartAsync(LabCluster lab, string binary, string arguments)
    {
        await lab.Control(binary, "restart").RunAsync(arguments);
        await Wait.UntilAsync(() => Task.WhenAll(Managers.Select(lab.AssertNodesReadyAsync)));
    }
}
