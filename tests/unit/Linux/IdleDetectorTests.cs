using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class IdleDetectorTests
{
    private const long Burst = 4 << 20;

    private readonly IdleDetector detector = new(Burst);

    [Fact]
    public void One_busy_period_is_a_burst_that_is_over_after_three_idle_periods_and_only_once() => Assert.Equal(
        [false, false, false, true, false],
        Enumerable.Range(0, 5).Select(period => detector.HasBurstEnded(IdleDetector.IdleThreshold + period)));

    [Fact]
    public void A_short_pause_does_not_end_a_burst() =>
        Assert.DoesNotContain(true, Enumerable.Range(3, 30).Select(period => detector.HasBurstEnded(period / 3 * Burst)));

    [Fact]
    public void Work_that_goes_on_is_not_interrupted()
    {
        for (var period = 1; period < 100; period++)
            Assert.False(detector.HasBurstEnded(period * IdleDetector.IdleThreshold));
    }

    [Fact]
    public void Work_is_steady_once_in_thirty_periods_until_it_ends()
    {
        var steady = Enumerable.Range(1, 200).Where(period =>
        {
            detector.HasBurstEnded(Math.Min(period, 70) * IdleDetector.IdleThreshold);
            return detector.IsSteady;
        });
        Assert.Equal([30, 60], steady.ToList());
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
        long[] allocated = [200, 200, 200, 200, 300, 300, 300, 300];

        Assert.Equal(7, Array.FindIndex(allocated, mib => detector.HasBurstEnded(mib << 20, live)));
    }
}
