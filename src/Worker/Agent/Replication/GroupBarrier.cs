namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Makes the volumes of a group wait for each other, any number of times. Thread-safe.</summary>
internal sealed class GroupBarrier(int count)
{
    private readonly Lock guard = new();
    private List<TaskCompletionSource<Task>> waiters = [];

    /// <summary>The last one to arrive runs its action, and all get that outcome. No cancellation ends their wait for it.</summary>
    /// <exception cref="OperationCanceledException">The caller has left before the last one came, and does not count.</exception>
    internal async Task ArriveAsync(Func<Task> action, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var own = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        List<TaskCompletionSource<Task>>? all = null;
        lock (guard)
        {
            waiters.Add(own);
            if (waiters.Count == count)
                (all, waiters) = (waiters, []);
        }

        if (all is not null)
        {
            var outcome = RunAsync();
            all.ForEach(waiter => waiter.SetResult(outcome));
        }

        using var leaving = stop.Register(() =>
        {
            lock (guard)
            {
                if (waiters.Remove(own))
                    own.SetCanceled(stop);
            }
        });
        await await own.Task;

        // Turns an exception before the first await into the task's.
        async Task RunAsync() => await action();
    }
}
