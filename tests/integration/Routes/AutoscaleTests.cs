namespace Orchestrator.Tests.Integration.Routes;

public sealed class AutoscaleTests
{
    [Fact]
    public async Task An_idle_service_stops_and_its_next_request_is_answered_and_a_busy_one_gets_another_replica()
    {
        await using var site = await RoutedHost.StartAsync();
        await site.OrchAsync(
            "service", "create", "-d", "--name", "busy", "--init", "--limit-cpu", "0.05", "--autoscale-max", "2", "--autoscale-cpu", "20%",
            "--autoscale-warmup", "0", "busybox:latest", "sh", "-c", "while :; do :; done");
        await site.DeployAsync();
        await site.OrchAsync(
            "service", "update", "-d", "--autoscale-min", "0", "--autoscale-max", "1", "--autoscale-cooldown", "1s", "shop_web");
        await Shell.EventuallyAsync(
            "both counts", () => site.OrchAsync("service", "ls", "--format", "{{.Name}} {{.Replicas}}"),
            list => list == "busy 2/2\nshop_web 0/0\n");

        Assert.Equal("hello\n", (await site.CurlAsync("https://shop.test/")).Output);
        var details = await site.OrchAsync("service", "inspect", "--pretty", "shop_web");
        Assert.Contains("a request has arrived", details, StringComparison.Ordinal);
    }
}
