namespace Orchestrator.Tests.Integration.Lab;

public sealed class SlowestFirstOrdererTests
{
    [Fact]
    public void Acceptance_tests_start_by_the_seconds_of_their_whole_class()
    {
        Assert.True(Rank("Manual.OperationPageTests") < Rank("Volumes.MoveTests"));
        Assert.True(Rank("Volumes.MoveTests") < Rank("Volumes.DatabaseMoveTests"));
        Assert.True(Rank("Volumes.DatabaseMoveTests") < Rank("Routes.CanaryTests"));
    }

    [Fact]
    public void Short_and_unlisted_tests_are_left_to_the_seed() => Assert.Equal(Rank("Routes.CanaryTests"), Rank("New.NewTests"));

    private static int Rank(string type) => SlowestFirstOrderer.Rank($"Test collection for Orchestrator.Tests.Acceptance.{type}");
}
