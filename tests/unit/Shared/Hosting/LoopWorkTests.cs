using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class LoopWorkTests
{
    private readonly RecordingLogger<LoopWork> log = new();
    private readonly FakeTimeProvider clock = new();

    [Fact]
    public async Task A_failed_operation_reports_its_reason_and_the_next_operation_runs()
    {
        var work = new LoopWork("carrier", clock, log);
        Exception? reported = null;
        var done = false;
        Assert.False(work.Try("first", () => throw new NotSupportedException("no"), failure => reported = failure));
        Assert.True(await work.TryAsync("second", () => Task.FromResult(done = true), default));
        Assert.True(done);
        Assert.Equal("no", reported?.Message);
        Assert.Equal(1, work.Failures);
        Assert.Equal("carrier: first failed; other work goes on: no", Assert.Single(log.Lines));
    }

    [Fact]
    public void A_failure_that_cannot_be_reported_is_logged_with_both_reasons()
    {
        var work = new LoopWork("carrier", clock, log);
        Assert.False(work.Try("first", () => throw new NotSupportedException("no"), _ => throw new IOException("nobody hears")));
        Assert.Matches("no.*nobody hears", Assert.Single(log.Lines));
    }

    [Fact]
    public void A_repeated_failure_is_logged_once_a_minute_with_the_number_of_repetitions()
    {
        var work = new LoopWork("carrier", clock, log);
        for (var i = 0; i < 1000; i++)
            work.Try("closing", () => throw new IOException("full"));
        work.Try("closing", () => throw new TimeoutException("late"));
        Assert.Equal(2, log.Lines.Count);
        clock.Advance(TimeSpan.FromMinutes(2));
        work.Try("closing", () => throw new IOException("full"));
        Assert.Equal("carrier: closing still fails, 999 more times since the last such line; other work goes on: full", log.Lines.Last());
    }

    [Fact]
    public async Task Exhausted_memory_and_the_loop_s_own_stop_reach_the_caller()
    {
        var work = new LoopWork("carrier", clock, log);
        Assert.Throws<OutOfMemoryException>(() => work.Try("a", () => throw new OutOfMemoryException()));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => work.TryAsync("b", () => Task.FromCanceled(new(true)), new(true)));
        Assert.Empty(log.Lines);
        Assert.False(await work.TryAsync("c", () => Task.FromCanceled(new(true)), default)); // cancelled by something else: a failure
        Assert.Single(log.Lines);
    }

    [Fact]
    public async Task Work_that_must_be_done_is_repeated_until_it_succeeds()
    {
        var work = new LoopWork("carrier", TimeProvider.System, log)
        {
            RetryBackoff = new() { First = TimeSpan.FromMilliseconds(1), Max = TimeSpan.FromMilliseconds(2) },
        };
        var left = 5;
        await work.UntilDoneAsync("mending", () => left-- > 0 ? throw new IOException("not yet") : Task.CompletedTask, default);
        Assert.Equal(5, work.Failures);
    }

    [Fact]
    public void A_round_with_a_failure_is_followed_by_a_delay_though_its_other_operations_succeed()
    {
        var work = new LoopWork("carrier", clock, log);
        Assert.True(work.BackOffAsync(default).IsCompleted);
        work.Try("a", () => throw new IOException("no"));
        work.Try("b", () => { });
        Assert.False(work.BackOffAsync(default).IsCompleted);
        work.Try("b", () => { });
        Assert.True(work.BackOffAsync(default).IsCompleted);
    }

    [Fact]
    public async Task A_loop_outlives_every_failure_and_ends_with_its_stop()
    {
        var work = new LoopWork("carrier", TimeProvider.System,
            log) { RetryBackoff = new() { First = TimeSpan.FromMilliseconds(1), Max = TimeSpan.FromMilliseconds(2) } };
        using var stop = new CancellationTokenSource();
        var rounds = 0;
        await work.ForeverAsync("carrying", () =>
        {
            if (++rounds == 5)
                stop.Cancel();
            throw new ObjectDisposedException("socket");
        }, stop.Token);
        Assert.Equal((5, 4L), (rounds, work.Failures));
    }

    [Theory]
    [InlineData("10675199.02:48:05.4775807", "49.00:00:00")]
    [InlineData("00:00:03", "00:00:03")]
    [InlineData("-00:00:03", "00:00:00")]
    public void Every_time_that_users_write_fits_a_timer(string wanted, string held)
    {
        var time = TimeSpan.Parse(wanted, System.Globalization.CultureInfo.InvariantCulture).Clamp();
        using var timer = new CancellationTokenSource(time);
        Assert.Equal(TimeSpan.Parse(held, System.Globalization.CultureInfo.InvariantCulture), time);
    }
}
