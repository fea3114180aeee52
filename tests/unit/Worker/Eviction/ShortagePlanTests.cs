using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>A node of 1000 MiB, whose reserve is 100 MiB.</summary>
public sealed class ShortagePlanTests
{
    private const long Mebi = 1 << 20;

    private MemoryTrend trend = new(new(TimeSpan.Zero, 1000 * Mebi, 1000 * Mebi));

    [Theory]
    [InlineData(5, 0, 0.0, null)] // full, but calm
    [InlineData(50, 0, 0.2, null)]
    [InlineData(50, 0, 0.9, 3)]
    [InlineData(50, 2000, 0.4, null)] // swap does its work
    [InlineData(50, 2000, 0.9, 10)]
    [InlineData(500, 0, 0.9, null)] // a large cache is being read
    public void A_node_is_short_when_it_is_tight_and_its_programs_wait(int available, int swap, double stalls, int? seconds)
    {
        var shortAt = Run(600, _ => available, stalls, swap);
        Assert.Equal(seconds is null, shortAt is null);
        Assert.False(shortAt > seconds);
    }

    [Fact]
    public void A_short_stall_is_no_shortage()
    {
        Assert.Null(Run(10, _ => 50));
        Assert.Null(Run(1, _ => 50, stalls: 1));
        Assert.Null(Run(60, _ => 50));
    }

    [Fact]
    public void A_container_that_thrashes_at_its_own_limit_is_no_shortage() => Assert.Null(Run(600, _ => 50, stalls: 1, reclaims: 0));

    [Fact]
    public void A_leak_is_stopped_before_the_memory_is_gone()
    {
        Assert.NotNull(Run(60, time => 300 - (20 * time)));
        Assert.InRange(trend.Last.Available / Mebi, 40, 50);
    }

    [Fact]
    public void A_leak_that_grows_in_steps_is_stopped_too()
    {
        Assert.NotNull(Run(120, time => 300 - (24 * Math.Floor(time / 5))));
        Assert.InRange(trend.Last.Available / Mebi, 26, 50);
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(80, false)]
    public void A_kill_by_the_kernel_that_has_freed_little_is_a_shortage(int available, bool isShort)
    {
        Run(60, _ => available);
        var next = trend.Last with { At = trend.Last.At + TimeSpan.FromSeconds(1), FollowsKill = true };
        Assert.Equal(isShort, ShortagePlan.Next(trend, next).IsShort);
    }

    [Fact]
    public void A_leak_may_use_the_swap() => Assert.Null(Run(60, time => Math.Max(5, 300 - (20 * time)), swap: 1000));

    [Fact]
    public void A_program_that_takes_nearly_all_at_once_and_then_rests_is_no_shortage() =>
        Assert.Null(Run(600, time => time < 5 ? 190 : 8));

    [Fact]
    public void An_eviction_counts_as_futile_until_the_node_has_been_calm()
    {
        Run(60, _ => 50, stalls: 1);
        trend = ShortagePlan.Restart(trend, 70);
        Assert.InRange(Run(60, _ => 50, stalls: 1) ?? 0, 1, 3);
        Assert.Equal(70, trend.FutileBytes);
        Run(15, _ => 300);
        Assert.Equal(0, trend.FutileBytes);
    }

    [Theory]
    [InlineData(900, 5)]
    [InlineData(20, 1)]
    public void A_calm_node_is_sampled_seldom(int available, int seconds)
    {
        Run(30, _ => available);
        Assert.Equal(TimeSpan.FromSeconds(seconds), ShortagePlan.Interval(trend));
    }

    /// <summary>Samples at the plan's intervals, and returns the seconds until the node is short; null if it never is.</summary>
    /// <param name="available">The mebibytes after some seconds.</param>
    private double? Run(int seconds, Func<double, double> available, double stalls = 0, long swap = 0, long reclaims = 1)
    {
        var start = trend.Last.At;
        for (var step = TimeSpan.FromMilliseconds(250); ; step = ShortagePlan.Interval(trend))
        {
            var (last, time) = (trend.Last, (trend.Last.At + step - start).TotalSeconds);
            if (time > seconds)
                return null;
            trend = ShortagePlan.Next(trend, new(last.At + step, last.Total, (long)(available(time) * Mebi))
            {
                FreeSwap = swap * Mebi, Stalled = last.Stalled + (step * stalls), Reclaims = last.Reclaims + reclaims,
            });
            if (trend.IsShort)
                return time;
        }
    }
}
