using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Retry delays for a busy registry. The clock is the test's, so no wait takes real time.</summary>
public sealed class BusyTests
{
    [Theory]
    [InlineData("", "0.5 1 2 4", 5)]
    [InlineData("7", "7 7 7 7", 5)]
    [InlineData("0", "", 5)]
    [InlineData("Thu, 01 Jan 2026 00:00:07 GMT", "7", 5)]
    [InlineData("Wed, 31 Dec 2025 23:59:00 GMT", "", 5)]
    [InlineData("60", "60 60 60 60", 5)]
    [InlineData("61", "", 1)]
    public async Task A_call_waits_as_long_as_a_busy_registry_asks_and_returns_the_last_response(string retryAfter, string waits, int asked)
    {
        await using var registry = Busy(retryAfter);
        var time = new NotedTime();
        using var session = Session(registry, time);
        using var response = await session.SendAsync(HttpMethod.Get, "v2/", null, TestContext.Current.CancellationToken);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "closed"),
            (response.StatusCode, await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)));
        Assert.Equal((asked, waits),
            (registry.Requests.Count, string.Join(' ', time.Waits.Select(w => w.TotalSeconds.ToString(CultureInfo.InvariantCulture)))));
    }

    [Theory]
    [InlineData("")]
    [InlineData("7")]
    public async Task Cancellation_ends_the_wait_for_a_busy_registry_at_once(string retryAfter)
    {
        await using var registry = Busy(retryAfter);
        using var leaving = new CancellationTokenSource();
        var waits = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var session = Session(registry, new NotedTime { Endless = waits });
        var call = session.SendAsync(HttpMethod.Get, "v2/", null, leaving.Token);
        await waits.Task.WaitAsync(TestTimeout.Default, TestContext.Current.CancellationToken);
        Assert.False(call.IsCompleted);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => call.WaitAsync(TestTimeout.Default, TestContext.Current.CancellationToken));
        Assert.Single(registry.Requests);
    }

    private static FaultyRegistry Busy(string retryAfter) => new()
    {
        Fault = async (call, _) =>
        {
            call.Response.StatusCode = 503;
            if (retryAfter.Length > 0)
                call.Response.Headers["Retry-After"] = retryAfter;
            await call.Response.OutputStream.WriteAsync("closed"u8.ToArray());
            call.Response.Close();
            return true;
        },
    };

    private static RegistrySession Session(FaultyRegistry registry, TimeProvider time) => new(
        new RegistryEndpoint(registry.Address, new Uri($"http://{registry.Address}/"), Verified: false), ImmutableArray<string>.Empty,
        RegistryAuth.Anonymous, new RegistryClientSettings { Time = time });

    /// <summary>Records each wait and ends it at once.</summary>
    private sealed class NotedTime : TimeProvider
    {
        private DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        internal List<TimeSpan> Waits { get; } = [];

        /// <summary>Completes when a wait begins, which then never ends by itself.</summary>
        internal TaskCompletionSource? Endless { get; init; }

        public override DateTimeOffset GetUtcNow() => now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add(dueTime);
            now += dueTime;
            Endless?.TrySetResult();
            return base.CreateTimer(callback, state, Endless is null ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, period);
        }
    }
}
