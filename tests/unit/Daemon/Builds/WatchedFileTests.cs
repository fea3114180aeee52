using Orchestrator.Daemon.Builds;

namespace Orchestrator.Tests.Unit.Daemon.Builds;

public sealed class WatchedFileTests
{
    [Theory]
    [InlineData("compose.yml", "compose.yml compose.override.yml", "")]
    [InlineData("./compose.yml", "compose.yml compose.override.yml", "--compose-file ./compose.yml")]
    [InlineData("stack.yml", "stack.yml compose.override.yml", "--compose-file stack.yml")]
    [InlineData("docker-compose.yml", "compose.yml docker-compose.yml compose.override.yml", "--compose-file docker-compose.yml")]
    public void A_watch_of_the_default_file_of_Compose_leaves_the_files_to_the_deploy(string file, string folder, string expected) =>
        Assert.Equal(expected, ListArguments("shop", file, folder));

    [Theory]
    [InlineData("", "")]
    [InlineData("compose.yml", "--compose-file compose.yml")]
    public void A_stack_watch_reads_the_files_that_a_deploy_with_its_flag_reads(string file, string expected) =>
        Assert.Equal(expected, ListArguments(tag: "", file, "compose.yml compose.override.yml"));

    private static string ListArguments(string tag, string file, string folder) => string.Join(' ', WatchedBuild.FileArguments(
        new() { Name = "shop", Source = "", Tag = tag, Stack = file }, folder.Split(' ').ToHashSet().Contains));
}
