using System.Net.Sockets;
using System.Security.Cryptography;

namespace Orchestrator.Tests.Acceptance.Paths;

/// <summary>A service on three hosts at three providers, over paths that differ from those of one segment.</summary>
public sealed class PathTests
{
    [Fact]
    public async Task Traffic_passes_a_manager_behind_one_to_one_NAT_and_a_link_with_a_small_MTU()
    {
        await using var lab = await UpAsync("--public-nat host3 --mtu host1=1280");
        await CarriesTrafficAsync(lab, mtu: 1230);
        await EchoesAsync(lab.Network(), lab.Endpoint("host2", 9000), 1472);
        await EchoesAsync(lab.Network(), lab.Endpoint("host3", 9000), 1472);

        await lab.PowerOffAsync("host3");
        await lab.PowerOnAsync("host3");
        await Wait.UntilAsync(() => LeadsToAllAsync(lab.Network(), lab.Endpoint("host3", 8080)));
    }

    [Fact]
    public async Task Running_tasks_follow_the_MTU_of_a_path_that_drops_large_packets_without_notice()
    {
        await using var lab = await UpAsync("--path-mtu host1=1400");
        await CarriesTrafficAsync(lab, mtu: 1350);
        Assert.Contains("carries packets", lab.DaemonLog("host2"));

        // The next measurement would come after ten minutes. A daemon makes one when it starts.
        await lab.Inside("switch").RunAsync("ip link set host1 mtu 1500");
        await lab.RestartDaemonsAsync([.. lab.Hosts]);
        await TasksAsync(lab, mtu: 1450);
    }

    [Fact]
    public async Task Hosts_with_only_IPv6_carry_traffic_move_volumes_elect_and_join()
    {
        await using var lab = await UpAsync("--ipv6 only");
        var (first, second) = (lab.Orch(), lab.Orch("host2"));
        await CarriesTrafficAsync(lab, mtu: 1430);
        await lab.Inside("host1").ShowsAsync("nft list ruleset ip6", lab.Address("host2"));

        await first.RunAsync("service create --name notes --init --constraint node.hostname!=host1 --mount type=volume,src=notes,dst=/data "
            + "busybox sh -c 'hostname >>/data/starts; wc -l </data/starts; exec sleep 1d'");
        await first.RunAsync("node update --availability drain " + await first.RunAsync("service ps notes --format {{.Node}}"));
        await first.EventuallyAsync("service logs --raw notes", "(?m)^2$");

        await lab.PowerOffAsync("host1");
        await second.EventuallyAsync("node update --label-add elected=yes host2");
        await lab.PowerOnAsync("host1");
        await second.RunAsync("node demote host1");
        await first.EventuallyAsync("info --format {{.Swarm.ControlAvailable}}", "false");
        await first.RunAsync("swarm leave");
        await first.RunAsync($"swarm join --token {await second.RunAsync("swarm join-token -q worker")} {lab.Endpoint("host2", 2377)}");
    }

    /// <summary>The switch cannot have two hosts with one address, so each host translates its own address once more.</summary>
    [Fact]
    public async Task Traffic_passes_between_hosts_with_the_same_private_address()
    {
        await using var lab = await UpAsync("--public-nat host2,host3 --apart");
        await lab.Orch().RunAsync("swarm init --encrypt=false");
        var token = await lab.Orch().RunAsync("swarm join-token -q worker");
        foreach (var n in new[] { 2, 3 })
        {
            var host = $"host{n}";
            await lab.Inside(host).RunAsync("ip address add 10.0.0.2/32 dev eth0");
            await lab.Inside(host).RunAsync($"ip route replace default via 100.64.{n}.1 src 10.0.0.2");
            await lab.Inside(host).RunAsync($$"""
                nft 'table ip cloud {
                chain in { type nat hook prerouting priority -110; iifname eth0 udp dport 4789 dnat to 10.0.0.2; }
                chain out { type nat hook postrouting priority 110; oifname eth0 ip saddr 10.0.0.2 snat to 100.64.{{n}}.1{{n}}; }; }'
                """);
            await lab.Orch(host).RunAsync($"swarm join --advertise-addr {lab.Address(host)} --token {token} {lab.Endpoint("host1", 2377)}");
        }
        await CarriesTrafficAsync(lab, mtu: 1450);
    }

    private static Task<LabCluster> UpAsync(string flags) => LabCluster.UpAsync(3, $"--providers 3 {flags}".Split(' '));

    private static async Task CarriesTrafficAsync(LabCluster lab, int mtu)
    {
        var orch = lab.Orch();
        await orch.RunAsync("network create --driver overlay back");
        await orch.RunAsync("""
            service create -d --name web --mode global --network back -p 8080:80 -p 9000:9000/udp -e NODE={{.Node.Hostname}} busybox
            sh -c 'mkdir /www; echo $NODE >/www/index.html; head -c 2000000 /dev/zero >/www/large; exec httpd -f -h /www'
            """);
        var tasks = await TasksAsync(lab, mtu);
        foreach (var task in tasks)
        {
            await task.Beside.SpawnAsync("socat -b 65000 -t 5 UDP4-RECVFROM:9000,fork PIPE");
            await task.Beside.EventuallyAsync("ss -lun", ":9000");
        }
        await orch.RunAsync("service update --quiet web");

        await EchoesAsync(tasks[1].Network, $"{tasks[0].Address}:9000", 1400);
        await EchoesAsync(tasks[0].Network, $"{tasks[2].Address}:9000", 30_000);
        Assert.Equal(2_000_000, (await tasks[2].Network.GetAsync($"http://{tasks[0].Address}/large")).Length);
        Assert.Equal(2_000_000, (await tasks[0].Network.GetAsync($"http://{tasks[2].Address}/large")).Length);
        foreach (var (host, task) in lab.Hosts.Zip(tasks))
        {
            await LeadsToAllAsync(task.Network, Assert.Single(await task.ResolveAsync("web", "A")));
            await LeadsToAllAsync(lab.Network(), lab.Endpoint(host, 8080));
        }
        await LeadsToAllAsync(lab.Network("host3"), "127.0.0.1:8080");
        Assert.Equal("host3", await orch.RunAsync($"exec {tasks[2].Id} cat /www/index.html"));
        await orch.EventuallyAsync("node ls --format {{.Conditions}}", "^$");
    }

    /// <summary>The task of each host, once it has the MTU.</summary>
    private static Task<LabContainer[]> TasksAsync(LabCluster lab, int mtu) => Task.WhenAll(lab.Hosts.Select(async host =>
    {
        var task = await lab.ContainerAsync(host, "web");
        await task.Exec.EventuallyAsync("cat /sys/class/net/eth0/mtu", $"^{mtu}$");
        return task;
    }));

    /// <summary>The first datagram has to come back.</summary>
    private static async Task EchoesAsync(LabNetwork client, string server, int bytes)
    {
        var datagram = RandomNumberGenerator.GetBytes(bytes);
        Assert.Equal(datagram, await client.ExchangeAsync(server, SocketType.Dgram, datagram));
    }

    private static async Task LeadsToAllAsync(LabNetwork client, string server) =>
        Assert.Equal("host1 host2 host3", string.Join(' ', await client.SampleAsync(9, $"http://{server}/")));
}
