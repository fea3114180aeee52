using Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

namespace Orchestrator.Tests.Unit.Cli.Previews;

public sealed class MountedEnvFileTests : MountScene
{
    [Theory]
    [InlineData(false, "--expire", "7d")]
    [InlineData(true, "--expire", "7d", "--env-file", "site/api/.env")]
    [InlineData(true)]
    public async Task A_previews_folder_has_an_untracked_dot_env_only_if_a_flag_names_it(bool isSent, params string[] flags)
    {
        Flags = flags;
        Write("site/api/.env", "LOGIN=production");
        Write("site/api/.env.example", "LOGIN=");
        var output = await DeployAsync("services: {web: {image: web, volumes: ['./site:/site:ro']}}");
        var files = await FilesOfAsync(MountsOf("web")[0]);
        Assert.Contains("api/.env.example=LOGIN=", files);
        Assert.Equal(isSent, files.Contains("api/.env=LOGIN=production"));
        Assert.Equal(!isSent, output.Contains("--env-file site/api/.env", StringComparison.Ordinal));
    }
}
