using Xunit.v3;

namespace Orchestrator.Tests.TimeLimits;

/// <summary>
/// Gives up a collection when one of its tests or fixtures takes too long. The other collections go on. The collection's later tests do not
/// run, because nothing can stop a thread, and it may still use their fixtures.
/// </summary>
internal sealed class TimeLimitRunner(TimeSpan limit, TimeProvider time) : XunitTestAssemblyRunner
{
    /// <summary>The time in which a cancelled test can remove its lab.</summary>
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(30);

    protected override async ValueTask<RunSummary> RunTestCollection(
        XunitTestAssemblyRunnerContext ctxt, IXunitTestCollection testCollection, IReadOnlyCollection<IXunitTestCase> testCases)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(ctxt.CancellationTokenSource.Token);
        using var watch = new CollectionWatch(ctxt.MessageBus, testCollection, limit, time);
        var running = Task.Run(async () => await XunitTestCollectionRunner.Instance.Run(
            testCollection, testCases, ctxt.ExplicitOption, watch, ctxt.Aggregator.Clone(), stop, ctxt.ParallelMode, ctxt.Scheduler,
            ctxt.AssemblyFixtureMappings));
        if (await Task.WhenAny(running, watch.Overdue) == running)
            return await running;

        var cleanup = Task.Delay(CleanupTimeout, time);
        var summary = watch.Fail();
        await Task.WhenAny(Task.WhenAll(stop.CancelAsync(), running), cleanup);
        return summary;
    }
}
