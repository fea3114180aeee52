namespace Orchestrator.Shared.Hosting;

/// <summary>Runs loops that need each other. The end of one cancels the others, so its failure is thrown at once.</summary>
public static class TaskGroup
{
    public static async Task RunAsync(IReadOnlyList<Func<CancellationToken, Task>> loops, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = loops.Select(loop => loop(ends.Token)).ToList();
        var first = await Task.WhenAny(running);
        ends.Cancel();
        await Task.WhenAll(running)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await first;
    }
}
