using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Waits for conditions whose changes an <see cref="AsyncSignal"/> announces.</summary>
internal static class SignalWaits
{
    internal static Task UntilAsync(this AsyncSignal changed, Func<bool> condition, CancellationToken stop) =>
        changed.UntilAsync(() => condition() ? condition : null, stop);

    /// <summary>Returns when the condition holds or the time has passed.</summary>
    /// <param name="timeout">Null: none.</param>
    internal static async Task UntilAsync(
        this AsyncSignal changed, Func<bool> condition, TimeSpan? timeout, TimeProvider time, CancellationToken stop)
    {
        var isLate = false;
        await using var timer = time.CreateTimer(_ =>
        {
            Volatile.Write(ref isLate, true);
            changed.NotifyAll();
        }, null, timeout?.Clamp().RoundedUp() ?? Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        await changed.UntilAsync(() => Volatile.Read(ref isLate) || condition(), stop);
    }

    /// <summary>Runs a job to its end, but cancels it when the condition no longer holds. A failure after that is ignored.</summary>
    internal static async Task RunWhileAsync(
        this AsyncSignal changed, Func<bool> condition, Func<CancellationToken, Task> job, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = WatchAsync();
        try
        {
            await job(ends.Token);
        }
        catch (Exception e) when (ends.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            stop.ThrowIfCancellationRequested();
        }
        finally
        {
            ends.Cancel();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        async Task WatchAsync()
        {
            await changed.UntilAsync(() => !condition(), ends.Token);
            ends.Cancel();
        }
    }
}
