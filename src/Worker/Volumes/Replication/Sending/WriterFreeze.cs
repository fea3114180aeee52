using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>Runs work while a volume's writers are frozen, one freeze at a time and for a bounded time.</summary>
internal sealed class WriterFreeze(Func<CancellationToken, Task<IAsyncDisposable>> freeze, TimeProvider time, CopyLimits limits)
{
    private const double TrialShare = 0.8;

    private readonly Lock gate = new();
    private long? overrun;

    internal Histogram? Durations { get; init; }

    /// <summary>It knows why a freeze has to read files in full.</summary>
    internal VolumeWrites? Writes { get; init; }

    /// <summary>The last freeze or trial was too long, so the next freeze needs a trial.</summary>
    internal bool HasOverrun => overrun is not null;

    /// <summary>The last freeze took less than half of <see cref="CopyLimits.ShortFreeze"/>.</summary>
    internal bool WasShort { get; private set; } = true;

    /// <summary>False for <see cref="CopyLimits.FreezeBackoff"/> after a freeze that was too long.</summary>
    internal bool IsAllowed
    {
        get
        {
            lock (gate)
                return overrun is not { } since || time.GetElapsedTime(since) >= limits.FreezeBackoff;
        }
    }

    /// <summary>Throws while freezes are suspended, so that no pass is made in vain.</summary>
    internal void EnsureAllowed()
    {
        if (!IsAllowed)
            throw TooLong(limits.MaxFreeze);
    }

    /// <summary>Runs work without a freeze. If it comes near the limit, freezes are suspended as if one had reached that.</summary>
    internal void Try(Action<CancellationToken> work, CancellationToken cancel)
    {
        using var deadline = new Deadline(limits.MaxFreeze * TrialShare, time, cancel);
        try
        {
            work(deadline.Token);
            deadline.Token.ThrowIfCancellationRequested();
            overrun = null;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            overrun = time.GetTimestamp();
            throw TooLong(limits.MaxFreeze);
        }
    }

    /// <summary>
    /// Returns the instant that the work has seen. The writers are thawed at the limit, also if the work is stuck in a read.
    /// </summary>
    /// <param name="thawed">Gets the freeze's duration, also if the work fails.</param>
    /// <param name="shared">Null: only this volume's writers are frozen.</param>
    internal DateTimeOffset Run(
        Action<CancellationToken> work, TimeSpan limit, Action<TimeSpan>? thawed, SharedFreeze? shared, CancellationToken cancel)
    {
        // Without the gate: two groups of copies that each had the gate of one volume would wait for each other.
        if (shared is not null)
            return RunFrozen(work, limit, thawed, shared, cancel);
        lock (gate)
            return RunFrozen(work, limit, thawed, FreezeAloneAsync, cancel);
    }

    private DateTimeOffset RunFrozen(
        Action<CancellationToken> work, TimeSpan limit, Action<TimeSpan>? thawed, SharedFreeze begin, CancellationToken cancel)
    {
        EnsureAllowed();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var frozen = begin(cancel).GetAwaiter().GetResult();
        var (working, failure) = (Task.CompletedTask, (string?)null);
        try
        {
            working = BlockingWork.Start(() => work(stop.Token), stop.Token);
            working.WaitAsync(limit, time, cancel).GetAwaiter().GetResult();
        }
        catch (TimeoutException)
        {
            overrun = limit < limits.MaxFreeze ? null : time.GetTimestamp();
            failure = TooLong(limit).Message;
            throw TooLong(limit);
        }
        catch (Exception e)
        {
            failure = e.Message;
            throw;
        }
        finally
        {
            stop.Cancel();
            try
            {
                (var duration, failure) = frozen.EndAsync(failure).GetAwaiter().GetResult();
                WasShort = duration < limits.ShortFreeze / 2;
                Durations?.Add(duration);
                thawed?.Invoke(duration);
            }
            finally
            {
                BlockingWork.Join(working);
            }
        }

        return failure is null ? frozen.SnapshotTime : throw new ReplicationException(failure) { IsWorthRetrying = true };
    }

    private async Task<ActiveFreeze> FreezeAloneAsync(CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var frozen = await freeze(cancel);
        return new(time.GetUtcNow(), async failure =>
        {
            await frozen.DisposeAsync();
            return new(time.GetElapsedTime(began), failure);
        });
    }

    private ReplicationException TooLong(TimeSpan limit) => new(
        $"reading the volume's changed files would freeze its containers for more than {limit.TotalSeconds:0.#} s. "
        + (Writes?.Failure is { } reason ? $"Its writes are not tracked: {reason}. " : "")
        + "Put the data root on xfs or btrfs, where files are cloned instead of read, or divide the data into smaller volumes. "
        + "A move needs no freeze if its target is not a standby")
    {
        IsWorthRetrying = limit < limits.MaxFreeze,
    };
}
