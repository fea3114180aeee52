namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>The host options of services, Swarm's and beyond, on the real kernel.</summary>
public sealed class HostOptionTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        var tar = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(tar, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", tar)).Succeeded();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task A_stack_has_what_it_asks_for_and_a_stock_client_that_updates_it_takes_nothing_away()
    {
        var file = Path.Combine(host.Root, "stack.yml");
        await File.WriteAllTextAsync(file, """
            services:
              web:
                image: busybox:latest
                command: ["sh", "-c", "mkdir /www; echo here >/www/index.html; exec httpd -f -p 80 -h /www"]
                stop_grace_period: 0s
                networks: [short]
                ports: ["0.0.0.0:8091:80", "[::]:8091:80"]
                extra_hosts: ["host.docker.internal:host-gateway"]
                tmpfs: ["/fast:exec,uid=5,size=8m"]
              monitor:
                image: busybox:latest
                command: sleep 1000000
                stop_grace_period: 0s
                privileged: true
                devices: ["/dev/null:/dev/mine:r"]
                shm_size: 3m
                pid: host
                network_mode: host
                depends_on: [nightly]
              nightly:
                image: busybox:latest
                deploy: {replicas: 0}
            networks:
              short: {driver_opts: {com.docker.network.driver.mtu: 1300}}
            """);
        var deployed = (await host.OrchAsync("stack", "deploy", "-c", file, "s")).Succeeded();
        Assert.Equal("", deployed.Error);

        var web = await InAsync(
            "s_web", "wget -q -O - http://host.docker.internal:8091/; cat /sys/class/net/eth0/mtu; grep ' /fast ' /proc/mounts");
        Assert.Matches(@"^here\n1300\ntmpfs /fast tmpfs rw,nosuid,nodev,relatime,size=8192k,uid=5 0 0\n$", web);

        (await host.DockerAsync("service", "update", "--env-add", "A=1", "--update-monitor", "100ms", "s_monitor")).Succeeded();
        var monitor = await InAsync("s_monitor", "echo $A; head -c 1 /dev/mine | wc -c; grep -c '^CapEff:.*[13]ff' /proc/self/status; df -m /dev/shm | tail -n 1 | tr -s ' ' | cut -d ' ' -f 2; cat /proc/1/comm; readlink /proc/self/ns/net");
        var printed = (await host.InsideAsync("sh", "-c", "cat /proc/1/comm; readlink /proc/self/ns/net")).Succeeded().Output;
        Assert.Equal($"1\n0\n1\n3\n{printed}", monitor);
    }

    private async Task<string> InAsync(string service, string script) =>
        (await host.OrchAsync("exec", $"{service}.1", "sh", "-c", script)).Succeeded().Output;
}
