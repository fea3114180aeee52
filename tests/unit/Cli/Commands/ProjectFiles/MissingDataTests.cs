namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

public sealed class MissingDataTests
{
    private const string External = "volumes: {db: {external: true}}";
    private const string AskNodes = "POST /orch/stacks/app/paths";

    [Theory]
    [InlineData("GET /nodes", "[]", 1, "the external volume db is not on any node: correct its name")]
    [InlineData("GET /volumes/db", """{"Name":"db"}""", 0, "^$")]
    [InlineData(AskNodes, """[{"NodeID":"a"},{"NodeID":"b","Volumes":[{"Name":"db"}]}]""", 0, "^$")]
    [InlineData(AskNodes, """[{"NodeID":"a"},{"NodeID":"b","DriverVolumes":["db"]}]""", 0, "^$")]
    [InlineData(AskNodes, "[]", 0, "^$")]
    [InlineData(AskNodes, """[{"NodeID":"b","Problem":"it is down"}]""", 1, "would start empty.*it is down")]
    public async Task An_external_volume_that_no_node_reports_is_refused(string call, string response, int code, string error)
    {
        var ran = await DeployAsync(External, call, response);
        Assert.Matches(error, ran.Error);
        Assert.Equal(code, ran.Code);
    }

    [Fact]
    public async Task A_missing_external_volume_is_refused_in_a_Swarm_file_too() =>
        Assert.Equal(1, (await DeployAsync(External + "\nx-orch: {dialect: swarm}", "GET /nodes", "[]")).Code);

    [Fact]
    public async Task Data_that_was_written_without_a_project_name_is_named()
    {
        var ran = await DeployAsync(
            "volumes: {db: {name: 'db-${COMPOSE_PROJECT_NAME}'}}", AskNodes,
            """[{"Hostname":"b","Volumes":[{"Name":"db-","HasContent":true}]}]""");
        Assert.StartsWith("WARNING: volume db- on b is not mounted", ran.Error, StringComparison.Ordinal);
    }

    private static async Task<CliResult> DeployAsync(string volumes, string call, string response)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/stacks/app", "{}").On("GET /services", "[]").On("GET /nodes", "[]")
            .On("GET /orch/stacks/app/mounts", """{"ResolvesMounts":true}""")
            .On(AskNodes, """[{"NodeID":"a"},{"NodeID":"b"}]""").On(call, response);
        return await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image", "never", "-c", "-", "app"],
            input: "services: {a: {image: x, volumes: ['db:/db']}}\n" + volumes);
    }
}
