using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class CacheLimitsTests
{
    /// <summary>Hours since 1970: the entries are used at 1, 2 and 3, and an image has what was used at 4.</summary>
    [Theory]
    [InlineData(60, 0, 0, 100, 0)]
    [InlineData(59, 0, 0, 100, 1)]
    [InlineData(30, 0, 0, 100, 2)]
    [InlineData(0, 29, 0, 100, 3)]
    [InlineData(50, 29, 0, 100, 1)]
    [InlineData(0, 0, 100, 100, 0)]
    [InlineData(30, 0, 100, 100, 0)]
    [InlineData(0, 0, 101, 100, 1)]
    [InlineData(0, 0, 111, 100, 2)]
    [InlineData(0, 30, 101, 100, 2)]
    [InlineData(59, 0, 9000, 100, 1)]
    [InlineData(0, 0, 9000, 100, 3)]
    public void What_was_used_longest_ago_goes_first(long reserved, long max, long free, long available, int until)
    {
        CacheEntry Entry(int hour, long size) =>
            new($"{hour}", "regular", "", size) { Created = DateTimeOffset.UnixEpoch, Used = At(hour), IsShared = hour == 4 };
        CacheEntry[] cache = [Entry(2, 20), Entry(1, 10), Entry(3, 30), Entry(4, 1000)];
        var expected = until == 0 ? DateTimeOffset.MinValue : At(until);
        Assert.Equal(expected, new CacheLimits(reserved, max, free).Until(cache, available));
    }

    [Theory]
    [InlineData(20, 1, 4, 4)]
    [InlineData(1000, 10, 100, 200)]
    public void The_usual_limits_follow_the_size_of_the_disk(long disk, long reserved, long max, long free) =>
        Assert.Equal(new(reserved << 30, max << 30, free << 30), CacheLimits.DefaultFor(disk << 30));

    [Fact]
    public async Task The_cache_is_trimmed_after_a_change_even_if_the_last_attempt_failed()
    {
        var time = new HastyClock();
        var (loop, attempts) = (new CacheTrimLoop(time), 0);
        using var stop = new CancellationTokenSource();
        var work = new LoopWork("build cache", time, NullLogger.Instance);
        await loop.RunAsync(work, () =>
        {
            if (++attempts == 2)
                return stop.CancelAsync();
            loop.Wake();
            throw new IOException("the disk fails");
        }, stop.Token);
        Assert.Equal((2, 1), (attempts, work.Failures));
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(500, 10)]
    [InlineData(30_000, 60)]
    public async Task A_trim_follows_a_change_within_a_second_unless_trimming_is_slow(int trimMilliseconds, int delaySeconds)
    {
        var time = new SkippingClock();
        var (loop, delays, changed) = (new CacheTrimLoop(time), new List<TimeSpan>(), time.GetTimestamp());
        using var stop = new CancellationTokenSource();
        await loop.RunAsync(new("build cache", time, NullLogger.Instance), () =>
        {
            delays.Add(time.GetElapsedTime(changed));
            time.Advance(TimeSpan.FromMilliseconds(trimMilliseconds));
            changed = time.GetTimestamp();
            loop.Wake();
            return delays.Count == 2 ? stop.CancelAsync() : Task.CompletedTask;
        }, stop.Token);
        Assert.Equal([TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(delaySeconds)], delays);
    }

    private static DateTimeOffset At(int hour) => DateTimeOffset.UnixEpoch.AddHours(hour);

    /// <summary>Skips to the end of each delay.</summary>
    private sealed class SkippingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Advance(dueTime);
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
