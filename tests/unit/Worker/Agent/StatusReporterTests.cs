using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class StatusReporterTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_prepared_task_is_reported_at_once_only_if_the_managers_wait_for_it(bool isAwaited, int reports)
    {
        var (manager, prepared) = (new FakeManager(), new ServiceTaskStatus { State = TaskState.Ready });
        var reporter = new StatusReporter(
            manager, new() { Node = TestNode.Me, Description = new(), Jitter = () => 0 }, new FakeTimeProvider(), NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        await reporter.UseSessionAsync("s", stop.Token);
        await (isAwaited
            ? reporter.EnqueueAwaitedAsync(new("t"), prepared, stop.Token)
            : reporter.EnqueueAsync(new("t"), prepared, stop.Token));

        var running = reporter.RunAsync(stop.Token); // returns at its first wait

        Assert.Equal(reports, manager.Last.Count);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
