using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class KeyedWorkersTests
{
    private readonly List<string> events = [];

    [Fact]
    public async Task A_key_has_one_worker_at_a_time()
    {
        await using var workers = new KeyedWorkers<string>(default);
        var first = new TaskCompletionSource();
        var ended = workers.Start("a", _ => first.Task);
        Assert.Same(ended, workers.Start("a", _ => RecordAsync("second")));
        first.SetResult();
        await ended;
        await workers.Start("a", _ => RecordAsync("third"));
        Assert.Equal(["third"], events);
    }

    [Fact]
    public async Task A_signal_that_the_worker_has_not_taken_runs_the_newest_function_once()
    {
        await using var workers = new KeyedWorkers<string>(default);
        var first = new TaskCompletionSource();
        var ended = workers.Start("a", _ => first.Task);
        workers.Wake("a", (_, _) => RecordAsync("second"));
        workers.Wake("a", (_, _) => RecordAsync("third"));
        first.SetResult();
        await ended;
        Assert.Equal(["third"], events);
    }

    [Fact]
    public async Task Unwanted_workers_have_ended_before_new_ones_start_and_all_at_the_end()
    {
        await using (var workers = new KeyedWorkers<string>(default))
        {
            await workers.KeepOnlyAsync(["a", "b"], RunAsync);
            await workers.KeepOnlyAsync(["b", "c"], RunAsync);
            Assert.Equal(["a starts", "b starts", "a ends", "c starts"], events);
        }

        Assert.Equal(["b ends", "c ends"], events.Skip(4).Order(StringComparer.Ordinal));

        async Task RunAsync(string key, CancellationToken stop)
        {
            await RecordAsync($"{key} starts");
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new Wakeup().WaitAsync(stop));
            await RecordAsync($"{key} ends");
        }
    }

    [Fact]
    public async Task A_failure_that_escapes_a_worker_reaches_the_owner()
    {
        await using var workers = new KeyedWorkers<string>(default);
        await workers.Start("a", _ => throw new IOException("escaped"));
        Assert.Equal("escaped", (await Assert.ThrowsAsync<IOException>(() => workers.Start("b", _ => Task.CompletedTask))).Message);
    }

    private Task RecordAsync(string what)
    {
        lock (events)
            events.Add(what);
        return Task.CompletedTask;
    }
}
