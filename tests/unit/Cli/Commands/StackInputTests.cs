using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The files and stored variables that a deploy reads, and what it tells the cluster about them.</summary>
public sealed class StackInputTests : IDisposable
{
    private const string Stored = """{"Env":["PASSWORD=stored-password"],"Inputs":{}}""";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    /// <summary>The stack as the cluster has it.</summary>
    private string deployed = "{}";

    public StackInputTests()
    {
        foreach (var name in new[] { "compose.yml", "compose.override.yml", "compose.orch.yml", "more.yml" })
            Write(name, $"services: {{web: {{image: x, hostname: {name}}}}}");
    }

    [Theory]
    [InlineData("--accept OverrideRead", "compose.yml compose.override.yml compose.orch.yml")]
    [InlineData("-c compose.yml", "compose.yml compose.orch.yml")]
    [InlineData("-c ./compose.yml -c more.yml", "compose.yml compose.orch.yml more.yml")]
    [InlineData("-c compose.yml -c compose.override.yml -c more.yml", "compose.yml compose.override.yml compose.orch.yml more.yml")]
    [InlineData("-c compose.yml -c more.yml -c compose.orch.yml", "compose.yml more.yml compose.orch.yml")]
    [InlineData("-c more.yml", "more.yml")]
    public async Task The_file_of_orch_follows_the_Compose_file_of_the_folder_and_its_override(string flags, string files)
    {
        var spec = await DeployAsync(Stored, flags);
        Assert.Equal(files.Split(' '), spec.Inputs!.Files);
        Assert.Equal(files.Split(' ')[^1], spec.Services[0].TaskTemplate.ContainerSpec!.Hostname);
    }

    [Fact]
    public async Task The_config_has_it_and_says_so()
    {
        var ran = await Run.OrchAsync(["stack", "config", "-c", "compose.yml"], folder);
        Assert.Equal("Reading compose.yml and compose.orch.yml\n", ran.Error);
        Assert.Contains("hostname: compose.orch.yml", ran.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "PASSWORD=stored-password")]
    [InlineData("PASSWORD=laptop\nURL=db://${PASSWORD}@db", "PASSWORD=stored-password URL=db://stored-password@db")]
    public async Task Stored_variables_stand_in_for_dot_env_as_an_env_file(string? text, string expected)
    {
        Write("compose.yml", "services: {web: {image: x, env_file: ./.env}}");
        if (text is not null)
            Write(".env", text);
        var spec = await DeployAsync(Stored, "-c compose.yml");
        Assert.Equal(expected.Split(' '), spec.Services[0].TaskTemplate.ContainerSpec!.Env);
        Assert.Equal(expected.Split(' ').Length, spec.Inputs!.Fields.Count(field => field.Spans.Count > 0));
        Assert.Single(spec.Inputs.Fields, field => field.Key == "EnvFile");
    }

    [Theory]
    [InlineData(".env", "{}")]
    [InlineData("web.env", Stored)]
    public async Task A_missing_env_file_for_which_nothing_stands_in_is_an_error(string file, string stored)
    {
        Write("compose.yml", $"services: {{web: {{image: x, env_file: {file}}}}}");
        var error = (await RunAsync(stored, "")).Ran.Error;
        Assert.Contains("there is no file", error, StringComparison.Ordinal);
        Assert.Equal(file == ".env", error.Contains("orch stack env set --env-file", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_problem_of_the_file_names_the_variable_in_place_of_its_value()
    {
        Write("compose.yml", "services: {web: {image: x, stop_grace_period: '1${PASSWORD}'}}");
        var error = (await RunAsync(Stored, "")).Ran.Error;
        Assert.Contains("1${PASSWORD}", error, StringComparison.Ordinal);
        Assert.DoesNotContain("stored-password", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("image: x, hostname: '${HOST}', user: '${PASSWORD}'", "", true)]
    [InlineData("image: x, env_file: .env", "", true)]
    [InlineData("image: x, hostname: '${HOST}'", "-c staging/compose.yml", true)]
    [InlineData("image: x, env_file: .env", "-c staging/compose.yml", true)]
    [InlineData("image: x, user: '${PASSWORD}'", "", false)]
    [InlineData("image: x, env_file: .env, environment: {HOST: fixed}", "", false)]
    [InlineData("image: x, hostname: '${HOST}'", "--env-file .env", false)]
    public async Task A_value_from_dot_env_beside_stored_ones_is_named(string keys, string flags, bool isNamed)
    {
        WriteProject(keys);
        var error = (await RunAsync(Stored, flags)).Ran.Error;
        Assert.True(isNamed == error.Contains("but reads HOST from this machine's .env", StringComparison.Ordinal), error);
        Assert.DoesNotContain(".env", (await RunAsync("{}", flags)).Ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stored_variables_stand_in_for_dot_env_of_the_project_that_a_staging_folder_includes()
    {
        WriteProject("image: x, env_file: .env");
        var spec = await DeployAsync(Stored, "-c staging/compose.yml");
        Assert.Equal(["HOST=laptop", "PASSWORD=stored-password"], spec.Services[0].TaskTemplate.ContainerSpec!.Env);
    }

    [Fact]
    public async Task Stored_variables_do_not_reach_the_dot_env_of_a_folder_inside_the_project()
    {
        WriteProject("image: x, env_file: staging/.env");
        Write("staging/.env", "OWN=1");
        Assert.Equal(["OWN=1"], (await DeployAsync(Stored)).Services[0].TaskTemplate.ContainerSpec!.Env);
    }

    [Theory]
    [InlineData("-c compose.yml", "", "-c - <compose.yml")]
    [InlineData("", "COMPOSE_FILE=more.yml", "name them with -c")]
    [InlineData("", "HOST=laptop", "also passes the stored PASSWORD")]
    public async Task Only_a_new_stack_is_told_how_to_read_no_more_than_it_has_named(string flags, string dotEnv, string advice)
    {
        Write("compose.yml", "services: {web: {image: x, env_file: .env}}");
        Write(".env", dotEnv);
        Assert.Contains(advice, (await RunAsync(Stored, flags)).Ran.Error, StringComparison.Ordinal);
        deployed = """{"Services":[{"Name":"app_web","Labels":{"orch.dialect":"compose"}}]}""";
        Assert.DoesNotContain(advice, (await RunAsync(Stored, flags)).Ran.Error, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(folder, name), text);

    private void WriteProject(string keys)
    {
        File.Delete(Path.Combine(folder, "compose.override.yml"));
        File.Delete(Path.Combine(folder, "compose.orch.yml"));
        Directory.CreateDirectory(Path.Combine(folder, "staging"));
        Write("compose.yml", $"services: {{web: {{{keys}}}}}");
        Write("staging/compose.yml", "include: [../compose.yml]");
        Write(".env", "HOST=laptop\nPASSWORD=laptop");
    }

    private async Task<StackSpec> DeployAsync(string stored, string flags = "")
    {
        var (ran, sent) = await RunAsync(stored, flags);
        Assert.True(ran.Code == 0, ran.Error);
        return ModelJson.Read<StackSpec>(Encoding.UTF8.GetBytes(sent!));
    }

    private async Task<(CliResult Ran, string? Sent)> RunAsync(string stored, string flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/stacks/app", "{}").On("GET /services", "[]").On("GET /orch/stacks/app/env", stored)
            .On("GET /orch/stacks/app", deployed);
        string[] given = flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ran = await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image", "never", .. given, "app"], folder);
        return (ran, engine.Calls.Find(call => call.Call.StartsWith("PUT", StringComparison.Ordinal)).Body);
    }
}
