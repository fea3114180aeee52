using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class BackupSchedulerTests : IAsyncDisposable
{
    private readonly FakeTimeProvider time = new();
    private readonly AsyncSignal changed = new();
    private readonly CancellationTokenSource ends = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
    private readonly BackupScheduler scheduler;
    private Task running = Task.CompletedTask;
    private volatile BackupOrder order = new(null, 0, "");

    public BackupSchedulerTests() => scheduler = new(new(), _ => { }, changed, time, new("test", time, NullLogger.Instance));

    [Fact]
    public async Task A_retention_that_does_not_end_holds_up_neither_the_result_nor_the_next_backup()
    {
        var interrupted = 0;
        Start(async stop =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Increment(ref interrupted);
            stop.ThrowIfCancellationRequested();
        });
        foreach (var request in new ulong[] { 1, 2, 3 })
        {
            await RequestAsync(request);
            Assert.Equal(
                ($"snapshot {request}", null, null), (scheduler.Status.Snapshot, scheduler.Status.Error, scheduler.Status.RetentionError));
        }

        Assert.Equal(2, Volatile.Read(ref interrupted));
    }

    [Fact]
    public async Task A_retention_that_fails_is_no_failure_of_the_backup()
    {
        Start(_ => throw new ResticException("the keys may not delete"));
        await RequestAsync(1);
        await changed.UntilAsync(() => scheduler.Status.RetentionError is not null, ends.Token);
        Assert.Equal(("snapshot 1", null), (scheduler.Status.Snapshot, scheduler.Status.Error));
    }

    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ends.Dispose();
    }

    private void Start(Func<CancellationToken, Task> retention) => running = scheduler.RunAsync(
        () => order, (run, _) => Task.FromResult(new BackupResult(time.GetUtcNow(), $"snapshot {run.Request}") { Retention = retention }),
        ends.Token);

    private Task RequestAsync(ulong request)
    {
        order = order with { Request = request };
        changed.NotifyAll();
        return changed.UntilAsync(() => scheduler.Status.Request == request, ends.Token);
    }
}
