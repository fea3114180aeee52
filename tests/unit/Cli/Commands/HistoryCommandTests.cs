using Orchestrator.Cli.Commands.Stacks;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The commands for versions: history, rollback, and new data for a secret or config.</summary>
public sealed class HistoryCommandTests
{
    private const string Updated = """{"Changes":[{"Kind":"config","Name":"page","Id":"c2","Action":"updated"},{"Kind":"service","Name":"web","Id":"w","Action":"updated"}]}""";

    [Theory]
    [InlineData("service", "Image a:1@111111111111 -> a:2, Env.A added")]
    [InlineData("stack", "web: Image a:1@111111111111 -> a:2, Env.A added")]
    public async Task A_history_is_listed_newest_first_with_short_digests(string noun, string changes)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On($"GET /orch/{noun}s/web/history", $$"""
            [{"Number":1,"By":"ann\u001b","Cause":"create"},
             {"Number":2,"Cause":"automatic_rollback","RestoredNumber":1,"Changes":[{"Kind":"service","Name":"web","Action":"updated","Settings":[
               {"Name":"Image","Action":"updated","Before":"a:1@sha256:{{new string('1', 64)}}","After":"a:2"},{"Name":"Env.A","Action":"created"}]}]}]
            """);

        var table = (await engine.RunAsync(noun, "history", "web")).Out;

        Assert.Matches($"^VERSION +CREATED +BY +ACTION +CHANGES\n2 .* automatic rollback to 1 +{changes}\n1 .* ann.* create", table);
        Assert.DoesNotContain('\u001b', table);
        Assert.Equal("2\n1\n", (await engine.RunAsync(noun, "history", "-q", "web")).Out);
    }

    [Fact]
    public async Task A_history_with_a_commit_has_a_column_for_it()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/shop/history",
            $$"""[{"Number":1,"Commit":{"Id":"{{new string('a', 40)}}","IsDirty":true},"Cause":"create"}]""");

        Assert.Matches("ACTION +COMMIT +CHANGES\n1 .* create +aaaaaaaa-dirty", (await engine.RunAsync("stack", "history", "shop")).Out);
    }

    [Fact]
    public async Task Kind_and_verdict_are_columns_on_a_terminal_and_fields_for_scripts()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/shop/history", """[{"Number":1,"Cause":"create","Kind":"release","Verdict":"failed"}]""");

        Assert.Matches("create +release +failed", (await engine.RunOnTerminalAsync(140, "stack", "history", "shop")).Out);
        Assert.Matches("ACTION +CHANGES\n", (await engine.RunAsync("stack", "history", "shop")).Out);
        Assert.Equal("release failed\n", (await engine.RunAsync("stack", "history", "--format", "{{.Kind}} {{.Verdict}}", "shop")).Out);
    }

    [Theory]
    [InlineData("# branch.oid HASH\n# branch.head main\n", "aaaa")]
    [InlineData("# branch.oid HASH\n# branch.head main\n? new.py\n", "aaaa-dirty")]
    [InlineData("# branch.oid (initial)\n# branch.head main\n? new.py\n", null)]
    public void The_commit_is_read_from_the_status_of_the_checkout(string status, string? commit) =>
        Assert.Equal(commit, StackCommit.Parse(status.Replace("HASH", new('a', 40), StringComparison.Ordinal))?.Format(4));

    [Fact]
    public async Task A_rollback_names_its_version_and_refuses_one_that_is_no_number()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services/web", """{"ID":"w","Spec":{"Name":"web"}}""").On("GET /services", "[]").On("GET /tasks", "[]")
            .On("POST /orch/services/w/rollback", "{}").On("POST /orch/stacks/shop/rollback", Updated);

        await engine.RunAsync("service", "rollback", "-d", "--to", "3", "web");
        await engine.RunAsync("stack", "rollback", "-d", "--to", "4", "shop");
        await engine.RunAsync("stack", "rollback", "-d", "shop");
        var refused = await engine.RunAsync("stack", "rollback", "-d", "--to", "last", "shop");

        Assert.Equal(
            ["POST /orch/services/w/rollback?to=3", "POST /orch/stacks/shop/rollback?to=4", "POST /orch/stacks/shop/rollback"],
            engine.Calls.Select(c => c.Call).Where(call => call.StartsWith("POST", StringComparison.Ordinal)));
        Assert.Contains("--to", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_sends_the_file_and_names_the_services_that_it_updates()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("PUT /orch/configs/page/data", Updated);
        var file = engine.Socket + ".txt";
        await File.WriteAllTextAsync(file, "new", TestContext.Current.CancellationToken);

        var result = await engine.RunAsync("config", "update", "-d", "page", file);
        File.Delete(file);

        Assert.Equal("Updating config page (id: c2)\nUpdating service web (id: w)\n", result.Out);
        Assert.Equal("""{"Data":"bmV3"}""", Assert.Single(engine.Calls).Body);
    }
}
