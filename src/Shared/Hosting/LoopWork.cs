using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Runs the operations of one loop's work. If an operation throws, whatever it throws, the exception is logged and reported where its user
/// looks, and the loop goes on with the next operation.
/// </summary>
/// <remarks>
/// Two failures still end a loop, and the process with it. When memory is exhausted, every further step can fail at any place, and a new
/// process starts with free memory. And when a loop throws outside its operations, its own state is broken, and nothing may act on it.
/// </remarks>
public sealed class LoopWork(string loop, TimeProvider time, ILogger log)
{
    /// <summary>The same failure of the same operation is logged once in this time, and then with the number of repetitions.</summary>
    internal static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    private const int MostKinds = 256;

    private readonly Lock guard = new();
    private readonly Dictionary<(string Piece, Type Failure), (long Logged, int Since)> kinds = [];
    private long failures;
    private long rested;
    private int badTurns;

    /// <summary>The delays after repeated failure.</summary>
    public Backoff Rests { get; init; } = new() { First = TimeSpan.FromMilliseconds(10), Most = TimeSpan.FromSeconds(1) };

    /// <summary>The number of operations that have failed.</summary>
    public long Failures => Interlocked.Read(ref failures);

    /// <summary>Whether the failure must end the process, so that no loop may catch it.</summary>
    public static bool EndsProcess(Exception failure) => failure is OutOfMemoryException;

    /// <summary>
    /// Runs an operation; false when it failed. <paramref name="piece"/> names the work in the log, as in <c>closing port 80</c>.
    /// <paramref name="tell"/> passes the failure on to where a user sees it.
    /// </summary>
    public bool Try(string piece, Action work, Action<Exception>? tell = null)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception failure) when (!EndsProcess(failure))
        {
            Bear(piece, failure, tell);
            return false;
        }
    }

    /// <summary>
    /// Like <see cref="Try"/>, but after <paramref name="stop"/> is cancelled the operation's exception is thrown to the caller.
    /// </summary>
    public async Task<bool> TryAsync(string piece, Func<Task> work, CancellationToken stop, Action<Exception>? tell = null)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !EndsProcess(failure))
        {
            Bear(piece, failure, tell);
            return false;
        }
    }

    /// <summary>Repeats an operation, with growing delays, until it succeeds.</summary>
    public async Task UntilDoneAsync(string piece, Func<Task> work, CancellationToken stop)
    {
        for (var attempt = 1; !await TryAsync(piece, work, stop); attempt++)
            await Task.Delay(Rests.Delay(attempt, 0), time, stop);
    }

    /// <summary>
    /// Repeats an operation until the loop is stopped, and backs off after a failure. Exceptions that the operation throws after the stop
    /// are ignored.
    /// </summary>
    public async Task ForeverAsync(string piece, Func<Task> work, CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                await TryAsync(piece, work, stop);
                await RestAsync(stop);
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
    public Task RestAsync(CancellationToken stop)
    {
        var now = Failures;
        badTurns = now == rested ? 0 : badTurns + 1;
        rested = now;
        return badTurns == 0 ? Task.CompletedTask : Task.Delay(Rests.Delay(badTurns, 0), time, stop);
    }

    /// <summary>Treats an exception that the caller caught as the failure of an operation.</summary>
    public void Bear(string piece, Exception failure, Action<Exception>? tell = null)
    {
        Interlocked.Increment(ref failures);
        try
        {
            tell?.Invoke(failure);
        }
        catch (Exception untold) when (!EndsProcess(untold))
        {
            failure = new AggregateException(failure, untold);
        }

        if (!IsNews(piece, failure, out var repetitions))
            return;
        if (repetitions == 0)
            log.PieceFailed(failure, loop, piece);
        else
            log.PieceFailsOn(failure, loop, piece, repetitions);
    }

    private bool IsNews(string piece, Exception failure, out int repetitions)
    {
        var kind = (piece, failure.GetType());
        var now = time.GetTimestamp();
        lock (guard)
        {
            repetitions = 0;
            if (kinds.TryGetValue(kind, out var known))
            {
                if (time.GetElapsedTime(known.Logged, now) < Quiet)
                {
                    kinds[kind] = known with { Since = known.Since + 1 };
                    return false;
                }

                repetitions = known.Since;
            }
            else if (kinds.Count == MostKinds)
            {
                kinds.Remove(kinds.MinBy(k => k.Value.Logged).Key);
            }

            kinds[kind] = (now, 0);
            return true;
        }
    }
}
