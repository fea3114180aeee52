namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>The example that watches a swarm with the distribution's Prometheus.</summary>
public sealed class MonitoringTests
{
    [Fact]
    public async Task Every_panel_and_alert_of_the_example_has_data()
    {
        Assert.SkipUnless(ClientPrograms.Has("docker"), "needs the docker client on PATH");
        var promtool = await ClientPrograms.DebianAsync("prometheus", "promtool");
        await using var journey = await Journey.BeginAsync();
        // Not among the journey's steps: the host cannot reach Debian's packages.
        (await Shell.RunAsync(Checkout.At("examples/monitoring/prometheus/make"), [],
            environment: new Dictionary<string, string> { ["ORCH"] = OrchBinary.Path, ["ORCH_HOST"] = $"unix://{journey.Host.Socket}" }))
            .Succeeded();
        (await journey.Host.InsideAsync(StockNetwork.Allow("tcp", 9323))).Succeeded();
        await journey.Host.StopDaemonAsync();
        await journey.Host.StartDaemonAsync("--metrics-addr 0.0.0.0:9323");
        await journey.RunAsync(
            "/usr/bin/python3", [Journey.Script("monitoring_journey.py"), Checkout.At("examples/monitoring"), promtool],
            ("ORCH", OrchBinary.Path), ("ORCH_HOST", $"unix://{journey.Host.Socket}"), ("ORCH_SOCKET", journey.Host.Socket));
        journey.Finish();
    }
}
