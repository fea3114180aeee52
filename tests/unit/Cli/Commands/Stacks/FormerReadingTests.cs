using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

/// <summary>The stack <c>app</c> runs as release 0.13.0 has read its files, with the volume <c>db-</c> and a password.</summary>
public sealed class FormerReadingTests : IDisposable
{
    private const string Web = "services: {web: {image: x, restart: always, env_file: .env, volumes: ['v:/v']}}\n";

    private readonly TemporaryDirectory folder = new();
    private string labels = """{"orch.compose":"keys,slow-start"}""", password = "old", stored = "", files = "";

    public FormerReadingTests()
    {
        Write("compose.yml", Web + "volumes: {v: {name: db-}}");
        Write(".env", "PASSWORD=old");
    }

    [Fact]
    public async Task Files_that_mean_the_same_by_the_new_rules_are_deployed() => await AssertRunsAsync("db-", "old");

    [Theory]
    [InlineData("""{"orch.compose":"keys,slow-start"}""")]
    [InlineData("""{"orch.dialect":"compose","orch.release":"0.13"}""")]
    public async Task The_project_name_renames_no_volume_and_its_empty_value_keeps_it(string ofRelease)
    {
        labels = ofRelease;
        Write("compose.yml", Web + "volumes: {v: {name: 'db-${COMPOSE_PROJECT_NAME}'}}");
        await AssertRefusedAsync("db- at /v", "orch stack env set app COMPOSE_PROJECT_NAME=");
        stored = "\"COMPOSE_PROJECT_NAME=\"";
        await AssertRunsAsync("db-", "old");
    }

    [Fact]
    public async Task A_stack_from_Docker_has_no_project_name()
    {
        labels = "{}";
        Write("compose.yml", Web + "volumes: {v: {name: 'db-${COMPOSE_PROJECT_NAME}'}}");
        await AssertRunsAsync("db-", "old");
    }

    [Fact]
    public async Task The_answer_accepts_the_change()
    {
        Write("compose.yml", Web + "volumes: {v: {name: 'db-${COMPOSE_PROJECT_NAME}'}}");
        await AssertRunsAsync("db-app", "old", "--accept", "MeaningChanged");
    }

    [Theory]
    [InlineData("""{"orch.compose":"keys,one-shot,slow-start"}""")]
    [InlineData("{}")]
    public async Task A_key_that_now_takes_effect_replaces_no_task_without_consent(string ofRelease)
    {
        labels = ofRelease;
        await AssertRunsAsync("db-", "old");
        Write("compose.yml", Web.Replace("image: x", "image: x, container_name: seed", StringComparison.Ordinal) + "volumes: {v: {name: db-}}");
        await AssertRefusedAsync("app_web", "--accept MeaningChanged");
    }

    [Theory]
    [InlineData("compose.orch.yml", "")]
    [InlineData("more.yml", "COMPOSE_FILE=compose.yml,more.yml\nCOMPOSE_PATH_SEPARATOR=,")]
    public async Task A_file_that_was_not_read_renames_no_volume_until_the_command_names_it(string name, string setting)
    {
        Write(".env", $"PASSWORD=old\n{setting}");
        Write(name, "volumes: {v: {name: other}}");
        await AssertRefusedAsync("db- at /v", $"-c compose.yml -c {name}");
        await AssertRunsAsync("db-", "old", "-c", "-");
        await AssertRunsAsync("other", "old", "-c", "compose.yml", "-c", name);
        files = $"\"compose.yml\",\"{name}\"";
        await AssertRunsAsync("other", "old");
    }

    [Fact]
    public async Task An_escaped_quote_changes_no_password()
    {
        password = @"it\\";
        Write(".env", @"PASSWORD='it\'s'");
        await AssertRefusedAsync("PASSWORD", "NAME=\"value\"");
        Write(".env", "PASSWORD=\"it\\\\\"");
        await AssertRunsAsync("db-", @"it\");
    }

    [Fact]
    public async Task A_stored_variable_replaces_no_password_of_the_env_file()
    {
        stored = "\"PASSWORD=stored\"";
        await AssertRefusedAsync("PASSWORD", "env_file");
        Write("own.env", "PASSWORD=old");
        Write("compose.yml", Web.Replace(".env", "own.env", StringComparison.Ordinal) + "volumes: {v: {name: db-}}");
        await AssertRunsAsync("db-", "old");
    }

    [Fact]
    public async Task A_further_stored_variable_reaches_a_server_but_runs_no_seed_again()
    {
        stored = "\"OTHER=1\"";
        await AssertRunsAsync("db-", "old");
        labels = """{"orch.compose":"keys,one-shot,slow-start"}""";
        await AssertRefusedAsync("app_web", "env_file");
    }

    [Fact]
    public async Task A_stack_with_a_dialect_gets_a_newly_stored_password()
    {
        (labels, stored) = ("""{"orch.dialect":"compose"}""", "\"PASSWORD=stored\"");
        await AssertRunsAsync("db-", "stored");
    }

    public void Dispose() => folder.Dispose();

    private void Write(string name, string text) => File.WriteAllText(folder[name], text);

    private async Task AssertRefusedAsync(string subject, string advice)
    {
        var (ran, sent) = await DeployAsync();
        Assert.Equal((1, null), (ran.Code, sent));
        Assert.Contains(subject, ran.Error, StringComparison.Ordinal);
        Assert.Contains(advice, ran.Error, StringComparison.Ordinal);
    }

    private async Task AssertRunsAsync(string volume, string value, params string[] flags)
    {
        var (ran, sent) = await DeployAsync(flags);
        Assert.True(ran.Code == 0, ran.Error);
        var container = ModelJson.Read<StackSpec>(Encoding.UTF8.GetBytes(sent!)).Services[0].TaskTemplate.ContainerSpec!;
        Assert.Equal(volume, container.Mounts[0].Source);
        Assert.Contains($"PASSWORD={value}", container.Env);
    }

    private async Task<(CliResult Ran, string? Sent)> DeployAsync(params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/stacks/app", "{}").On("GET /services", "[]")
            .On("GET /orch/stacks/app/env", $$"""{"Inputs":{"Files":[{{files}}]},"Env":[{{stored}}]}""")
            .On("GET /orch/stacks/app", $$"""
                {"Services":[{"Name":"app_web","Labels":{{labels}},"TaskTemplate":{"ContainerSpec":{"Image":"x","Env":["PASSWORD={{password}}"],
                  "Mounts":[{"Type":"volume","Source":"db-","Target":"/v"}] }, "Networks":[{"Aliases":["web"]}] } }]}
                """);
        var ran = await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image", "never", .. flags, "app"], folder.Path,
            await File.ReadAllTextAsync(folder["compose.yml"]));
        return (ran, engine.Calls.Find(call => call.Call.StartsWith("PUT", StringComparison.Ordinal)).Body);
    }
}
