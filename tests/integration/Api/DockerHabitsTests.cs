using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Integration.Api;

/// <summary>Files, settings and versions that programs written for Docker rely on, with a real daemon.</summary>
public sealed class DockerHabitsTests
{
    [Fact]
    public async Task A_daemon_with_Dockers_settings_serves_jobs_archives_and_monitors()
    {
        await using var host = await OrchHost.StartAsync();
        await host.StopDaemonAsync();
        await host.StartDaemonAsync("--bip 10.77.0.254/16 --fixed-cidr 10.77.3.0/24 --mtu 1300 --default-gateway 10.77.3.0 "
            + "--default-network-opt bridge=com.docker.network.driver.mtu=1290");
        var files = $"cd {host.Root}; mkdir -p fs/bin; cp /bin/busybox fs/bin; tar -C fs -cf fs.tar .; echo 42 >in";
        (await Shell.RunAsync("sh", ["-ec", files])).Succeeded();
        await OrchAsync("image", "import", $"{host.Root}/fs.tar", "app:1");

        // A job is created, filled and started, on the operator's addresses.
        var id = await OrchAsync("create", "--name", "job", "-w", "/job/src", "app:1", "/bin/busybox", "sh", "-c",
            "/bin/busybox cat in /sys/class/net/eth0/mtu; /bin/busybox ip route");
        await OrchAsync("cp", $"{host.Root}/in", "job:/job/src/");
        Assert.Matches(@"^42\n1300\ndefault via 10\.77\.3\.0 (?s:.*) src 10\.77\.3\.1\b", await OrchAsync("start", "-a", "job"));
        await OrchAsync("cp", "job:/", $"{host.Root}/copy");
        Assert.True(File.Exists($"{host.Root}/copy/job/src/in"));

        // A repository without a tag is saved with all its tags, and the list shows an id for a name that has moved.
        await OrchAsync("tag", "app:1", "app:old");
        await OrchAsync("commit", "job", "app:1");
        Assert.StartsWith("sha256:", await OrchAsync("ps", "-a", "--no-trunc", "--format", "{{.Image}}"), StringComparison.Ordinal);
        await OrchAsync("save", "-o", $"{host.Root}/app.tar", "app");
        Assert.Equal("Loaded image: app:1\nLoaded image: app:old", await OrchAsync("load", "-q", "-i", $"{host.Root}/app.tar"));
        var events = (await OrchAsync("events", "--since", "1h", "--until", "0s", "--format", "{{.Action}}")).Split('\n');
        Assert.Empty(((string[])["extract-to-dir", "archive-path", "save"]).Except(events, StringComparer.Ordinal));

        // Two containers share a point-to-point subnet with the default options. A stop returns when its container has left the network.
        await OrchAsync("network", "create", "--internal", "--subnet", "10.79.0.0/31",
            "-o", "com.docker.network.bridge.inhibit_ipv4=true", "pair");
        await OrchAsync("run", "-d", "--name", "left", "--network", "pair", "app:1", "/bin/busybox", "sleep", "1000");
        Assert.StartsWith("1290", await OrchAsync("run", "--rm", "--network", "pair", "app:1", "/bin/busybox", "sh", "-c",
            "/bin/busybox cat /sys/class/net/eth0/mtu; /bin/busybox ping -c 1 -W 20 left"), StringComparison.Ordinal);
        await OrchAsync("stop", "-t", "0", "left");
        await OrchAsync("network", "rm", "pair");

        // A link's name leads to its target.
        var target = await OrchAsync("create", "--name", "db", "app:1", "/bin/busybox");
        await OrchAsync("create", "--name", "web", "--link", "db:sql", "app:1", "/bin/busybox");
        Assert.Equal(target, (await host.GetAsync("/containers/web/sql/json")).GetProperty("Id").GetString());

        // A build of version 2 needs no session. A filter by label finds one event for the build's name.
        (await Shell.RunAsync("sh", ["-ec", $"cd {host.Root}; printf 'FROM app:1\\nLABEL team=a' >Dockerfile; tar -cf c.tar Dockerfile; "
            + $"curl -sSf --unix-socket {host.Socket} -T c.tar -X POST 'http://orch/build?version=2&t=built'"])).Succeeded();
        Assert.Equal("tag", await OrchAsync("events", "--since", "1h", "--until", "0s", "-f", "label=team=a", "--format", "{{.Action}}"));
        Assert.Equal("nftables", (await host.GetAsync("/info")).GetProperty("FirewallBackend").GetProperty("Driver").GetString());

        // cAdvisor checks the version, and follows the container's mount id to its files.
        var info = await Shell.RunAsync("curl", ["-sS", "--unix-socket", host.Socket, "http://orch/info"]);
        Assert.Contains("\"ServerVersion\":\"28.2.2+orch\"", info.Output, StringComparison.Ordinal);
        Assert.Equal(Release.Version, await OrchAsync("version", "--format", "{{.Server.Version}}"));
        var mountId = await File.ReadAllTextAsync(
            $"{host.Root}/data/image/overlay2/layerdb/mounts/{id}/mount-id", TestContext.Current.CancellationToken);
        Assert.True(File.Exists(Path.GetFullPath($"{host.Root}/data/overlay2/{mountId}/diff/job/src/in")));

        // New addresses wait for the containers that use the former ones.
        await OrchAsync("run", "-d", "app:1", "/bin/busybox", "sleep", "1000");
        await host.StopDaemonAsync();
        await host.StartDaemonAsync("--bip 10.78.0.1/16");
        Assert.Equal("10.77.0.0/16", await OrchAsync("network", "inspect", "bridge", "--format", "{{(index .IPAM.Config 0).Subnet}}"));
        await Shell.EventuallyAsync("a warning", () => OrchAsync("info", "--format", "{{.Warnings}}"),
            warnings => warnings.Contains("have not taken effect", StringComparison.Ordinal));

        async Task<string> OrchAsync(params string[] arguments) => (await host.OrchAsync(arguments)).Succeeded().Output.Trim();
    }
}
