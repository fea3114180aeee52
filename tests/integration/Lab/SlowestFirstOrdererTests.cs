namespace Orchestrator.Tests.Integration.Lab;

public sealed class SlowestFirstOrdererTests
{
    [Fact]
    public void Slow_acceptance_tests_start_first()
    {
        Assert.True(Rank("Manual.OperationPageTests") < Rank("Chaos.ChaosTests"));
        Assert.True(Rank("Chaos.ChaosTests") < Rank("Routes.CanaryTests"));
    }

    [Fact]
    public void Short_and_unlisted_tests_are_left_to_the_seed() => Assert.Equal(Rank("Routes.CanaryTests"), Rank("New.NewTests"));

    private static int Rank(string type) => SlowestFirstOrderer.Rank($"Test collection for Orchestrator.Tests.Acceptance.{type}");
}
