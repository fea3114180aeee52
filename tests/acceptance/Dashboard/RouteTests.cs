using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>The dashboard of <c>swarm update --dashboard</c>, from outside of the cluster.</summary>
public sealed class RouteTests
{
    private const string Url = "https://orch.test";

    private const string Stack = """
        services:
          web:
            image: busybox:latest
            init: true
            command: [sh, -c, "echo An ERROR long ago; seq 6000; exec httpd -f -p 80 -h /etc"]
            deploy: {placement: {constraints: [node.hostname == host1]}, resources: {limits: {memory: 64m}}}
            x-orch: {routes: [{host: shop.test, tls: false, port: 80}]}
        """;

    [Fact]
    public async Task A_viewer_logs_in_and_sees_the_services_but_cannot_remove_one()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        await lab.DeployAsync("host1", "shop", Stack);
        await lab.Orch().RunAsync("swarm update --dashboard orch.test");
        var (browser, token) = (Browser(lab, "host1", work.At("cookies")), await lab.Orch().RunAsync("user create eve --role viewer"));

        await Wait.UntilAsync(() => browser.RefusedAsync($"{Url}/api/services", "401"));
        await browser.EventuallyAsync($"--data-binary {token} {Url}/login");
        await browser.ShowsAsync($"{Url}/api/services", "shop_web");
        await browser.RefusedAsync($"-X DELETE {Url}/api/services/shop_web", "403");
    }

    [Fact]
    public async Task A_user_searches_the_log_and_reads_the_history_and_stays_logged_in_when_any_manager_is_lost()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3);
        var orch = lab.Orch();
        await lab.DeployAsync("host1", "shop", Stack);
        await orch.ShowsAsync("service logs --raw --grep error --tail 5 shop_web", "^An ERROR long ago.*1 line: ");
        await orch.ShowsAsync("stack logs --grep error shop", "An ERROR long ago");
        await orch.ShowsAsync("swarm update --dashboard orch.test", $"The dashboard is at {Url}");
        var token = await orch.RunAsync("user create eve --role viewer");
        var browser = Through("host1");

        await browser.EventuallyAsync($"--data-binary {token} {Url}/login");
        await Through("host2", jar: "empty").RefusedAsync($"{Url}/api/services", "401");
        await browser.RefusedAsync($"-X DELETE {Url}/api/services/shop_web", "403");
        await lab.Network().SampleAsync(10, $"http://{lab.Address("host2")}/passwd", "shop.test");
        await ShowsHistoryAsync(browser);

        foreach (var (lost, other) in new[] { ("host1", "host2"), ("host2", "host3"), ("host3", "host1") })
        {
            await lab.PowerOffAsync(lost);
            await Through(other).EventuallyAsync($"{Url}/own/session", "viewer");
            await lab.PowerOnAsync(lost);
            await Wait.UntilAsync(() => lab.AssertNodesReadyAsync(other));
        }

        await ShowsHistoryAsync(browser);

        CommandRunner Through(string host, string jar = "cookies") => Browser(lab, host, work.At(jar));
    }

    private static CommandRunner Browser(LabCluster lab, string host, string jar) =>
        lab.Inside("switch").With($"curl -fsSk --noproxy * --max-time 5 -b {jar} -c {jar} --resolve orch.test:443:{lab.Address(host)}");

    private static Task ShowsHistoryAsync(CommandRunner browser) => Wait.UntilAsync(async () =>
    {
        var history = JsonNode.Parse(await browser.RunAsync($"{Url}/api/orch/usage/history?service=shop_web&since=1h"))!;
        var series = history["Subjects"]![0]!["Series"]!;
        Assert.Equal(10, series["Requests"]!.AsArray().Sum(value => (long?)value));
        Assert.Equal(64 << 20, series["MemoryLimitBytes"]!.AsArray().Max(value => (long?)value));
        Assert.NotEmpty(history["Marks"]!.AsArray());
    });
}
