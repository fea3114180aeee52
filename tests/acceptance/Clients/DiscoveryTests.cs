namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>Programs that watch engine and cluster, and act on labels: Prometheus and Traefik.</summary>
public sealed class DiscoveryTests
{
    [Fact]
    public async Task Prometheus_finds_containers_nodes_services_and_tasks() =>
        await TakeAsync("prometheus", await ClientPrograms.DebianAsync("prometheus", "prometheus"));

    [Fact]
    public async Task Traefik_routes_to_containers_and_services() =>
        await TakeAsync("traefik", await ClientPrograms.CondaAsync("traefik", "3.7.1"));

    private static async Task TakeAsync(string name, string program)
    {
        Assert.SkipUnless(ClientPrograms.Has("docker"), "needs the docker client on PATH");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script($"{name}_journey.py"), program]);
        journey.Finish();
    }
}
