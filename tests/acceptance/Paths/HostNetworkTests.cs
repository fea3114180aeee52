namespace Orchestrator.Tests.Acceptance.Paths;

/// <summary>Hosts with NAT, a VPN, or links that are wider than their path.</summary>
public sealed class HostNetworkTests
{
    private const string Server = "busybox sh -c 'mkdir /w; echo here >/w/index.html; exec httpd -f -p 0.0.0.0:80 -h /w'";

    [Fact]
    public async Task A_task_reaches_its_nodes_public_address_and_a_VPNs_rule_is_named_with_its_remedy()
    {
        await using var lab = await LabCluster.UpAsync(1, "--public-nat", "host1");
        var (orch, host) = (lab.Orch(), lab.Inside("host1"));
        await orch.RunAsync($"service create -q --init --name web -p 8080:80 --route http://web.test,port=80 {Server}");
        var fetch = orch.With("exec web.1 timeout 2 wget -qO- --header 'Host: web.test'");
        await fetch.EventuallyAsync($"http://{lab.Address("host1")}", "here");
        await fetch.EventuallyAsync($"http://{lab.Endpoint("host1", 8080)}", "here");

        await host.RunAsync("""
            sh -ec 'ip link add vpn0 up type veth peer name vpn1; ip link set vpn1 up; ip route add 10.0.0.0/8 dev vpn0 table 52
            ip rule add priority 5270 lookup 52'
            """.Replace("\n", "; ", StringComparison.Ordinal));
        const string Conditions = "node inspect self --format '{{range .Status.Conditions}}{{.Message}}{{end}}'";
        await orch.EventuallyAsync(Conditions, @"to vpn0 \(table 52\)");
        await host.RunAsync($"sh -ec '{(await orch.RunAsync(Conditions)).Split("to fix it: ")[1]}'");
        await orch.EventuallyAsync(Conditions, "^$");
        await fetch.EventuallyAsync($"http://{lab.Address("host1")}", "here");
    }

    [Fact]
    public async Task With_encryption_tasks_get_the_MTU_of_the_path_and_a_port_without_IPv6_is_a_warning()
    {
        await using var lab = await LabCluster.UpAsync(2, "--providers", "2", "--managers", "1", "--mtu", "host1=9000,host2=9000");
        var orch = lab.Orch();
        await lab.Inside("switch").RunAsync(
            "sh -ec 'for link in provider1 provider2; do ip link set $link mtu 9000; "
            + "ip route replace $(ip -4 route show dev $link | cut -d\" \" -f1) dev $link mtu lock 1500; done'");
        await orch.RunAsync("swarm update --encrypt");
        await orch.RunAsync("network create --driver overlay --ipv6 both");
        var created = await orch.TryAsync($"service create --init --name web --mode global --network both -p 8080:80 {Server}");
        Assert.Contains("not on 80/tcp over IPv6", created.Succeeded().Output + created.Error, StringComparison.Ordinal);
        await (await lab.ContainerAsync("host1", "web")).Exec.EventuallyAsync("cat /sys/class/net/eth0/mtu", "^1370$");
    }
}
