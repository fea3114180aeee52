using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Runtime.Consoles;

/// <summary>
/// One thread that waits for the output and the end of all containers. Pending asynchronous reads on FIFOs would each hold a thread of the
/// pool. Handlers run on the loop's thread and may keep state there without locks. If one throws, the others are not affected: its
/// descriptor is not watched for a while, longer each time, and then watched again.
/// </summary>
public sealed class EventLoop : IDisposable
{
    private readonly Epoll epoll = new();
    private readonly Dictionary<ulong, (Action Ready, bool Writing)> handlers = [];
    private readonly Dictionary<SafeFileHandle, ulong> watched = [];
    private readonly ConcurrentQueue<Action> posted = new();
    private readonly CancellationTokenSource over = new();
    private readonly Dictionary<ulong, int> failures = [];
    private readonly HashSet<ulong> suspended = [];
    private readonly Backoff backoffs = new() { First = TimeSpan.FromMilliseconds(10), Max = TimeSpan.FromSeconds(1) };
    private readonly TimeProvider time;
    private readonly Action<Exception> failed;
    private readonly Action<Exception> died;
    private readonly Thread thread;
    private ulong nextToken = 1;
    private volatile bool stopping;
    private volatile bool ended;

    /// <param name="time">The clock of these pauses.</param>
    /// <param name="failed">Receives what handlers and posted actions throw.</param>
    /// <param name="died">Called when the loop has ended because the kernel refuses to wait or memory is exhausted.</param>
    public EventLoop(TimeProvider time, Action<Exception> failed, Action<Exception> died)
    {
        this.time = time;
        this.failed = failed;
        this.died = died;
        thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "events" };
        thread.Start();
    }

    /// <summary>
    /// Runs an action on the loop's thread, after all actions posted before. Once the loop has ended, runs it on the caller's thread.
    /// </summary>
    public void Post(Action action)
    {
        posted.Enqueue(action);
        if (!ended)
            epoll.Wake();
        if (ended)
            RunPosted();
    }

    /// <summary>On the loop's thread: calls the handler whenever the descriptor can be read (or written) or has hung up.</summary>
    public ulong Watch(SafeFileHandle fd, Action ready, bool writing = false)
    {
        var token = nextToken++;
        epoll.Add(fd, token, writing);
        handlers.Add(token, (ready, writing));
        watched.Add(fd, token);
        return token;
    }

    /// <summary>On the loop's thread: stops watching a descriptor that is still open.</summary>
    public void Unwatch(SafeFileHandle fd, ulong token)
    {
        if (!handlers.Remove(token))
            return;
        watched.Remove(fd);
        failures.Remove(token);
        if (!suspended.Remove(token) && !ended)
            epoll.Remove(fd);
    }

    /// <summary>On the loop's thread: repeats an action, with growing pauses, until it does not throw or is no longer wanted.</summary>
    public void RetryUntilDone(Action action, Func<bool> wanted, int attempt = 1)
    {
        if (wanted() && !Try(action))
            Later(attempt, () => RetryUntilDone(action, wanted, attempt + 1));
    }

    /// <summary>
    /// Closes a descriptor after all actions posted before, and stops watching it first. If a duplicate keeps the file open, epoll would
    /// otherwise report it for ever, and the watch could no longer be removed.
    /// </summary>
    public void Close(SafeFileHandle fd) => Post(() =>
    {
        if (watched.TryGetValue(fd, out var token))
            Unwatch(fd, token);
        fd.Dispose();
    });

    /// <summary>Completes once the descriptor can be read (or written) or has hung up. One wait at a time for each descriptor.</summary>
    /// <exception cref="OperationCanceledException">Also when the loop has ended.</exception>
    public async Task ReadyAsync(SafeFileHandle fd, bool writing, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, over.Token);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var token = 0UL;
        Post(() => Begin());
        await using var registration = either.Token.Register(() => Post(() =>
        {
            if (done.TrySetCanceled(CancellationToken.None))
                Unwatch(fd, token);
        }));
        await done.Task;

        void Begin()
        {
            if (ended || fd.IsClosed || done.Task.IsCompleted)
                done.TrySetCanceled(CancellationToken.None);
            else
                token = Watch(fd, Finish, writing);
        }

        void Finish()
        {
            Unwatch(fd, token);
            done.TrySetResult();
        }
    }

    public void Dispose()
    {
        if (stopping)
            return;
        stopping = true;
        epoll.Wake();
        thread.Join();
        RunPosted();
        epoll.Dispose();
        over.Dispose();
    }

    private void Run()
    {
        Span<ulong> ready = stackalloc ulong[64];
        try
        {
            while (!stopping)
            {
                var count = epoll.Wait(ready);
                while (posted.TryDequeue(out var action))
                    Try(action);
                foreach (var token in ready[..count])
                    Handle(token);
            }
        }
        catch (Exception error)
        {
            died(error);
        }
        ended = true;
        over.Cancel(); // pending waits would otherwise never end
        RunPosted();
    }

    private void Handle(ulong token)
    {
        // An earlier handler of this turn may have stopped watching it.
        if (!handlers.TryGetValue(token, out var handler))
            return;
        if (Try(handler.Ready))
        {
            failures.Remove(token);
        }
        else if (handlers.ContainsKey(token))
        {
            // The kernel would report the descriptor again at once.
            var fd = watched.First(w => w.Value == token).Key;
            Try(() => epoll.Remove(fd));
            suspended.Add(token);
            Later(failures[token] = failures.GetValueOrDefault(token) + 1, () => RetryUntilDone(
                () =>
                {
                    epoll.Add(fd, token, handler.Writing);
                    suspended.Remove(token);
                },
                () => suspended.Contains(token)));
        }
    }

    private bool Try(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            failed(error);
            return false;
        }
    }

    /// <summary>Posts an action after a pause. The task is not awaited; the loop's end cancels it.</summary>
    private void Later(int attempt, Action action) => _ = Task.Delay(backoffs.Delay(attempt, 0), time, over.Token)
        .ContinueWith(_ => Post(action), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);

    /// <summary>Runs the actions that are posted after the loop's end, on the thread of the caller.</summary>
    private void RunPosted()
    {
        lock (handlers)
        {
            while (posted.TryDequeue(out var action))
                Try(action);
        }
    }
}
