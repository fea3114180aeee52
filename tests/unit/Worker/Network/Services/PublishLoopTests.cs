using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Services;

namespace Orchestrator.Tests.Unit.Worker.Network.Services;

public sealed class PublishLoopTests
{
    private readonly List<ulong?> published = [];
    private readonly TaskCompletionSource started = new();
    private readonly TaskCompletionSource first = new();

    [Fact]
    public async Task Requests_that_wait_are_answered_by_one_publication_of_the_newest_table()
    {
        await using var loop = new PublishLoop(PublishAsync, () => Task.CompletedTask);
        var running = loop.PublishAsync(Table(1), default);
        await started.Task;
        Task<ServiceTableResult>[] waiting = [loop.PublishAsync(Table(3), default), loop.PublishAsync(Table(2), default),
            loop.PublishAsync(null, default)];
        first.SetResult();
        Assert.Equal(1UL, (await running).Version);
        Assert.All(await Task.WhenAll(waiting), result => Assert.Equal(3UL, result.Version));
        Assert.Equal([1, 3], published);
    }

    [Fact]
    public async Task Only_a_burst_pauses_and_its_pause_gathers_requests()
    {
        var (paused, resumed) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var loop = new PublishLoop(PublishAsync, () =>
        {
            paused.SetResult(); // throws at a second pause
            return resumed.Task;
        });
        var running = loop.PublishAsync(Table(1), default);
        await started.Task;
        var early = loop.PublishAsync(Table(2), default);
        first.SetResult();
        await Task.WhenAll(running, paused.Task);
        var late = loop.PublishAsync(Table(3), default);
        resumed.SetResult();
        await Task.WhenAll(early, late);
        Assert.Equal([1, 3], published);
    }

    [Fact]
    public async Task A_failure_reaches_its_callers_and_the_loop_goes_on()
    {
        first.SetException(new IOException("no shim"));
        await using var loop = new PublishLoop(PublishAsync, () => Task.CompletedTask);
        Assert.Equal("no shim", (await Assert.ThrowsAsync<IOException>(() => loop.PublishAsync(Table(1), default))).Message);
        Assert.Equal(2UL, (await loop.PublishAsync(Table(2), default)).Version);
    }

    [Fact]
    public async Task Disposal_finishes_what_waits_and_refuses_the_rest()
    {
        var loop = new PublishLoop(PublishAsync, () => Task.CompletedTask);
        var running = loop.PublishAsync(Table(1), default);
        var ending = loop.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => loop.PublishAsync(null, default));
        first.SetResult();
        await ending;
        Assert.Equal(1UL, (await running).Version);
    }

    private static ServiceTable Table(ulong version) => new() { Version = version };

    /// <summary>The first publication waits for the test.</summary>
    private async Task<ServiceTableResult> PublishAsync(ServiceTable? table)
    {
        published.Add(table?.Version);
        started.TrySetResult();
        if (published.Count == 1)
            await first.Task;
        return new(table?.Version ?? 0, []);
    }
}
