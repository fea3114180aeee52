namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

public sealed class MissingDataTests
{
    private const string External = "volumes: {db: {external: true}}";

    [Theory]
    [InlineData("/nodes", "[]", 1, "the external volume db is not on any node: correct its name")]
    [InlineData("/volumes/db", """{"Name":"db"}""", 0, "^$")]
    [InlineData("/orch/storage", """[{"NodeID":"b","Usage":{"Volumes":[{"Name":"db"}]}}]""", 0, "^$")]
    [InlineData("/orch/storage", """[{"NodeID":"b","Problem":"it is down"}]""", 1, "would start empty.*it is down")]
    [InlineData("/orch/storage", "[]", 0, "only an admin can check")]
    [InlineData("/nodes", """[{"ID":"b","Spec":{},"Description":{"Engine":{"Plugins":[{"Type":"Volume","Name":"s"}]}}}]""", 0, "plugin on")]
    public async Task An_external_volume_that_no_node_reports_is_refused(string path, string response, int code, string error)
    {
        var ran = await DeployAsync(External, $"GET {path}", response);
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
            "volumes: {db: {name: 'db-${COMPOSE_PROJECT_NAME}'}}", "POST /orch/stacks/app/paths",
            """[{"Hostname":"b","Volumes":[{"Name":"db-","HasContent":true}]}]""");
        Assert.StartsWith("WARNING: volume db- on b is not mounted", ran.Error, StringComparison.Ordinal);
    }

    private static async Task<CliResult> DeployAsync(string volumes, string call, string response)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/stacks/app", "{}").On("GET /services", "[]").On("GET /nodes", "[]")
            .On("GET /orch/stacks/app/mounts", """{"ResolvesMounts":true}""")
            .On("GET /orch/storage", """[{"NodeID":"a","Usage":{}},{"NodeID":"b","Usage":{}}]""").On(call, response);
        return await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image", "never", "-c", "-", "app"],
            input: "services: {a: {image: x, volumes: ['db:/db']}}\n" + volumes);
    }
}
