namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class OverrideFileTests : IDisposable
{
    private const string Released = """{"Services":[{"Name":"app_web"}]}""";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    public OverrideFileTests()
    {
        Write("compose.yml", "services: {web: {image: x, environment: {PASSWORD: admin}}}");
        Write("docker-compose.override.yml", "services: {web: {environment: {PASSWORD: private}}}");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("""{"Services":[{"Name":"app_web","Labels":{"orch.compose":"override"}}]}""")]
    public async Task A_stack_that_has_read_it_before_or_accepts_it_reads_it_and_says_so(string? deployed)
    {
        var (error, sent) = await DeployAsync(deployed, deployed is null ? ["--accept", "OverrideRead"] : []);
        Assert.Equal("Reading compose.yml and docker-compose.override.yml\n", error);
        Assert.Contains("PASSWORD=private", sent, StringComparison.Ordinal);
        Assert.Contains("override", sent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_that_was_deployed_without_it_gets_one_line_that_names_the_switch()
    {
        var (error, sent) = await DeployAsync(Released);
        Assert.Equal(
            "WARNING: docker-compose.override.yml is not read, because stack app was deployed without it. "
            + "To read it from now on, deploy once with -c compose.yml -c docker-compose.override.yml\n",
            error);
        Assert.Contains("PASSWORD=admin", sent, StringComparison.Ordinal);
        Assert.DoesNotContain("override", sent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deploy_that_names_its_files_decides_for_the_next()
    {
        var (_, with) = await DeployAsync(Released, "-c", "compose.yml", "-c", "docker-compose.override.yml");
        Assert.Contains(",override", with, StringComparison.Ordinal);
        var (error, without) = await DeployAsync(null, "-c", "compose.yml");
        Assert.Equal("", error);
        Assert.DoesNotContain("override", without, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_config_has_it_unless_the_stack_file_is_not_that_of_Compose()
    {
        Assert.Contains("private", (await Run.OrchAsync(["stack", "config"], folder)).Out, StringComparison.Ordinal);
        File.Move(Path.Combine(folder, "compose.yml"), Path.Combine(folder, "stack.yml"));
        Assert.DoesNotContain("private", (await Run.OrchAsync(["stack", "config"], folder)).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_files_of_COMPOSE_FILE_are_not_passed_over_in_silence()
    {
        Write(".env", "COMPOSE_FILE=compose.yml:tls.yml");
        Assert.Equal(
            "WARNING: only compose.yml is read, because there is no file tls.yml: specify each file of COMPOSE_FILE with -c\n",
            (await Run.OrchAsync(["stack", "config"], folder)).Error);
    }

    [Theory]
    [InlineData(null, "PASSWORD=listed", "Reading compose.yml and tls.yml")]
    [InlineData(Released, "PASSWORD=listed", "Reading compose.yml and tls.yml")]
    public async Task COMPOSE_FILE_replaces_it_in_every_stack(string? deployed, string variable, string line)
    {
        Write(".env", "COMPOSE_FILE=compose.yml,tls.yml\nCOMPOSE_PATH_SEPARATOR=,");
        Write("tls.yml", "services: {web: {environment: {PASSWORD: listed}}}");
        var (error, sent) = await DeployAsync(deployed);
        Assert.Contains(line, error, StringComparison.Ordinal);
        Assert.Contains(variable, sent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_may_have_only_comments()
    {
        Write("docker-compose.override.yml", "# services:\n");
        Assert.Contains("PASSWORD=admin", (await DeployAsync(null, "--accept", "OverrideRead")).Sent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Flags_replace_the_env_file_and_the_profiles()
    {
        Write("stack.yml", "services: {a: {image: x, profiles: [a], environment: ['V=$A,$B,${C-}']}, b: {image: x, profiles: [b]}}");
        Write(".env", "C=default");
        Write("1.env", "A=1\nB=1\nCOMPOSE_PROFILES=b");
        Write("2.env", "B=${A}2");
        var (_, sent) = await DeployAsync(null, "-c", "stack.yml", "--env-file", "1.env", "--env-file", "2.env", "--profile", "a");
        Assert.Contains("\"V=1,12,\"", sent, StringComparison.Ordinal);
        Assert.DoesNotContain("app_b", sent, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(folder, name), text);

    private async Task<(string Error, string Sent)> DeployAsync(string? deployed, params string[] files)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/stacks/app", "{}").On("GET /services", "[]");
        if (deployed is not null)
            engine.On("GET /orch/stacks/app", deployed);
        var ran = await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image", "never", .. files, "app"], folder);
        Assert.True(ran.Code == 0, ran.Error);
        return (ran.Error, engine.Calls.Single(call => call.Call.StartsWith("PUT", StringComparison.Ordinal)).Body);
    }
}
