using Microsoft.AspNetCore.Http;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class QuestionPromptTests
{
    private const string Question = """{"message":"x","Problems":[{"Where":"","Message":"no backups","Member":"Loss","Item":"key"}]}""";
    private const string Rollback = "POST /orch/stacks/shop/rollback";

    [Theory]
    [InlineData("y\n", "", "", 0, "?ask=1", "?ask=1&accept=key")]
    [InlineData("n\n", "", "", 1, "?ask=1")]
    [InlineData("n\n", "true", "", 0, "")]
    [InlineData("", "", "", 0, "")]
    [InlineData("n\n", "", "--force", 0, "?force=1")]
    public async Task Only_a_person_at_a_terminal_is_asked(string typed, string ci, string flag, int code, params string[] queries)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On(Rollback, (http, _) =>
        {
            var isRefused = http.Request.Query.ContainsKey("ask") && !http.Request.Query.ContainsKey("accept");
            http.Response.StatusCode = isRefused ? 409 : 200;
            return http.Response.WriteAsync(isRefused ? Question : "{}");
        });
        string[] args = ["-H", "unix://" + engine.Socket, .. $"stack rollback -d {flag} shop".Split(' ', StringSplitOptions.RemoveEmptyEntries)];

        var ran = await Run.WithPersonAsync(typed, args, ("CI", ci));

        Assert.Equal(code, ran.Code);
        Assert.Equal(queries.Select(query => Rollback + query), engine.Calls.Select(call => call.Call).Where(call => call[0] == 'P'));
        Assert.Equal(queries[0] == "?ask=1", ran.Out.Contains("WARNING: no backups", StringComparison.Ordinal));
    }
}
