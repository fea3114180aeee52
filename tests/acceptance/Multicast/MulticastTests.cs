namespace Orchestrator.Tests.Acceptance.Multicast;

/// <summary>The example of multicast, alone and with keepalived in the network namespace of a task on each host.</summary>
public sealed class MulticastTests
{
    private const string Address = "10.77.0.200";

    [Fact]
    public async Task A_broadcast_reaches_the_tasks_of_another_node()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await lab.Orch().DeployFileAsync("examples/stacks/multicast.yml", "multicast");

        await lab.Orch().EventuallyAsync("service logs --raw --tail 1 multicast_peer", @"^(4 answer\s*){4}$");
        Assert.Equal(2, (await lab.LiveTasksAsync()).DistinctBy(task => task.NodeId).Count());
    }

    [Fact]
    public async Task Broadcasts_reach_all_tasks_and_all_follow_the_address_of_keepalived()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        await lab.Orch().DeployFileAsync("examples/stacks/multicast.yml", "multicast");
        await lab.Orch().EventuallyAsync("service logs --raw --tail 1 multicast_peer", @"^(4 answer\s*){4}$");

        Dictionary<string, LabContainer> tasks = [];
        foreach (var host in lab.Hosts)
        {
            tasks[host] = await lab.ContainerAsync(host, "multicast_peer");
            await lab.Orch(host).RunAsync($"exec -d {tasks[host].Id} sh -c 'echo {host} >/tmp/index.html; exec httpd -f -h /tmp'");
            await StartAsync(host);
        }
        await Wait.SecondsAsync(5); // a member that hears no other one becomes a master within this time
        await IsOnlyMasterAsync("host3");
        await lab.Inside("host3").RunAsync($"kill {File.ReadAllText(work.At("host3.pid"))}");
        await IsOnlyMasterAsync("host2");
        await Shell.AtOnceAsync(() => !File.Exists(work.At("host3.pid")));
        await StartAsync("host3");
        await IsOnlyMasterAsync("host3");

        Task StartAsync(string host)
        {
            var files = work.At(host);
            File.WriteAllText($"{files}.conf", $$"""
                vrrp_instance shared {
                    interface eth0
                    virtual_router_id 7
                    priority 10{{host[^1]}}
                    virtual_ipaddress {
                        {{Address}}/24
                    }
                }
                """);
            return tasks[host].Beside.RunAsync($"keepalived --vrrp -f {files}.conf -p {files}.pid -r {files}.vrrp.pid");
        }

        async Task IsOnlyMasterAsync(string master)
        {
            await Wait.UntilAsync(() => Assert.AllAsync(tasks, async task =>
                Assert.Equal(task.Key == master, (await task.Value.Beside.RunAsync("ip -o address")).Contains($" {Address}/"))));
            // Sooner than a neighbour entry expires: the master's announcement must have arrived.
            await Wait.UntilAsync(
                () => Assert.AllAsync(tasks.Values, task => task.Exec.ShowsAsync($"timeout 2 wget -qO- http://{Address}/", master)),
                TimeSpan.FromSeconds(10));
        }
    }
}
