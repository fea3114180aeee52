using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Shared.Verdicts;

public sealed class VerdictPaceTests
{
    [Theory]
    [InlineData(0, 20)]
    [InlineData(20, 20)]
    [InlineData(300, 300)]
    [InlineData(100_000, 1000)]
    public void The_interval_grows_with_the_services_on_their_way_up_to_a_second(int progressing, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), VerdictPace.Interval(TimeSpan.FromMilliseconds(20), progressing));
}
