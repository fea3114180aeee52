namespace Orchestrator.Tests.Integration.Cli;

/// <summary><c>network connect</c> and <c>disconnect</c>, by the stock client and by ours.</summary>
public sealed class ConnectionTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        StockClient.Require();
        host = await CliHost.StartAsync();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [InlineData("docker")]
    [InlineData("orch")]
    public async Task A_container_keeps_the_networks_it_was_given_through_restarts_of_everything(string client)
    {
        async Task<string> Do(params string[] words) => (await host.ClientAsync(client, null, words)).Succeeded().Output;
        async Task<string> Addresses() =>
            await Do("inspect", "-f", "{{range $name, $place := .NetworkSettings.Networks}}{{$name}}={{$place.IPAddress}} {{end}}", "box");

        await Do("network", "create", "--subnet", "10.81.0.0/24", "lan");
        await Do("run", "-d", "--init", "--name", "box", "busybox", "sleep", "1000");
        await Do("network", "connect", "--alias", "store", "--ip", "10.81.0.9", "lan", "box");
        await Do("network", "disconnect", "bridge", "box");
        Assert.Equal("lan=10.81.0.9 \n", await Addresses());
        Assert.Contains("10.81.0.9\t", await Do("exec", "box", "cat", "/etc/hosts"), StringComparison.Ordinal);
        Assert.Contains("10.81.0.9", await Do("run", "--rm", "--network", "lan", "busybox", "nslookup", "store"), StringComparison.Ordinal);

        await host.KillDaemonAsync();
        await host.StartDaemonAsync();
        Assert.Equal("lan=10.81.0.9 \n", await Addresses());
        await Do("restart", "-t", "0", "box");
        Assert.Equal("lan=10.81.0.9 \n", await Addresses());
        Assert.Contains("via 10.81.0.1 dev eth0", await Do("exec", "box", "ip", "route"), StringComparison.Ordinal);

        // One that does not run joins by its record, and an impossible request is refused at once.
        await Do("stop", "-t", "0", "box");
        await Do("network", "connect", "--ip", "10.81.0.10", "lan", "box");
        var outside = await host.ClientAsync(client, null, "network", "connect", "--ip", "10.99.0.1", "lan", "box");
        Assert.True(
            outside.ExitCode == 1 && outside.Error.Contains("10.99.0.1 is not in 10.81.0.0/24", StringComparison.Ordinal), $"{outside}");
        await Do("start", "box");
        Assert.Equal("lan=10.81.0.10 \n", await Addresses());
        var again = await host.ClientAsync(client, null, "network", "connect", "lan", "box");
        Assert.True(again.ExitCode == 1
            && again.Error.Contains("endpoint with name box already exists in network lan", StringComparison.Ordinal), $"{again}");
        await Do("rm", "-f", "box");
        await Do("network", "rm", "lan");
    }
}
