namespace Orchestrator.Tests.Acceptance.Chaos;

[Trait("Unprivileged", "true")]
public sealed class ChaosSettingsTests
{
    [Fact]
    public void A_seed_fixes_the_steps_and_each_round_has_every_operation()
    {
        static List<(Operation Operation, string Target)> SecondRound(ulong seed) =>
            [.. new ChaosSettings(seed, Minutes: 1, Script: null).ChooseSteps().Skip(Operations.All.Length).Take(Operations.All.Length)];

        Assert.Equal(SecondRound(7), SecondRound(7));
        Assert.NotEqual(SecondRound(7), SecondRound(8));
        Assert.Empty(Operations.All.Except(SecondRound(7).Select(step => step.Operation)));
    }

    [Theory]
    [InlineData("move:host2,mvoe", "'mvoe'")]
    [InlineData("move:host9", "'move:host9'")]
    public void A_wrong_step_is_refused_before_the_first_one_runs(string script, string named) => Assert.Contains(
        named, Assert.Throws<ArgumentException>(new ChaosSettings(1, Minutes: null, script).ChooseSteps).Message, StringComparison.Ordinal);
}
