using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Threads for work that blocks in the kernel, such as a launch, which waits for its child's exec. So the thread pool, which serves the
/// socket, never waits for it. An idle thread sleeps at once, and new work wakes only the thread that went to sleep last. .NET's blocking
/// queues would first spin, on a CPU that the child needs, and a thread that is woken through a monitor has to wait for the waking
/// one to release it.
/// </summary>
internal sealed class WorkThreads : IDisposable
{
    private const int StackSize = 512 * 1024;

    private readonly object gate = new();
    private readonly Queue<Action> queue = new();
    private readonly Stack<SafeFileHandle> idle = new();
    private readonly SafeFileHandle[] signals;
    private readonly Thread[] threads;
    private bool closed;

    internal WorkThreads(int count)
    {
        signals = [.. Enumerable.Range(0, count).Select(_ => EventFd.MakeSemaphore())];
        threads = [.. signals.Select(
            (signal, n) => new Thread(() => Run(signal), StackSize) { IsBackground = true, Name = $"launch {n + 1}" })];
        foreach (var thread in threads)
            thread.Start();
    }

    /// <summary>Runs the work on one of the threads. The task fails with its exception.</summary>
    /// <param name="then">With <see cref="TaskCreationOptions.None"/>, code that awaits the task continues on the same thread and must not
    /// block it.</param>
    internal Task<T> RunAsync<T>(Func<T> work, TaskCreationOptions then = TaskCreationOptions.RunContinuationsAsynchronously)
    {
        var result = new TaskCompletionSource<T>(then);
        Add(() =>
        {
            T value;
            try
            {
                value = work();
            }
            catch (Exception error)
            {
                result.SetException(error);
                return;
            }
            result.SetResult(value);
        });
        return result.Task;
    }

    /// <summary>Finishes the queued work and ends the threads.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            closed = true;
            while (idle.TryPop(out var signal))
                EventFd.Raise(signal);
        }
        foreach (var thread in threads)
            thread.Join();
        foreach (var signal in signals)
            signal.Dispose();
    }

    private void Add(Action work)
    {
        SafeFileHandle? signal;
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(closed, this);
            queue.Enqueue(work);
            idle.TryPop(out signal);
        }
        // Outside the lock, so that the woken thread does not have to wait for it.
        if (signal is not null)
            EventFd.Raise(signal);
    }

    private void Run(SafeFileHandle signal)
    {
        while (Next(signal, out var work))
        {
            if (work is null)
                EventFd.Wait(signal);
            else
                work();
        }
    }

    /// <summary>
    /// Takes the next work. False: everything is done and the threads end. Null work: the thread was registered as idle and has to wait for
    /// its signal.
    /// </summary>
    private bool Next(SafeFileHandle signal, out Action? work)
    {
        lock (gate)
        {
            if (queue.TryDequeue(out work))
                return true;
            if (!closed)
                idle.Push(signal);
            return !closed;
        }
    }
}
