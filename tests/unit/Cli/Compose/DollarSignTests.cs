using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Tests.Unit.Cli.Compose;

public sealed class DollarSignTests
{
    [Theory]
    [InlineData("admin:${HASH:-$apr1$abcd$efgh}", "admin:$apr1$abcd$efgh")]
    [InlineData("${HASH:-$TAG/${NONE}}", "7/")]
    [InlineData("a$NONE", "a")]
    public void An_unset_name_without_braces_stays_only_in_a_default_value(string text, string expected) =>
        Assert.Equal(expected, new Interpolation(Variable, new ProblemList(), new StackBudget()).Text(text, default));

    [Theory]
    [InlineData("A=pa$word", "pa$word")]
    [InlineData("A=\"v$TAG${NONE}\"", "v7")]
    public void An_unset_name_without_braces_stays_in_an_env_file(string line, string expected) =>
        Assert.Equal(expected, EnvFile.Parse(new("a.env", line, EnvSyntax.Compose), Variable, new(), new()).Single().Value);

    private static string? Variable(string name) => name == "TAG" ? "7" : null;
}
