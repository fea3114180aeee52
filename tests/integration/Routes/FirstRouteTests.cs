namespace Orchestrator.Tests.Integration.Routes;

public sealed class FirstRouteTests
{
    [Fact]
    public async Task One_line_of_a_stack_file_gives_HTTPS_by_a_proxy_that_runs_only_while_the_route_exists()
    {
        await using var site = await RoutedHost.StartAsync();
        Assert.False(Directory.Exists(site.ProxyFolder));

        Assert.Contains("https://shop.test", await site.DeployAsync(), StringComparison.Ordinal);
        await site.ServesAsync();
        var redirect = await site.CurlAsync("-o", "/dev/null", "-w", "%{redirect_url}", "http://shop.test/cart?id=1");
        Assert.Equal("https://shop.test/cart?id=1", redirect.Output);
        var status = await File.ReadAllLinesAsync(
            $"/proc/{(await site.ProxyPidsAsync())[0]}/status", TestContext.Current.CancellationToken);
        Assert.Contains("Uid:\t65534\t65534\t65534\t65534", status);
        Assert.Contains("CapPrm:\t0000000000000000", status);

        Assert.Matches(@"https://shop\.test +shop_web +10\.[0-9.]+:3000 +private, until", await site.OrchAsync("route", "ls"));
        await Shell.EventuallyAsync(
            "the request in the access log", () => site.OrchAsync("route", "logs"),
            log => log.Contains("GET https://shop.test/ 200", StringComparison.Ordinal));
        var traffic = Assert.Single((await site.Host.GetAsync("/orch/routes/traffic")).EnumerateArray());
        Assert.True(traffic.GetProperty("Requests").GetInt64() > 0);

        await site.OrchAsync("stack", "rm", "shop");
        await site.ProxyEndsAsync();
        await Shell.AtOnceAsync(() => !Directory.Exists(site.ProxyFolder));
    }
}
