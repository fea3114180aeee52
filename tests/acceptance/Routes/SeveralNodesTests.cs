namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>The proxies of other nodes reach a task through the tunnels.</summary>
public sealed class SeveralNodesTests
{
    [Fact]
    public async Task A_worker_without_the_task_serves_the_route_while_the_manager_is_away_and_only_while_it_has_the_label()
    {
        await using var lab = await UpAsync();
        await RespondsAsync(lab, "host1", "hello\n");
        await RespondsAsync(lab, "host2", "hello\n");
        await Shell.EventuallyAsync(
            "the requests of both nodes", () => OrchAsync(lab, "route", "logs", "--format", "{{.Node}} {{.Status}}"),
            log => log.Contains("host1 200", StringComparison.Ordinal) && log.Contains("host2 200", StringComparison.Ordinal));

        await lab.KillDaemonAsync("host1");
        await lab.KillDaemonAsync("host2");
        Assert.Equal("hello\n", (await FetchAsync(lab, "host2")).Output);
        await lab.StartDaemonsAsync("host1", "host2");

        await OrchAsync(lab, "node", "update", "--label-add", "edge=yes", "host1");
        await OrchAsync(lab, "swarm", "update", "--proxy-node-label", "edge");
        await Shell.EventuallyAsync("a closed port", () => FetchAsync(lab, "host2"), result => result.ExitCode == 7);
        await RespondsAsync(lab, "host1", "hello\n");
    }

    [Fact]
    public async Task The_proxies_of_all_nodes_reach_a_server_of_forward_authentication_from_its_gateway_and_maintenance_closes_the_site()
    {
        await using var lab = await UpAsync();
        await OrchAsync(
            lab, "service", "create", "--name", "auth", "--init", "--constraint", "node.hostname==host1", "busybox:latest",
            "httpd", "-f", "-v", "-h", "/etc");
        await OrchAsync(
            lab, "service", "update", "--label-add", "com.docker.stack.namespace=shop",
            "--route-add", "http://shop.test,forward_auth=auth,forward_auth.path=/hostname", "web");
        foreach (var host in new[] { "host1", "host2" })
            await RespondsAsync(lab, host, "hello\n");

        var log = await Shell.EventuallyAsync(
            "both questions", () => lab.OrchAsync("host1", "service", "logs", "--raw", "auth"), found => found.Error.Count('\n') >= 2);
        Assert.All(log.Error.TrimEnd().Split('\n'), line => Assert.Matches(@"\b10\.0\.0\.1\b", line));
        await OrchAsync(lab, "stack", "maintenance", "on", "shop");
        await RespondsAsync(lab, "host2", "the site is down for maintenance\n");
        await OrchAsync(lab, "stack", "maintenance", "off", "shop");
        await OrchAsync(lab, "service", "rm", "auth");
        await RespondsAsync(lab, "host2", "the route is not served, because its protection cannot be applied\n");
    }

    private static async Task<LabCluster> UpAsync()
    {
        var lab = await LabCluster.UpAsync(2, "--managers", "1");
        try
        {
            await OrchAsync(
                lab, "service", "create", "--name", "web", "--init", "--constraint", "node.hostname==host1", "--route", "http://shop.test",
                "busybox:latest", "sh", "-c", RoutedHost.Program);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    private static async Task<string> OrchAsync(LabCluster lab, params string[] arguments) =>
        (await lab.OrchAsync("host1", arguments)).Succeeded().Output;

    private static string[] Curl(LabCluster lab, string host) =>
        ["curl", "-sS", "--noproxy", "*", "--max-time", "60", "--connect-to", $"::{lab.Address(host)}:"];

    private static Task<ShellResult> FetchAsync(LabCluster lab, string host) =>
        lab.InsideAsync("switch", [.. Curl(lab, host), "http://shop.test/"]);

    private static Task<ShellResult> RespondsAsync(LabCluster lab, string host, string text) =>
        Shell.EventuallyAsync($"a response of {host}", () => FetchAsync(lab, host), result => result.Output == text);
}
