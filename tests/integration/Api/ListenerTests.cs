namespace Orchestrator.Tests.Integration.Api;

/// <summary>The listeners that ask for no certificate.</summary>
public sealed class ListenerTests
{
    [Fact]
    public async Task Sockets_are_closed_to_other_users_and_the_metrics_port_has_no_Engine_API()
    {
        await using var host = await OrchHost.StartAsync();
        await host.StopDaemonAsync();
        await host.StartDaemonAsync("--metrics-addr 127.0.0.1:9323");
        (await host.OrchAsync("swarm", "init", "--advertise-addr", host.Address)).Succeeded();

        var sockets = (await host.InsideAsync("find", host.Root, "-type", "s", "-printf", "%f %m\n")).Succeeded().Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Contains("orch.sock 660", sockets);
        Assert.All(sockets.Where(s => s != "orch.sock 660"), socket => Assert.Matches(" [67]00$", socket));

        Assert.Equal("200", await StatusAsync("GET", "/metrics"));
        foreach (var (method, path) in new[] { ("GET", "/info"), ("GET", "/v1.50/swarm"), ("POST", "/containers/create") })
            Assert.Equal("404", await StatusAsync(method, path));

        async Task<string> StatusAsync(string method, string path) =>
            (await host.InsideAsync("curl", "-so", "/dev/null", "-w", "%{http_code}", "-X", method, $"127.0.0.1:9323{path}")).Output;
    }
}
