using Microsoft.Extensions.Logging;
using Orchestrator.Runtime;

namespace Orchestrator.Worker.Engine.Containers.Execs;

/// <summary>Follows the programs of started execs until they end.</summary>
/// <param name="ended">Called for each exec whose exit code is now known.</param>
internal sealed class ExecWatches(TimeProvider time, ILogger log, Action<Exec> ended) : IAsyncDisposable
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, Task> watches = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource closing = new();

    internal void Add(Exec exec, IExecSession session)
    {
        lock (guard)
            // Started under the lock, so that it is listed before it can remove itself.
            watches[exec.Id] = Task.Run(() => WatchAsync(exec, session));
    }

    /// <summary>Stops watching. The programs keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] running;
        lock (guard)
            running = [.. watches.Values];
        await closing.CancelAsync();
        await Task.WhenAll(running);
    }

    /// <remarks>
    /// A separate method, because the trimmed release binary did not release a lock that was taken in the finally block of an asynchronous
    /// method.
    /// </remarks>
    private void Remove(Exec exec)
    {
        lock (guard)
            watches.Remove(exec.Id);
    }

    private async Task WatchAsync(Exec exec, IExecSession session)
    {
        try
        {
            await FollowAsync(exec, session);
        }
        catch (OperationCanceledException) when (closing.IsCancellationRequested)
        {
            exec.Release(); // the daemon stops; the program keeps running
        }

        Remove(exec); // a watch that failed stays listed, so that DisposeAsync reports the failure
    }

    /// <summary>Records the program's end. Output that no client reads is read and discarded, so that the program does not block.</summary>
    private async Task FollowAsync(Exec exec, IExecSession session)
    {
        await using var held = session;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(closing.Token);
        var drained = DrainAsync(exec, session, over.Token);
        try
        {
            exec.Ended(await ExitCodeAsync(exec, session), time.GetUtcNow());
            ended(exec);
            await exec.Released.WaitAsync(closing.Token);
        }
        finally
        {
            await over.CancelAsync();
            await drained;
        }
    }

    private async Task<int> ExitCodeAsync(Exec exec, IExecSession session)
    {
        try
        {
            return (await session.Ended.WaitAsync(closing.Token)).ExitCode;
        }
        catch (RuntimeException e)
        {
            log.ContainerWorkFailed(e, exec.ContainerId, $"watching exec {exec.Id}");
            return 255;
        }
    }

    private static async Task DrainAsync(Exec exec, IExecSession session, CancellationToken stop)
    {
        await exec.Released.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var reads = new[] { session.Output, session.Error }.OfType<Stream>().Select(s => s.CopyToAsync(Stream.Null, stop));
        try
        {
            await Task.WhenAll(reads);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The program has ended, and its output with it.
        }
    }
}
