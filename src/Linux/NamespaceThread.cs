using System.Collections.Concurrent;

namespace Orchestrator.Linux;

/// <summary>
/// A dedicated thread for work inside a network namespace. It is not a thread of the pool, so no other code runs in the namespace that it
/// was left in. Work is done in the order in which it was queued.
/// </summary>
public sealed class NamespaceThread : IDisposable
{
    private const int StackBytes = 512 * 1024;

    private readonly BlockingCollection<Action> work = [];
    private readonly Thread thread;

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
            try
            {
                done.SetResult(function());
            }
            catch (Exception error)
            {
                done.SetException(error);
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
        if (work.IsAddingCompleted)
            return;
        work.CompleteAdding();
        thread.Join();
        work.Dispose();
    }

    private void Enqueue(Action item)
    {
        try
        {
            work.Add(item);
        }
        catch (InvalidOperationException error)
        {
            throw new ObjectDisposedException($"thread '{thread.Name}' has ended", error);
        }
    }

    private void RunQueue()
    {
        foreach (var item in work.GetConsumingEnumerable())
            item();
    }
}
