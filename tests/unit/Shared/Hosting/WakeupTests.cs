using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class WakeupTests
{
    private readonly Wakeup wakeup = new();
    private readonly FakeTimeProvider time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Signals_before_a_wait_end_that_wait_and_no_other()
    {
        wakeup.Set();
        wakeup.Set();
        await wakeup.WaitAsync(Stop);
        Assert.False(wakeup.Reset());
    }

    /// <summary>The framework's timers take -1 ms for "never", and a computed delay can be just that.</summary>
    [Theory]
    [InlineData(5000, 5000)]
    [InlineData(0.3, 1)]
    [InlineData(-1, 1)]
    public async Task A_wait_ends_at_its_timeout_and_takes_at_least_a_millisecond(double timeout, int milliseconds)
    {
        var waiting = wakeup.WaitAsync(TimeSpan.FromMilliseconds(timeout), time, Stop);
        time.Advance(TimeSpan.FromMilliseconds(milliseconds) - TimeSpan.FromTicks(1));
        Assert.False(wakeup.Reset());
        time.Advance(TimeSpan.FromTicks(1));
        await waiting;
    }

    [Fact]
    public async Task The_timeout_of_an_earlier_wait_does_not_signal()
    {
        var waiting = wakeup.WaitAsync(TimeSpan.FromSeconds(1), time, Stop);
        wakeup.SetAfter(Task.FromException(new IOException("failed")));
        await waiting;
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(wakeup.Reset());
    }

    [Fact]
    public async Task A_cancelled_wait_leaves_the_signal_to_the_next_one()
    {
        wakeup.Set();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wakeup.WaitAsync(new(canceled: true)));
        Assert.True(wakeup.Reset());
    }
}
