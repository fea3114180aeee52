namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>docker-py of the Debian package python3-docker.</summary>
public sealed class DockerPyTests
{
    [Fact]
    public async Task A_journey_with_docker_py_has_no_wrong_step()
    {
        Assert.SkipUnless(File.Exists("/usr/lib/python3/dist-packages/docker/__init__.py"), "needs the package python3-docker");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("docker_py_journey.py")]);
        journey.Finish();
    }
}
