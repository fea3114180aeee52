using Orchestrator.Daemon.Host;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Daemon;

public sealed class ServiceWatchdogTests
{
    [Theory]
    [InlineData("60000000", null, 15)]
    [InlineData("60000000", "7", 15)]
    [InlineData("60000000", "8", null)] // meant for another process, whose environment this one has inherited
    [InlineData(null, null, null)]
    [InlineData("0", null, null)]
    [InlineData("soon", null, null)]
    public void Notices_come_four_times_in_the_time_that_the_unit_allows(string? microseconds, string? process, int? seconds) =>
        Assert.Equal(seconds is { } s ? TimeSpan.FromSeconds(s) : null, ServiceWatchdog.Interval(microseconds, process, self: 7));

    [Fact]
    public async Task A_daemon_that_does_not_answer_sends_no_notice()
    {
        var log = new RecordingLogger<ServiceWatchdogTests>();
        using var stop = new CancellationTokenSource();
        var (asked, notices) = (0, 0);
        await ServiceWatchdog.RunAsync(
            TimeSpan.FromMilliseconds(1),
            _ =>
            {
                asked++;
                if (asked == 3)
                    stop.Cancel();
                return Task.FromResult(asked == 2 ? "connection refused" : null);
            },
            () => notices++,
            TimeProvider.System,
            log,
            stop.Token);
        Assert.Equal((3, 2), (asked, notices));
        Assert.Contains("connection refused", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_socket_without_a_daemon_gives_a_reason() =>
        Assert.NotNull(await ServiceWatchdog.AskAsync($"/tmp/{Guid.NewGuid():N}.sock", TestContext.Current.CancellationToken));
}
