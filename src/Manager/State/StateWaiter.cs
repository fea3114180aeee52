namespace Orchestrator.Manager.State;

/// <summary>A waiter for changes in the parts of the state that one loop reads.</summary>
internal sealed class StateWaiter(Cluster cluster, StateParts parts, TimeProvider time)
{
    /// <summary>Waits until one of the parts differs from <paramref name="seen"/>, or until the timeout has passed.</summary>
    /// <param name="timeout">Null: none. It is raised to a millisecond and cut to a day.</param>
    internal async Task WaitAsync(ClusterState seen, TimeSpan? timeout, CancellationToken stop)
    {
        if (timeout is not { } limit)
        {
            await cluster.NewerThanAsync(seen, parts, stop);
            return;
        }

        using var awake = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var due = TimeSpan.FromTicks(Math.Clamp(limit.Ticks, TimeSpan.TicksPerMillisecond, TimeSpan.TicksPerDay));
        await using var timer = time.CreateTimer(static a => ((CancellationTokenSource)a!).Cancel(), awake, due, Timeout.InfiniteTimeSpan);
        try
        {
            await cluster.NewerThanAsync(seen, parts, awake.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The timeout has passed.
        }
    }
}
