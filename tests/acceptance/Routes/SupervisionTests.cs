using System.Diagnostics;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>The daemon keeps the proxy running, and the proxy does not need the daemon.</summary>
public sealed class SupervisionTests
{
    [Fact]
    public async Task The_proxy_outlives_the_daemon_in_a_cgroup_of_its_own_and_the_next_daemon_takes_it_over()
    {
        await using var site = await ServingAsync();
        var pid = Assert.Single(await site.ProxyPidsAsync());
        Assert.Contains(
            "/proxy/", await File.ReadAllTextAsync($"/proc/{pid}/cgroup", TestContext.Current.CancellationToken), StringComparison.Ordinal);
        await site.Host.KillDaemonAsync();
        Assert.Equal("hello\n", (await site.CurlAsync("https://shop.test/")).Output);

        await site.Host.StartDaemonAsync();
        await site.OrchAsync("service", "update", "--route-add", "next.test", "shop_web");
        await site.ServesAsync("https://next.test/");
        Assert.Equal([pid], await site.ProxyPidsAsync());

        (await Shell.RunAsync("kill", ["-KILL", $"{pid}"])).Succeeded();
        await site.ServesAsync("https://next.test/");
        var metrics = await Shell.RunAsync("curl", ["-sS", "--unix-socket", site.Host.Socket, "http://orch/metrics"]);
        Assert.Contains("orch_route_requests_total{service=\"shop_web\",host=\"next.test\"", metrics.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_shim_starts_the_proxy_again_while_no_daemon_runs_and_needrestart_has_it_replaced()
    {
        await using var site = await ServingAsync();
        await site.Host.KillDaemonAsync();
        var killed = Assert.Single(await site.ProxyPidsAsync());
        (await Shell.RunAsync("kill", ["-KILL", $"{killed}"])).Succeeded();
        await Shell.EventuallyAsync("another proxy", site.ProxyPidsAsync, pids => pids is [var pid] && pid != killed);
        await site.ServesAsync();

        await site.Host.StartDaemonAsync();
        await site.OrchAsync("service", "update", "--route-add", "next.test", "shop_web");
        await site.ServesAsync("https://next.test/");
        var former = Assert.Single(await site.ProxyPidsAsync());
        Assert.Contains(
            "/orch-proxy.service\n", await File.ReadAllTextAsync($"/proc/{former}/cgroup", TestContext.Current.CancellationToken),
            StringComparison.Ordinal);
        File.Delete($"{site.Host.Root}/exec/proxy.build");
        await Shell.EventuallyAsync("a successor alone", site.ProxyPidsAsync, pids => pids is [var pid] && pid != former);
        await site.ServesAsync();
    }

    [Fact]
    public async Task A_daemon_of_another_build_replaces_the_proxy_without_a_failed_request()
    {
        await using var site = await ServingAsync();
        await site.OrchAsync("service", "update", "--route-add", $"http://{site.Host.Address}", "shop_web");
        await site.ServesAsync($"http://{site.Host.Address}/");
        var former = Assert.Single(await site.ProxyPidsAsync());
        using var done = new CancellationTokenSource();
        var requests = RequestLoop.RunAsync($"http://{site.Host.Address}/", done.Token);

        await site.Host.StopDaemonAsync();
        await File.WriteAllTextAsync($"{site.Host.Root}/exec/proxy.build", "an earlier build", TestContext.Current.CancellationToken);
        await site.Host.StartDaemonAsync();
        await Shell.EventuallyAsync("a successor alone", site.ProxyPidsAsync, pids => pids is [var pid] && pid != former);
        await done.CancelAsync();
        Assert.Empty(await requests);
        await site.ServesAsync();
    }

    [Fact]
    public async Task A_port_that_another_program_holds_is_named_and_taken_when_it_is_free()
    {
        await using var site = await RoutedHost.StartAsync();
        using (var other = Process.Start(site.Host.Inside[0], [.. site.Host.Inside[1..], "busybox", "httpd", "-f", "-p", "443"]))
        {
            try
            {
                await Shell.EventuallyAsync("a listener", () => site.Host.InsideAsync("ss", "-Hltn", "sport", "443"), r => r.Output != "");
                var deploy = await site.TryDeployAsync();
                Assert.Equal(1, deploy.ExitCode);
                Assert.Contains("port 443/tcp is already in use by busybox", deploy.Error, StringComparison.Ordinal);
                await Shell.EventuallyAsync(
                    "the program's name", () => site.OrchAsync("route", "ls", "--format", "{{.Problem}}"),
                    problem => problem.Contains("busybox", StringComparison.Ordinal));
            }
            finally
            {
                other.Kill();
            }
        }

        await site.ServesAsync();
        await Shell.EventuallyAsync(
            "no problem", () => site.OrchAsync("route", "ls", "--format", "{{.Problem}}"), text => text.Trim() == "");
    }

    [Fact]
    public async Task The_proxy_moves_to_other_ports_serves_the_registry_and_ends_when_the_node_leaves()
    {
        await using var site = await ServingAsync();
        await site.OrchAsync("swarm", "update", "--proxy-https-port", "8443");
        await site.ServesAsync("https://shop.test:8443/");
        Assert.Equal("hello\n", (await site.Host.InsideAsync(
            "curl", "-sSk", "--noproxy", "*", "--connect-to", "::[::1]:", "https://shop.test:8443/")).Output);

        await site.OrchAsync("registry", "enable", "--route", "registry.test");
        await Shell.EventuallyAsync(
            "the registry's demand for a token",
            () => site.CurlAsync("-o", "/dev/null", "-w", "%{http_code}", "https://registry.test:8443/v2/"),
            result => result.Output == "401");
        await PushAsync(site, "registry.test:8443/app:1");
        Assert.Matches(@"\napp +1 ", await site.OrchAsync("registry", "ls"));

        await site.OrchAsync("swarm", "leave", "--force");
        Assert.False(Directory.Exists(site.ProxyFolder));
        await site.ProxyEndsAsync();
    }

    [Fact]
    public async Task A_teardown_ends_the_proxy_and_the_next_daemon_starts_it_again()
    {
        await using var site = await ServingAsync();
        await site.Host.StopDaemonAsync();
        (await site.Host.OrchInsideAsync(
            "system", "teardown", "--keep-data", "--yes", "--data-root", $"{site.Host.Root}/data", "--exec-root", $"{site.Host.Root}/exec"))
            .Succeeded();
        Assert.Empty(await site.ProxyPidsAsync());
        Assert.Empty(StockNetwork.OrchRules((await site.Host.InsideAsync("nft", "list", "ruleset")).Output));
        await site.Host.StartDaemonAsync();
        await site.ServesAsync();
    }

    /// <summary>Pushes with skopeo, which trusts only the CA of routes, and for which <c>registry.test</c> is the host.</summary>
    private static async Task PushAsync(RoutedHost site, string image)
    {
        var folder = Directory.CreateDirectory($"{site.Host.Root}/client").FullName;
        await File.WriteAllTextAsync($"{folder}/ca.crt", await site.OrchAsync("route", "ca"));
        await File.WriteAllTextAsync($"{folder}/hosts", $"{site.Host.Address} registry.test\n");
        await site.OrchAsync("save", "-o", $"{folder}/image.tar", "busybox:latest");
        var token = (await site.OrchAsync("registry", "token", "create", "--push", "ci")).Trim();
        (await Shell.RunAsync("unshare",
        [
            "--mount", "sh", "-c", $"mount --bind {folder}/hosts /etc/hosts && exec \"$@\"", "-", "skopeo", "--insecure-policy", "copy",
            "--dest-cert-dir", folder, "--dest-creds", $"ci:{token}", $"docker-archive:{folder}/image.tar", $"docker://{image}",
        ])).Succeeded();
    }

    private static async Task<RoutedHost> ServingAsync()
    {
        var site = await RoutedHost.StartAsync();
        try
        {
            await site.DeployAsync();
            await site.ServesAsync();
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }
}
