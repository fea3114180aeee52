using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Unit.Shared.Security;

public sealed class HandshakeQueueTests
{
    private readonly List<IThreadPoolWorkItem> pool = [];
    private readonly List<string> ran = [];
    private readonly HandshakeQueue queue;

    public HandshakeQueueTests() => queue = new(maxThreads: 2, pool.Add);

    [Fact]
    public async Task Begun_handshakes_go_first_and_then_the_oldest()
    {
        Task[] steps = [StepAsync("old", true), StepAsync("begun 1", false), StepAsync("new", true), StepAsync("begun 2", false)];
        await DrainAsync();
        await Task.WhenAll(steps);
        Assert.Equal(["begun 1", "begun 2", "old", "new"], ran);
    }

    [Fact]
    public async Task In_a_long_queue_the_newest_go_first()
    {
        var steps = Enumerable.Range(1, HandshakeQueue.MaxOrdered + 2).Select(n => StepAsync($"{n}", true)).ToList();
        await DrainAsync();
        await Task.WhenAll(steps);
        Assert.Equal(["34", "33", "1", "2"], ran.Take(4));
    }

    [Fact]
    public async Task A_thousand_handshakes_take_only_the_allowed_threads()
    {
        var steps = Enumerable.Range(0, 1000).Select(n => StepAsync($"{n}", true)).ToList();
        Assert.Equal(2, pool.Count);
        await DrainAsync();
        await Task.WhenAll(steps);
        Assert.Equal(1000, ran.Count);

        var later = StepAsync("later", true);
        await DrainAsync();
        await later;
    }

    [Fact]
    public async Task A_handshake_that_is_given_up_while_it_waits_costs_no_step()
    {
        using var closed = new CancellationTokenSource();
        var step = queue.WaitAsync(isFirstStep: true, closed.Token);
        await closed.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => step);
        Assert.Equal(1, await DrainAsync());
    }

    private async Task StepAsync(string name, bool isFirst)
    {
        await queue.WaitAsync(isFirst, TestContext.Current.CancellationToken).ConfigureAwait(false);
        ran.Add(name);
    }

    /// <summary>Runs the pool's items on a thread without a synchronisation context, and returns their number.</summary>
    private Task<int> DrainAsync() => Task.Run(() =>
    {
        var count = 0;
        for (; count < pool.Count; count++)
            pool[count].Execute();
        pool.Clear();
        return count;
    });
}
