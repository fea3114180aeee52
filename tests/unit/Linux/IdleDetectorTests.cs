using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class IdleDetectorTests
{
    private const long Burst = 4 << 20;

    private readonly IdleDetector detector = new(Burst);

    [Fact]
    public void A_burst_is_over_at_the_first_quiet_period_and_only_once()
    {
        Assert.False(detector.HasBurstEnded(Burst));
        Assert.True(detector.HasBurstEnded(Burst + 1));
        Assert.False(detector.HasBurstEnded(Burst + 2));
    }

    [Fact]
    public void Work_that_goes_on_is_not_interrupted()
    {
        for (var period = 1; period < 100; period++)
            Assert.False(detector.HasBurstEnded(period * IdleDetector.IdleThreshold));
    }

    [Fact]
    public void Small_work_adds_up_to_a_burst_in_the_end()
    {
        long allocated = 0;
        var periods = 1;
        while (!detector.HasBurstEnded(allocated += IdleDetector.IdleThreshold / 2))
            periods++;
        Assert.Equal(Burst / (IdleDetector.IdleThreshold / 2), periods);
    }

    [Fact]
    public void A_large_heap_is_collected_only_after_a_burst_of_a_quarter_of_it()
    {
        const long live = 1 << 30;

        Assert.Equal([false, false, false, true], new long[] { 200, 200, 300, 300 }.Select(mib => detector.HasBurstEnded(mib << 20, live)));
    }
}
