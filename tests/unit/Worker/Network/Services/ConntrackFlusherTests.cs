using Microsoft.Extensions.Time.Testing;
using Orchestrator.Linux;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Network.Services;

namespace Orchestrator.Tests.Unit.Worker.Network.Services;

public sealed class ConntrackFlusherTests : IDisposable
{
    private readonly NamespaceThread thread = new("test network");
    private readonly RecordingLogger<ConntrackFlusher> log = new();
    private readonly FakeTimeProvider time = new();

    [Fact]
    public async Task Losses_within_the_response_timeout_are_flushed_together()
    {
        var rounds = 0;
        await using var lost = new ConntrackFlusher(thread, () =>
        {
            rounds++;
            return _ => Task.CompletedTask;
        }, time, log);
        await thread.RunAsync(lost.ScheduleFlush);
        await thread.RunAsync(lost.ScheduleFlush);
        time.Advance(ConntrackFlusher.ResponseTimeout);
        while (await thread.RunAsync(() => rounds) == 0)
            await Task.Yield();
        await thread.RunAsync(lost.ScheduleFlush);
        time.Advance(ConntrackFlusher.ResponseTimeout);
        while (await thread.RunAsync(() => rounds) == 1)
            await Task.Yield();
        Assert.Equal(2, rounds);
    }

    [Fact]
    public async Task A_failure_is_logged_and_the_end_of_the_daemon_is_not()
    {
        var lost = new ConntrackFlusher(thread, () => throw new IOException("no socket"), time, log);
        await thread.RunAsync(lost.ScheduleFlush);
        time.Advance(ConntrackFlusher.ResponseTimeout);
        while (log.Lines.IsEmpty)
            await Task.Yield();
        await thread.RunAsync(lost.ScheduleFlush);
        await lost.DisposeAsync();
        Assert.EndsWith("clients must wait for a timeout: no socket", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    public void Dispose() => thread.Dispose();
}
