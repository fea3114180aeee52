using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// A dedicated thread for work inside a network namespace. It is not a thread of the pool, so no other code runs in the namespace that it
/// was left in. Work is done in the order in which it was queued.
/// </summary>
/// <remarks>
/// Completing a task may start a thread of the pool, and a new thread inherits its creator's namespace. So this thread completes each task
/// in the process's own namespace, and then goes back.
/// </remarks>
public sealed class NamespaceThread : IDisposable
{
    private const int StackBytes = 512 * 1024;

    /// <summary>
    /// Guarded by its own monitor, whose wait sleeps at once. A blocking collection spins first, which costs more than a short poll.
    /// </summary>
    private readonly Queue<Action> work = [];
    private readonly Thread thread;
    private bool isEnding;

    public NamespaceThread(string name)
    {
        thread = new Thread(RunQueue, StackBytes) { Name = name, IsBackground = true };
        thread.Start();
    }

    /// <summary>Runs the function on the thread. The task fails with the function's exception.</summary>
    public Task<T> RunAsync<T>(Func<T> function)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(() =>
        {
            SafeFileHandle? entered = null;
            try
            {
                T result;
                try
                {
                    result = function();
                }
                finally
                {
                    entered = ReturnToOwnNamespace();
                }

                done.SetResult(result);
            }
            catch (Exception error)
            {
                done.SetException(error);
            }

            using (entered)
            {
                if (entered is not null)
                    Namespaces.EnterNetwork(entered);
            }
        });
        return done.Task;
    }

    public Task RunAsync(Action action) => RunAsync(() =>
    {
        action();
        return true;
    });

    /// <summary>Finishes the queued work and ends the thread.</summary>
    public void Dispose()
    {
        lock (work)
        {
            if (isEnding)
                return;
            isEnding = true;
            Monitor.Pulse(work);
        }

        thread.Join();
    }

    /// <summary>Returns the namespace that the thread was in; null if that was the process's own.</summary>
    private static SafeFileHandle? ReturnToOwnNamespace()
    {
        if (!Namespaces.HasLeftOwn())
            return null;
        using var own = Namespaces.OpenOwn();
        var entered = Namespaces.OpenCurrent();
        try
        {
            Namespaces.EnterNetwork(own);
            return entered;
        }
        catch
        {
            entered.Dispose();
            throw;
        }
    }

    private void Enqueue(Action item)
    {
        lock (work)
        {
            ObjectDisposedException.ThrowIf(isEnding, this);
            work.Enqueue(item);
            Monitor.Pulse(work);
        }
    }

    private void RunQueue()
    {
        while (Dequeue() is { } item)
            item();
    }

    /// <summary>Waits for the next item. Null: the thread has to end.</summary>
    private Action? Dequeue()
    {
        lock (work)
        {
            while (work.Count == 0 && !isEnding)
                Monitor.Wait(work);
            return work.TryDequeue(out var item) ? item : null;
        }
    }
}
