namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// The work for one thread, in order. The thread sleeps as soon as the queue is empty. The framework's own queues spin first, which takes
/// the CPU from the threads whose work they wait for.
/// </summary>
internal sealed class WorkQueue<T> : IDisposable
{
    private readonly Lock guard = new();
    private readonly Queue<T> items = new();
    private readonly AutoResetEvent arrived = new(false);
    private bool sleeps;
    private bool closed;

    /// <summary>The queue is closed and empty.</summary>
    internal bool IsDone
    {
        get
        {
            lock (guard)
                return closed && items.Count == 0;
        }
    }

    /// <summary>False if the queue is closed.</summary>
    internal bool TryAdd(T item)
    {
        lock (guard)
        {
            if (closed)
                return false;
            items.Enqueue(item);
            if (sleeps)
                arrived.Set(); // under the lock: the thread that takes the last item may dispose of this queue
            sleeps = false;
            return true;
        }
    }

    /// <summary>Takes the next item, or waits for one. False if none arrived in time or the queue is closed.</summary>
    internal bool TryTake(out T item, TimeSpan wait)
    {
        while (true)
        {
            lock (guard)
            {
                if (items.TryDequeue(out item!))
                    return true;
                if (closed || wait == TimeSpan.Zero)
                    return false;
                sleeps = true;
            }

            if (arrived.WaitOne(wait))
                continue;
            wait = TimeSpan.Zero; // something may have come at the last moment
            lock (guard)
                sleeps = false;
        }
    }

    /// <summary>Accepts no more items. Those in the queue can still be taken.</summary>
    internal void Close()
    {
        lock (guard)
        {
            closed = true;
            arrived.Set();
        }
    }

    public void Dispose() => arrived.Dispose();
}
