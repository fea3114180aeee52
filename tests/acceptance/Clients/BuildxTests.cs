namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>The present docker client with buildx, which builds by BuildKit's protocol.</summary>
public sealed class BuildxTests
{
    [Fact]
    public async Task A_journey_has_no_wrong_step()
    {
        var docker = Path.GetDirectoryName(await ClientPrograms.CondaAsync("docker-cli", "29.5.2"))!;
        var buildx = await ClientPrograms.CondaAsync("docker-buildx", "0.34.1");
        var compose = await ClientPrograms.CondaAsync("docker-compose", "5.5.1");
        var old = await ClientPrograms.DebianAsync("docker.io", "docker");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("buildx_journey.py"), $"{docker}/docker", buildx, compose, old]);
        journey.Finish();
    }
}
