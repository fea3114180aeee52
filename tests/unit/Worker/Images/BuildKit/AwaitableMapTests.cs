using Orchestrator.Worker.Images.BuildKit;

namespace Orchestrator.Tests.Unit.Worker.Images.BuildKit;

public sealed class AwaitableMapTests
{
    [Fact]
    public async Task A_caller_gets_what_arrives_while_it_waits()
    {
        var sessions = new AwaitableMap<string>(TimeProvider.System);
        var waiting = sessions.FindAsync("a", TestContext.Current.CancellationToken);
        Assert.False(sessions.Has("a"));
        Assert.True(sessions.TryAdd("a", "session"));
        Assert.False(sessions.TryAdd("a", "another"));
        Assert.Equal("session", await waiting);
        Assert.True(sessions.TryRemove("a", out var removed));
        Assert.Equal(("session", 0), (removed, sessions.Count));
    }

    [Fact]
    public async Task Nothing_stays_of_callers_that_gave_up()
    {
        var sessions = new AwaitableMap<string>(TimeProvider.System);
        using var gone = new CancellationTokenSource();
        var cancelled = sessions.FindAsync("a", gone.Token);
        using var later = new CancellationTokenSource();
        var patient = sessions.FindAsync("a", later.Token);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(1, sessions.Count); // the other one still waits for the same name
        await later.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => patient);
        Assert.Equal(0, sessions.Count);
    }
}
