using System.Runtime.ExceptionServices;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Runs at most one worker for each key, so that a subject that hangs delays no other. A worker begins on its caller's synchronisation
/// context, and is forgotten when it ends. Disposing cancels and awaits all. One loop owns the instance.
/// </summary>
/// <remarks>Workers handle their failures (<see cref="LoopWork"/>). One that escapes is thrown at the next start.</remarks>
public sealed class KeyedWorkers<TKey>(CancellationToken stop) : IAsyncDisposable where TKey : class
{
    private readonly Lock guard = new();
    private readonly Dictionary<TKey, Worker> workers = [];
    private volatile ExceptionDispatchInfo? escaped;

    public bool IsRunning(TKey key)
    {
        lock (guard)
            return workers.ContainsKey(key);
    }

    /// <summary>Starts the key's worker unless it runs. The result completes when the worker has ended.</summary>
    public Task Start(TKey key, Func<CancellationToken, Task> run)
    {
        Worker? running;
        lock (guard)
            running = workers.GetValueOrDefault(key);
        return running?.Ended ?? Begin(key, (_, ends) => run(ends));
    }

    /// <summary>
    /// Starts the key's worker, or signals the one that runs. If that one ends without having taken the signal, the newest
    /// <paramref name="run"/> follows it.
    /// </summary>
    public void Wake(TKey key, Func<Wakeup, CancellationToken, Task> run)
    {
        lock (guard)
        {
            if (workers.TryGetValue(key, out var worker))
            {
                worker.Run = run;
                worker.Wakeup.Set();
                return;
            }
        }

        _ = Begin(key, run);
    }

    /// <summary>Cancels and awaits the workers of all other keys, and then starts those that are missing.</summary>
    public async Task KeepOnlyAsync(IReadOnlyCollection<TKey> keys, Func<TKey, CancellationToken, Task> run)
    {
        await StopAsync(key => !keys.Contains(key));
        foreach (var key in keys)
            _ = Start(key, ends => run(key, ends));
    }

    public async ValueTask DisposeAsync() => await StopAsync(_ => true);

    private Task StopAsync(Func<TKey, bool> isUnwanted)
    {
        List<Worker> unwanted;
        lock (guard)
            unwanted = [.. workers.Keys.Where(isUnwanted).Select(key => workers[key])];
        unwanted.ForEach(worker => worker.Cancel());
        return Task.WhenAll(unwanted.Select(worker => worker.Ended));
    }

    private Task Begin(TKey key, Func<Wakeup, CancellationToken, Task> run)
    {
        escaped?.Throw();
        var worker = new Worker { Run = run };
        lock (guard)
            workers.Add(key, worker);
        return worker.Ended = RunAsync(key, worker);
    }

    private async Task RunAsync(TKey key, Worker worker)
    {
        using var link = stop.UnsafeRegister(static w => ((Worker)w!).Cancel(), worker);
        do
        {
            try
            {
                await worker.Run(worker.Wakeup, worker.Token);
            }
            catch (Exception failure)
            {
                escaped ??= worker.IsCancellationRequested ? null : ExceptionDispatchInfo.Capture(failure);
            }
        }
        while (!TryRemove(key, worker));
    }

    private bool TryRemove(TKey key, Worker worker)
    {
        lock (guard)
            return (worker.IsCancellationRequested || !worker.Wakeup.Reset()) && workers.Remove(key);
    }

    /// <summary>It has no timer and no link to release, so it is not disposed, and may be cancelled after its end.</summary>
    private sealed class Worker : CancellationTokenSource
    {
        internal required Func<Wakeup, CancellationToken, Task> Run { get; set; }
        internal Wakeup Wakeup { get; } = new();
        internal Task Ended { get; set; } = Task.CompletedTask;
    }
}
