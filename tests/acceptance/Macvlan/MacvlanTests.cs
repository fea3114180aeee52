using System.Net;

namespace Orchestrator.Tests.Acceptance.Macvlan;

/// <summary>Containers and services on the hosts' own segment, where the lab's switch is another machine.</summary>
public sealed class MacvlanTests
{
    private const string Segment = "-o parent=eth0 --subnet 192.168.200.0/24 --gateway 192.168.200.1";
    private const string Server = "busybox httpd -f -h /etc";

    [Fact]
    public async Task A_container_is_a_machine_on_the_segment()
    {
        const string Option = "driver-opt=com.docker.network.endpoint";
        const string Sysctls = "net.ipv4.conf.IFNAME.log_martians=1,net.ipv4.conf.IFNAME.arp_ignore=2";
        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch();
        await orch.RunAsync($"network create -d macvlan {Segment} --ipv6 --subnet fd00:200::/64 own");
        await orch.RunAsync($"run -d --name web --network own --ip 192.168.200.100 --ip6 fd00:200::100 {Server}");

        await ServesAsync(lab, "192.168.200.100");
        await orch.ShowsAsync("run --rm --network own busybox busybox ping -c1 fd00:200::100", "1 packets received");
        await orch.RefusedAsync("network trace host1 192.168.200.100:80", "own macvlan containers");
        await orch.ShowsAsync("run --rm -p 80:80 --network own busybox true", "discarded");
        Assert.Equal("2", await orch.RunAsync($"""
            run --rm --network 'name=own,{Option}.ifname=lan,"{Option}.sysctls={Sysctls}"'
            busybox cat /proc/sys/net/ipv4/conf/lan/arp_ignore
            """));
        await orch.RunAsync("rm -f web");
        await orch.RunAsync("network rm own");
    }

    [Fact]
    public async Task A_fixed_address_follows_its_task_to_another_node()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var (orch, outside) = (lab.Orch(), lab.Inside("switch"));
        await orch.DeployFileAsync("tests/acceptance/Macvlan/stack.yml", "s");
        await ServesAsync(lab, "192.168.200.110");
        await orch.ShowsAsync("network trace s_client web:80", "The connection works");
        await orch.RefusedAsync("service update --publish-add 81:80 s_client", "cannot reach");

        // The published port serves a client beyond the segment.
        await outside.RunAsync("ip address add 198.51.100.1/32 dev lo");
        await outside.EventuallyAsync($"curl -fsS --noproxy * -m 3 --interface 198.51.100.1 {lab.Endpoint("host1", 8080)}/hostname");

        var node = await orch.RunAsync("service ps --format {{.Node}} s_web");
        await orch.RunAsync($"node update --availability drain {node}");
        await lab.Orch(node).EventuallyAsync("ps -q", "^$");
        await ServesAsync(lab, "192.168.200.110");
        await orch.RunAsync("stack rm s");
        await orch.EventuallyAsync("network ls -q --filter name=s_lan", "^$");
    }

    [Fact]
    public async Task Each_node_gives_its_tasks_addresses_from_its_own_configuration()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var orch = lab.Orch();
        (string Host, string Range)[] nodes = [("host1", "192.168.200.144/28"), ("host2", "192.168.200.160/28")];
        foreach (var (host, range) in nodes)
            await lab.Orch(host).RunAsync($"network create --config-only {Segment} --ip-range {range} config");
        await orch.RunAsync("network create -d macvlan --scope swarm --config-from config lan");
        await orch.RunAsync($"service create --name each --mode global --constraint node.hostname!=host3 --network lan {Server}");

        foreach (var (host, range) in nodes)
        {
            var address = (await lab.ContainerAsync(host, "each")).Address;
            Assert.True(IPNetwork.Parse(range).Contains(IPAddress.Parse(address)), $"{address} is not in {range}");
            await ServesAsync(lab, address);
        }
        await orch.RefusedAsync("network rm config", "is in use");
        await orch.RefusedAsync(
            $"service create --name lost --restart-condition none --constraint node.hostname==host3 --network lan {Server}",
            "needs the configuration network");
    }

    private static Task ServesAsync(LabCluster lab, string address) =>
        Wait.UntilAsync(() => lab.Network().GetAsync($"http://{address}/hostname"));
}
