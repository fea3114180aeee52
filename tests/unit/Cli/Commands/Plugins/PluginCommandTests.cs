namespace Orchestrator.Tests.Unit.Cli.Commands.Plugins;

public sealed class PluginCommandTests
{
    private const string Nas = """
        {"Id":"abcdefabcdefabcdef","Name":"nas:latest","Enabled":true,"PluginReference":"registry.lab/nas:latest","Config":{"Description":"Files on\na server that is far away, in another building"}}
        """;

    [Fact]
    public async Task A_plugin_is_installed_with_the_permissions_that_the_user_grants()
    {
        await using var engine = await EngineAsync();
        var ran = await RunAsync(engine, "y\n", "plugin", "install", "registry.lab/nas", "DEBUG=1");
        Assert.Equal(
            (0, """
            Plugin "registry.lab/nas" is requesting the following privileges:
             - network: [host]
             - device: [/dev/fuse /dev/kvm]
            Do you grant the above permissions? [y/N] 1234: Pull complete
            Installed plugin registry.lab/nas

            """, ""),
            (ran.Code, ran.Out, ran.Error));
        Assert.Equal(
            [
                "GET /plugins/privileges?remote=registry.lab/nas", "POST /plugins/pull?remote=registry.lab/nas",
                "POST /plugins/registry.lab/nas:latest/set", "POST /plugins/registry.lab/nas:latest/enable?timeout=0",
            ],
            engine.Calls.Select(c => c.Call));
        Assert.Equal("""[{"Name":"network","Description":"","Value":["host"]},{"Name":"device","Description":"","Value":["/dev/fuse","/dev/kvm"]}]""", engine.Calls[1].Body);
        Assert.Equal("""["DEBUG=1"]""", engine.Calls[2].Body);
    }

    [Fact]
    public async Task Without_the_users_consent_nothing_is_installed()
    {
        await using var engine = await EngineAsync();
        var ran = await RunAsync(engine, "n\n", "plugin", "install", "registry.lab/nas");
        Assert.Equal((1, "permission denied while installing plugin registry.lab/nas\n"), (ran.Code, ran.Error));
        Assert.Single(engine.Calls);
    }

    [Fact]
    public async Task A_plugin_that_does_not_start_is_removed_again()
    {
        await using var engine = await EngineAsync();
        engine.On("POST /plugins/far:latest/enable", """{"message":"it does not listen"}""", 500).On("DELETE /plugins/far:latest", "{}");
        var ran = await engine.RunAsync("plugin", "install", "--grant-all-permissions", "--alias", "far", "registry.lab/nas");
        Assert.Contains("it does not listen", ran.Error, StringComparison.Ordinal);
        Assert.Equal(1, ran.Code);
        Assert.Equal("DELETE /plugins/far:latest?force=1", engine.Calls[^1].Call);
    }

    [Fact]
    public async Task An_upgrade_to_another_plugin_is_asked_about()
    {
        await using var engine = await EngineAsync();
        engine.On("GET /plugins/nas/json", Nas.Replace("true", "false", StringComparison.Ordinal))
            .On("POST /plugins/nas:latest/upgrade", """{"status":"Pull complete","id":"1234"}""");
        var refused = await RunAsync(engine, "no\n", "plugin", "upgrade", "nas", "registry.lab/other");
        Assert.Equal((1, "plugin upgrade has been cancelled\n"), (refused.Code, refused.Error));
        var ran = await engine.RunAsync("plugin", "upgrade", "--grant-all-permissions", "nas");
        Assert.Equal(0, ran.Code);
        Assert.EndsWith("Upgraded plugin nas:latest to registry.lab/nas:latest\n", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plugins_are_listed_and_inspected_as_docker_does()
    {
        await using var engine = await EngineAsync();
        engine.On("GET /plugins", $"[{Nas}]").On("GET /plugins/nas/json", Nas);
        Assert.Equal(
            """
            ID             NAME         DESCRIPTION                                     ENABLED
            abcdefabcdef   nas:latest   Files ona server that is far away, in anothe…   true

            """,
            (await engine.RunAsync("plugin", "ls")).Out);
        Assert.Equal("abcdefabcdefabcdef\n", (await engine.RunAsync("plugin", "ls", "-q", "--no-trunc")).Out);
        Assert.Equal(
            "true registry.lab/nas:latest\n", (await engine.RunAsync("plugin", "ls", "--format", "{{.Enabled}} {{.PluginReference}}")).Out);
        Assert.Equal("nas:latest\n", (await engine.RunAsync("plugin", "inspect", "-f", "{{.Name}}", "nas")).Out);
    }

    private static async Task<FakeEngine> EngineAsync() => (await FakeEngine.StartAsync())
        .On("GET /plugins/privileges", """[{"Name":"network","Value":["host"]},{"Name":"device","Value":["/dev/fuse","/dev/kvm"]}]""")
        .On("POST /plugins/pull", """{"status":"Pull complete","id":"1234"}""")
        .On("POST /plugins/registry.lab/nas:latest/set", "", 204)
        .On("POST /plugins/registry.lab/nas:latest/enable", "{}");

    private static Task<CliResult> RunAsync(FakeEngine engine, string input, params string[] args) =>
        Run.OrchAsync(["-H", "unix://" + engine.Socket, .. args], input: input);
}
