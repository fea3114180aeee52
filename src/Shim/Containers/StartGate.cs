using System.Collections.Concurrent;
using Orchestrator.Runtime;

namespace Orchestrator.Shim.Containers;

/// <summary>Tracks the container starts in progress. New ones wait while this process is being replaced.</summary>
internal sealed class StartGate
{
    private readonly ConcurrentDictionary<string, Task> starting = new();
    private volatile Task unpaused = Task.CompletedTask;

    /// <summary>Runs the start of one container.</summary>
    internal async Task<T> StartAsync<T>(string id, Func<Task<T>> start)
    {
        await unpaused;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!starting.TryAdd(id, ended.Task))
            throw new RuntimeException($"A container {id} is already being started.");
        try
        {
            return await start();
        }
        finally
        {
            starting.TryRemove(id, out _);
            ended.SetResult();
        }
    }

    /// <summary>Completes when the present starts have ended.</summary>
    internal Task EndedAsync(CancellationToken stop) => Task.WhenAll(starting.Values).WaitAsync(stop);

    /// <summary>Runs work while no container is being started.</summary>
    internal async Task<T> PausedAsync<T>(Func<Task<T>> work)
    {
        var resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        unpaused = resumed.Task;
        try
        {
            await EndedAsync(CancellationToken.None);
            return await work();
        }
        finally
        {
            resumed.SetResult();
        }
    }
}
