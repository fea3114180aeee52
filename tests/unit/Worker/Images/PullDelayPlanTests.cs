using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class PullDelayPlanTests
{
    [Theory]
    [InlineData(nameof(ImageFault.NotFound), 1, 10)]
    [InlineData(nameof(ImageFault.NotFound), 20, 300)]
    [InlineData(nameof(ImageFault.Denied), 3, 40)]
    [InlineData(nameof(ImageFault.Unreachable), 1, 5)]
    [InlineData(nameof(ImageFault.Busy), 20, 120)]
    public void A_transient_failure_is_retried_sooner_than_a_permanent_one(string fault, int number, int seconds) =>
        Assert.Equal(
            TimeSpan.FromSeconds(seconds), PullDelayPlan.After(new ImageException(Enum.Parse<ImageFault>(fault), "no"), number, 0));

    [Theory]
    [InlineData(1, 1, 6)]
    [InlineData(600, 1, 605)]
    [InlineData(2, 6, 120)]
    [InlineData(1_000_000, 1, 3605)]
    public void A_registry_that_says_when_to_come_back_is_left_alone_until_then(int retryAfter, int number, int seconds) => Assert.Equal(
        TimeSpan.FromSeconds(seconds), PullDelayPlan.After(
            new ImageException(ImageFault.Busy, "busy") { RetryAfter = TimeSpan.FromSeconds(retryAfter) }, number, 0));

    [Fact]
    public void Jitter_spreads_the_nodes_over_half_of_the_delay()
    {
        var unknown = new ImageException(ImageFault.NotFound, "no");
        Assert.InRange(PullDelayPlan.After(unknown, 20, 0.999), TimeSpan.FromSeconds(150), TimeSpan.FromSeconds(151));
    }
}
