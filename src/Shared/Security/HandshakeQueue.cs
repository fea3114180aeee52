namespace Orchestrator.Shared.Security;

/// <summary>
/// Runs the steps of TLS handshakes on a limited number of the pool's threads. A handshake costs milliseconds of CPU time, and all nodes
/// connect to a new leader. In the pool's own queue, their handshakes would delay Raft and the heartbeats of open sessions until these
/// time out and connect again.
/// </summary>
/// <remarks>
/// Only CPU time is limited: a handshake that waits for its peer holds nothing, so slow clients cannot keep others out. Begun handshakes
/// go first, and the others in their order. Only in a long queue does the newest go first (adaptive LIFO): under overload the oldest is
/// about to be given up by its client, while in a short queue that is steadily refilled it would never get its turn.
/// </remarks>
/// <param name="schedule">Puts an item at the end of the pool's queue.</param>
internal sealed class HandshakeQueue(int maxThreads, Action<IThreadPoolWorkItem> schedule) : IThreadPoolWorkItem
{
    /// <summary>A queue of this length is served within a fraction of a client's timeout.</summary>
    internal const int MaxOrdered = 32;

    private readonly Lock guard = new();
    private readonly LinkedList<TaskCompletionSource> begun = [];
    private readonly LinkedList<TaskCompletionSource> fresh = [];
    private int threads;

    /// <summary>One for the process, like the thread pool. It takes half of the CPUs at most.</summary>
    internal static HandshakeQueue Shared { get; } =
        new(Math.Max(1, Environment.ProcessorCount / 2), item => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false));

    /// <summary>The step is the caller's continuation, up to its next wait. Await the result without a synchronisation context.</summary>
    internal async Task WaitAsync(bool isFirstStep, CancellationToken stop)
    {
        var step = new LinkedListNode<TaskCompletionSource>(new());
        Add(step, isFirstStep);
        using var cancel = stop.UnsafeRegister((_, token) => Cancel(step, token), null);
        await step.Value.Task.ConfigureAwait(false);
    }

    /// <summary>Runs one step, and then goes to the end of the pool's queue.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        LinkedListNode<TaskCompletionSource>? step;
        lock (guard)
        {
            step = begun.First ?? (fresh.Count > MaxOrdered ? fresh.Last : fresh.First);
            if (step is null)
            {
                threads--;
                return;
            }

            step.List!.Remove(step);
        }

        step.Value.SetResult();
        schedule(this);
    }

    private void Add(LinkedListNode<TaskCompletionSource> step, bool isFirstStep)
    {
        lock (guard)
        {
            (isFirstStep ? fresh : begun).AddLast(step);
            if (threads == maxThreads)
                return;
            threads++;
        }

        schedule(this);
    }

    private void Cancel(LinkedListNode<TaskCompletionSource> step, CancellationToken token)
    {
        lock (guard)
        {
            if (step.List is null)
                return;
            step.List.Remove(step);
        }

        step.Value.SetCanceled(token);
    }
}
