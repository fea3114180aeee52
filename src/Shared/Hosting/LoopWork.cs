using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Runs a loop's operations and isolates their failures. If an operation throws any exception, that exception is logged and reported where
/// its user looks, and the loop goes on with the next operation.
/// </summary>
/// <remarks>
/// Two failures still end a loop, and the process with it. When memory is exhausted, every further step can fail at any place, and a new
/// process starts with free memory. And when a loop throws outside its operations, its own state is broken, and nothing may act on it.
/// </remarks>
public sealed class LoopWork(string loop, TimeProvider time, ILogger log)
{
    /// <summary>The same failure of the same operation is logged once in this time, and then with the number of repetitions.</summary>
    internal static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private const int MaxKinds = 256;

    private readonly Lock guard = new();
    private readonly Dictionary<(string Operation, Type Failure), (long Logged, int Since)> kinds = [];
    private long failures;
    private long failuresAtLastBackoff;
    private int failedIterations;

    /// <summary>The delays after repeated failure.</summary>
    public Backoff RetryBackoff { get; init; } = new() { First = TimeSpan.FromMilliseconds(10), Max = TimeSpan.FromSeconds(1) };

    /// <summary>The number of operations that have failed.</summary>
    public long Failures => Interlocked.Read(ref failures);

    /// <summary>Whether the failure must end the process, so that no loop may catch it.</summary>
    public static bool EndsProcess(Exception failure) => failure is OutOfMemoryException;

    /// <summary>
    /// Runs an operation; false when it failed. <paramref name="operation"/> names the work in the log, as in <c>closing port 80</c>.
    /// <paramref name="report"/> passes the failure on to where a user sees it.
    /// </summary>
    public bool Try(string operation, Action work, Action<Exception>? report = null)
    {
        try
        {
            work();
            ReportSuccess(operation);
            return true;
        }
        catch (Exception failure) when (!EndsProcess(failure))
        {
            ReportFailure(operation, failure, report);
            return false;
        }
    }

    /// <summary>
    /// Like <see cref="Try"/>, but after <paramref name="stop"/> is cancelled the operation's exception is thrown to the caller.
    /// </summary>
    public async Task<bool> TryAsync(string operation, Func<Task> work, CancellationToken stop, Action<Exception>? report = null)
    {
        try
        {
            await work();
            ReportSuccess(operation);
            return true;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !EndsProcess(failure))
        {
            ReportFailure(operation, failure, report);
            return false;
        }
    }

    /// <summary>Repeats an operation, with growing delays, until it succeeds.</summary>
    public async Task UntilDoneAsync(string operation, Func<Task> work, CancellationToken stop)
    {
        for (var attempt = 1; !await TryAsync(operation, work, stop); attempt++)
            await Task.Delay(RetryBackoff.Delay(attempt, 0), time, stop);
    }

    /// <summary>
    /// Repeats an operation until the loop is stopped, and backs off after a failure. Exceptions that the operation throws after the stop
    /// are ignored.
    /// </summary>
    public async Task ForeverAsync(string operation, Func<Task> work, CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                await TryAsync(operation, work, stop);
                await BackOffAsync(stop);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // Cancelled, or its socket was closed.
        }
    }

    /// <summary>
    /// Ends an iteration of the loop: returns at once when no operation has failed since the last call, and otherwise after a delay that
    /// grows with each such iteration. For the loop itself, not for its operations.
    /// </summary>
    public Task BackOffAsync(CancellationToken stop)
    {
        var now = Failures;
        failedIterations = now == failuresAtLastBackoff ? 0 : failedIterations + 1;
        failuresAtLastBackoff = now;
        return failedIterations == 0 ? Task.CompletedTask : Task.Delay(RetryBackoff.Delay(failedIterations, 0), time, stop);
    }

    /// <summary>Treats an exception that the caller caught as the failure of an operation.</summary>
    public void ReportFailure(string operation, Exception failure, Action<Exception>? report = null)
    {
        Interlocked.Increment(ref failures);
        try
        {
            report?.Invoke(failure);
        }
        catch (Exception reportError) when (!EndsProcess(reportError))
        {
            failure = new AggregateException(failure, reportError);
        }

        log.Failures()?.Fail($"{loop}: {operation}", $"{loop}: {operation} keeps failing: {failure.Message}");
        if (!ShouldLog(operation, failure, out var repetitions))
            return;
        if (repetitions == 0)
            log.OperationFailed(failure, loop, operation);
        else
            log.OperationStillFails(failure, loop, operation, repetitions);
    }

    private void ReportSuccess(string operation)
    {
        if (Failures > 0)
            log.Failures()?.Succeed($"{loop}: {operation}");
    }

    private bool ShouldLog(string operation, Exception failure, out int repetitions)
    {
        var kind = (operation, failure.GetType());
        var now = time.GetTimestamp();
        lock (guard)
        {
            repetitions = 0;
            if (kinds.TryGetValue(kind, out var known))
            {
                if (time.GetElapsedTime(known.Logged, now) < LogInterval)
                {
                    kinds[kind] = known with { Since = known.Since + 1 };
                    return false;
                }

                repetitions = known.Since;
            }
            else if (kinds.Count == MaxKinds)
            {
                kinds.Remove(kinds.MinBy(k => k.Value.Logged).Key);
            }

            kinds[kind] = (now, 0);
            return true;
        }
    }
}
