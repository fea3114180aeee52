using Orchestrator.Cli.Client;
using Orchestrator.Tests.Unit.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class CurrentContextTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    private ClientConfig Config => new(folder.FullName);

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData("ssh://root@prod", "desktop-linux")]
    [InlineData("unix:///run/prod.sock", "prod")]
    public async Task Docker_follows_only_a_context_that_it_can_use(string host, string dockers)
    {
        Config.SetDockerContext("desktop-linux");
        await RunAsync($"context create prod --docker host={host}");
        await RunAsync("context use prod");
        Assert.Equal(dockers, Config.DockerContext);
        Config.SetDockerContext("desktop-linux");
        Assert.Equal("prod\n", await RunAsync("context show"));
    }

    [Theory]
    [InlineData("made-by-an-earlier-release", "made-by-an-earlier-release")]
    [InlineData("desktop-linux", "default")]
    public async Task Without_a_choice_of_its_own_orch_follows_docker_but_not_its_desktop(string dockers, string expected)
    {
        Config.SetDockerContext(dockers);
        Assert.Equal($"{expected}\n", await RunAsync("context show"));
    }

    private async Task<string> RunAsync(string command) =>
        (await Run.OrchAsync(command.Split(' '), folder.FullName, "", ("DOCKER_CONFIG", folder.FullName))).Out;
}
