namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>Both docker-compose programs: the one in Python that Debian has, and the present one.</summary>
public sealed class ComposeTests
{
    [Fact]
    public async Task A_journey_with_the_python_program_has_no_wrong_step()
    {
        Assert.SkipUnless(File.Exists("/usr/lib/python3/dist-packages/compose/__init__.py"), "needs the package docker-compose");
        await TakeAsync("/usr/bin/docker-compose", "1");
    }

    [Fact]
    public async Task A_journey_with_the_present_program_has_no_wrong_step() =>
        await TakeAsync(await ClientPrograms.CondaAsync("docker-compose", "5.5.1"), "5");

    private static async Task TakeAsync(string program, string major)
    {
        Assert.SkipUnless(ClientPrograms.Has("docker"), "needs the docker client on PATH");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("compose_journey.py"), program, major]);
        journey.Finish();
    }
}
