using Microsoft.AspNetCore.Http;
using Orchestrator.Tests.Unit.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Previews;

public sealed class ExpiringStackTests
{
    private const string Preview = """ "Name":"hello","ExpireAfter":"02:00:00" """;

    [Fact]
    public async Task A_terminal_shows_when_a_preview_expires_and_a_script_keeps_its_columns()
    {
        await using var engine = await FakeEngine.StartAsync();
        var end = TimeProvider.System.GetUtcNow().AddHours(3).AddMinutes(10);
        engine.On("GET /services", $"[{ListedService.Json}]").On("GET /orch/problems", "{}")
            .On("GET /orch/stacks", $$"""[{{{Preview}},"ExpiresAt":"{{end:O}}"},{"Name":"pr","ExpireAfter":"02:00:00","Removal":{} }]""");

        Assert.Matches("(?s)EXPIRES.*hello .* in 3 hours.*pr +0 .* removing", (await engine.RunOnTerminalAsync(120, "stack", "ls")).Out);
        Assert.Equal("NAME      SERVICES\nhello     1\n", (await engine.RunAsync("stack", "ls")).Out);
    }

    [Theory]
    [InlineData(null, 0, "Removed preview hello with its data")]
    [InlineData("""{"Error":"node a is down","AwaitsNodes":true}""", 0, "WARNING: node a is down")]
    [InlineData("""{"Error":"network n is in use"}""", 1, "not completely removed: network n is in use")]
    public async Task The_removal_of_a_preview_ends_with_the_leader_s_result(string? removal, int code, string text)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks", $$"""[{{{Preview}}}]""").On("DELETE /orch/stacks/hello", (http, _) =>
        {
            Assert.Equal("1", http.Request.Query["preview"]);
            engine.On("GET /orch/stacks", removal is null ? "[]" : $$"""[{{{Preview}},"Removal":{{removal}} }]""");
            return http.Response.WriteAsync("{}");
        });

        Assert.Contains("nothing was changed", (await engine.RunAsync("stack", "rm", "-v", "hello")).Error, StringComparison.Ordinal);
        var ran = await engine.RunAsync("stack", "rm", "--volumes", "--force", "hello");
        Assert.Equal(code, ran.Code);
        Assert.Contains(text, ran.Out + ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"pr-*\"", 0, "Nothing found in stack: pr-17")]
    [InlineData("\"pr-*\",\"pr-17\"", 1, "--volumes needs an admin")]
    public async Task A_deployer_of_previews_succeeds_in_removing_one_that_has_expired(string stacks, int code, string text)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks", "[]").On("GET /orch/whoami", $$"""{"Name":"ci","Role":"deployer","Stacks":[{{stacks}}]}""");

        var ran = await engine.RunAsync("stack", "rm", "--volumes", "--force", "pr-17");
        Assert.Contains(text, ran.Error, StringComparison.Ordinal);
        Assert.Equal(code, ran.Code);
    }

    [Fact]
    public async Task A_removal_with_data_suggests_no_other_stack()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{ListedService.Json}]").On("GET /orch/stacks", $$"""[{{{Preview}}}]""")
            .On("GET /orch/whoami", """{"Name":"ci","Role":"deployer","Stacks":["hel*"]}""");

        Assert.Contains("Did you mean hello?", (await engine.RunAsync("stack", "rm", "helo")).Error, StringComparison.Ordinal);
        Assert.Equal("Nothing found in stack: helo\n", (await engine.RunAsync("stack", "rm", "--volumes", "--force", "helo")).Error);
    }
}
