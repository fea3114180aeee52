using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Tests.Integration.Cli;

public sealed class OwnershipTests : IAsyncLifetime
{
    private OrchHost host = null!;

    private string Data => $"{host.Root}/data";

    private string Exec => $"{host.Root}/exec";

    public async ValueTask InitializeAsync() => host = await CliHost.StartAsync();

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task The_operators_files_mounts_links_and_cgroups_outlive_orch()
    {
        var layout = CgroupLayout.Discover();
        var hierarchy = layout.Legacy.FirstOrDefault(h => h.Controllers.Contains("pids"))?.MountPoint ?? layout.Unified;
        var parent = Directory.CreateDirectory($"{hierarchy}/{Path.GetFileName(host.Root)}");
        try
        {
            await InsideAsync("ip link add lan0 type bridge; ip addr add 192.0.2.1/24 dev lan0; ip link add orange0 type bridge");
            var bridge = await BridgeAsync();
            await OrchAsync("network create --subnet 198.51.100.0/24 -o com.docker.network.bridge.name=lan0 lan");
            Assert.NotEqual(bridge, await BridgeAsync());
            await OrchAsync("network rm lan");
            Assert.Equal(bridge, await BridgeAsync());
            await OrchAsync("network create --subnet 198.51.100.0/24 -o com.docker.network.bridge.name=lan0 lan");

            await OrchAsync("volume create big");
            await InsideAsync($"cd {Data}; mount -t tmpfs disk volumes/big/_data; touch volumes/big/_data/rows notes");
            await InsideAsync($"mkdir -p {Data}/containers/old/a");
            Assert.Contains("orch did not mount", (await host.OrchAsync("volume", "rm", "big")).Error, StringComparison.Ordinal);
            await OrchAsync($"run -d --stop-timeout 0 --cgroup-parent /{parent.Name}/batch busybox sleep 1000");
            await RefusesAnotherDataRootAsync();
            await host.StopDaemonAsync();
            await RefusesAnotherDataRootAsync();
            await host.StartDaemonAsync();
            Assert.True(Directory.Exists($"{Data}/containers/old/a"));

            await host.StopDaemonAsync();
            (await host.OrchInsideAsync("system", "teardown", "--yes", "--keep-data", "--exec-root", Exec)).Succeeded();
            Assert.Equal(bridge, await BridgeAsync());
            Assert.Empty(parent.GetDirectories());
            Assert.Contains("orch did not mount", (await TeardownAsync(Data)).Error, StringComparison.Ordinal);
            await InsideAsync($"ip link show orange0; test -e {Data}/volumes/big/_data/rows; umount {Data}/volumes/big/_data");
            Assert.Contains("did not create: notes.", (await TeardownAsync(Data)).Succeeded().Output, StringComparison.Ordinal);
            Assert.Equal([$"{Data}/notes"], Directory.GetFileSystemEntries(Data));
            Assert.False(Directory.Exists(Exec));
        }
        finally
        {
            CgroupParents.RemoveTree(parent.FullName);
        }
    }

    [Fact]
    public async Task The_settings_ip_and_icc_protect_containers_and_services()
    {
        const string serve = "busybox httpd -f -p 80 -h /etc";
        await host.StopDaemonAsync();
        await host.StartDaemonAsync("--ip 127.0.0.1 --icc=false");
        await OrchAsync($"run -d --name web --stop-timeout 0 -p 8080:80 -p 0.0.0.0:8081:80 {serve}");
        await OrchAsync($"service create --name shop --stop-grace-period 0s -p 8082:80 {serve}");
        foreach (var (port, isOpen) in new[] { (8080, false), (8081, true), (8082, false) })
        {
            await Shell.EventuallyAsync(
                $"port {port}", () => host.FetchInsideAsync($"http://127.0.0.1:{port}/hostname"), r => r.ExitCode == 0);
            Assert.Equal(isOpen, (await host.FetchInsideAsync($"http://{host.Address}:{port}/hostname")).ExitCode == 0);
        }

        var address = (await OrchAsync("inspect -f {{.NetworkSettings.Networks.bridge.IPAddress}} web")).Output.Trim();
        Assert.Equal(1, (await host.OrchAsync("run", "--rm", "busybox", "ping", "-c", "1", "-W", "1", address)).ExitCode);
        await InsideAsync($"busybox ping -c 1 {address}");
    }

    private async Task RefusesAnotherDataRootAsync()
    {
        var daemon = await host.OrchInsideAsync("daemon", "--data-root", $"{host.Root}/other", "--exec-root", Exec);
        foreach (var ran in (ShellResult[])[daemon, await TeardownAsync($"{host.Root}/other")])
            Assert.Contains($"the containers of a daemon with another data root, {Data}", ran.Error, StringComparison.Ordinal);
    }

    private Task<ShellResult> TeardownAsync(string data) =>
        host.OrchInsideAsync("system", "teardown", "--yes", "--data-root", data, "--exec-root", Exec);

    private async Task<string> BridgeAsync() =>
        (await InsideAsync("ip -4 -o addr show lan0; cd /proc/sys/net/ipv4/conf/lan0; cat route_localnet rp_filter")).Output;

    private async Task<ShellResult> InsideAsync(string script) => (await host.InsideAsync("sh", "-ec", script)).Succeeded();

    private async Task<ShellResult> OrchAsync(string words) => (await host.OrchAsync(words.Split(' '))).Succeeded();
}
