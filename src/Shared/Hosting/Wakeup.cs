namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Wakes one loop, from any thread or after a time. No signal is lost: one that comes while the loop works ends its next wait. Any number
/// of signals count as one. For many waiters there is <see cref="AsyncSignal"/>.
/// </summary>
public sealed class Wakeup
{
    private readonly Lock guard = new();
    private TaskCompletionSource? waiter;
    private bool isSet;

    public void Set()
    {
        TaskCompletionSource? woken;
        lock (guard)
            (isSet, woken, waiter) = (true, waiter, null);
        woken?.TrySetResult();
    }

    /// <summary>Signals when the task has ended, in whatever way.</summary>
    public void SetAfter(Task task) => task.GetAwaiter().OnCompleted(Set);

    /// <summary>Takes the signal without waiting. Returns whether there was one.</summary>
    public bool Reset()
    {
        lock (guard)
        {
            (var wasSet, isSet) = (isSet, false);
            return wasSet;
        }
    }

    /// <summary>Waits for the signal, and takes it. It always yields, so a loop that is never idle does not keep its thread.</summary>
    public Task WaitAsync(CancellationToken stop) => WaitAsync(null, TimeProvider.System, stop);

    /// <summary>Also ends after the timeout. That costs no exception, as a cancellation would.</summary>
    /// <param name="timeout">Null: none. Otherwise at least a millisecond, so that a time in the past makes no loop spin.</param>
    public async Task WaitAsync(TimeSpan? timeout, TimeProvider time, CancellationToken stop)
    {
        TaskCompletionSource? next;
        lock (guard)
            next = waiter = isSet ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (next is null)
        {
            await Task.Yield();
        }
        else
        {
            using var timer = timeout is { } due
                ? time.CreateTimer(static wakeup => ((Wakeup)wakeup!).Set(), this, due.Clamp().RoundedUp(), Timeout.InfiniteTimeSpan)
                : null;
            using var cancel = stop.UnsafeRegister(static (w, token) => ((TaskCompletionSource)w!).TrySetCanceled(token), next);
            await next.Task;
        }

        stop.ThrowIfCancellationRequested();
        Reset();
    }
}
