namespace Orchestrator.Shared.Hosting;

/// <summary>Wakes every task that waits for a change. The tasks check for themselves what has changed.</summary>
/// <remarks>
/// Each waiter has its own completion source, which is cancelled directly. Waiting on a shared one would go through the thread pool, and a
/// simulation could not replay it.
/// </remarks>
public sealed class AsyncSignal
{
    private readonly Lock guard = new();
    private List<TaskCompletionSource> waiters = [];

    public void NotifyAll()
    {
        List<TaskCompletionSource> woken;
        lock (guard)
        {
            if (waiters.Count == 0)
                return;
            (woken, waiters) = (waiters, []);
        }

        foreach (var waiter in woken)
            waiter.TrySetResult();
    }

    /// <summary>
    /// Waits for the next notification after this call. Call it first, then check the state, then await the task: no change is missed in
    /// between.
    /// </summary>
    /// <exception cref="OperationCanceledException"><paramref name="stop"/> was cancelled first.</exception>
    public async Task NextAsync(CancellationToken stop)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (guard)
            waiters.Add(waiter);
        try
        {
            using var cancel = stop.UnsafeRegister(static (w, token) => ((TaskCompletionSource)w!).TrySetCanceled(token), waiter);
            await waiter.Task;
        }
        finally
        {
            Forget(waiter);
        }
    }

    /// <summary>Calls <paramref name="check"/> now and after every notification, until it returns an object.</summary>
    public async Task<T> UntilAsync<T>(Func<T?> check, CancellationToken stop) where T : class
    {
        while (true)
        {
            using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var next = NextAsync(ends.Token);
            try
            {
                if (check() is { } seen)
                    return seen;
                await next;
            }
            finally
            {
                ends.Cancel();
            }
        }
    }

    public Task UntilAsync(Func<bool> condition, CancellationToken stop) => UntilAsync(() => condition() ? condition : null, stop);

    /// <summary>Returns when the condition holds or the time has passed; false if only the time has.</summary>
    /// <param name="timeout">Null: none.</param>
    public async Task<bool> UntilAsync(Func<bool> condition, TimeSpan? timeout, TimeProvider time, CancellationToken stop)
    {
        var (isLate, holds) = (false, false);
        await using var timer = time.CreateTimer(_ =>
        {
            Volatile.Write(ref isLate, true);
            NotifyAll();
        }, null, timeout?.Clamp().RoundedUp() ?? Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        await UntilAsync(() => (holds = condition()) || Volatile.Read(ref isLate), stop);
        return holds;
    }

    /// <summary>Runs a job to its end, but cancels it when the condition no longer holds. A failure after that is ignored.</summary>
    public async Task RunWhileAsync(Func<bool> condition, Func<CancellationToken, Task> job, CancellationToken stop)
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
            await UntilAsync(() => !condition(), ends.Token);
            ends.Cancel();
        }
    }

    private void Forget(TaskCompletionSource waiter)
    {
        lock (guard)
            waiters.Remove(waiter);
    }
}
