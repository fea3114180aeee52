using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>The supervisor's reaction to a loop that ends by an exception.</summary>
public enum LoopFailurePolicy
{
    /// <summary>The whole process stops: <see cref="LoopSupervisor.Failed"/> faults. For loops that own state.</summary>
    FailHost,

    /// <summary>The loop is started again after a back-off. For loops that keep no state of their own.</summary>
    Restart,
}

/// <summary>Starts named loops, keeps their tasks, restarts failed loops or stops the process, and awaits all of them at the end.</summary>
public sealed class LoopSupervisor(TimeProvider time, ILogger log, Func<double> jitter) : IAsyncDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private readonly TaskCompletionSource failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock guard = new();
    private readonly List<(string Name, Task Run)> loops = [];
    private bool stopped;

    public Backoff Backoff { get; init; } = new();

    /// <summary>Faults with the exception of a loop that failed and may not be restarted. Does not complete otherwise.</summary>
    public Task Failed => failed.Task;

    /// <summary>
    /// Starts a loop. It runs on the caller's synchronisation context, and ends when <see cref="StopAsync"/> cancels its token.
    /// </summary>
    public void Start(string name, Func<CancellationToken, Task> loop, LoopFailurePolicy whenFails)
    {
        lock (guard)
        {
            ObjectDisposedException.ThrowIf(stopped, this);
            loops.Add((name, SuperviseAsync(name, loop, whenFails, stopping.Token)));
        }
    }

    /// <summary>Cancels every loop and waits until the last one has ended.</summary>
    public async Task StopAsync()
    {
        (string Name, Task Run)[] all;
        lock (guard)
        {
            stopped = true;
            all = [.. loops];
        }

        await stopping.CancelAsync();
        await ShutdownWatchdog.WatchAsync(
            Task.WhenAll(all.Select(l => l.Run)),
            () => $"loop {string.Join(", ", all.Where(l => !l.Run.IsCompleted).Select(l => l.Name))}", time, log);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopping.Dispose();
    }

    private async Task SuperviseAsync(string name, Func<CancellationToken, Task> loop, LoopFailurePolicy whenFails, CancellationToken stop)
    {
        await Task.Yield(); // return to the caller before the loop's first iteration
        for (var attempt = 1; !stop.IsCancellationRequested; attempt++)
        {
            var began = time.GetTimestamp();
            try
            {
                await loop(stop);
                return;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                if (whenFails == LoopFailurePolicy.FailHost || LoopWork.EndsProcess(failure))
                {
                    log.LoopFailedHost(failure, name);
                    failed.TrySetException(failure);
                    return;
                }

                if (time.GetElapsedTime(began) > Backoff.Max)
                    attempt = 1; // it ran well for a long time: earlier failures no longer count
                var delay = Backoff.Delay(attempt, jitter());
                log.LoopRestarts(failure, name, delay);
                log.Failures()?.Fail(name, $"loop {name} keeps failing: {failure.Message}");
                await Task.Delay(delay, time, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }
}
