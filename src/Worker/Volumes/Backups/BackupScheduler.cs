using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The present order for the backups of one volume or of the swarm, or for a volume's test restores.</summary>
/// <param name="Request">The newest <see cref="OwnedVolume.BackupRequest"/>.</param>
/// <param name="Settings">Changes with the policy and its secrets. A change ends the back-off, because it may be the remedy.</param>
public sealed record BackupOrder(string? Schedule, ulong Request, string Settings)
{
    private static readonly Backoff DefaultRetry = new() { First = TimeSpan.FromMinutes(1), Max = TimeSpan.FromHours(1) };

    /// <summary>The last backup no longer serves, so one is due whatever the schedule says.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>Another volume waits to share its instant, so a backup is due even after a failure.</summary>
    public bool IsAwaited { get; init; }

    public Backoff Retry { get; init; } = DefaultRetry;
}

/// <summary>The circumstances of one backup.</summary>
/// <param name="Request">The request that it serves; null: it is a scheduled one.</param>
/// <param name="Failures">The attempts that have failed since the last success.</param>
public readonly record struct BackupRun(ulong? Request, int Failures);

/// <summary>
/// Carries out <see cref="BackupSchedulePlan"/>: runs one backup at a time and its retention after it, and keeps the status.
/// </summary>
/// <param name="status">The last known status.</param>
/// <param name="report">Receives each new status.</param>
/// <param name="changed">Announces that the order may have changed.</param>
public sealed class BackupScheduler(BackupStatus status, Action<BackupStatus> report, AsyncSignal changed, TimeProvider time, LoopWork work)
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>The wall clock may jump while a timer runs.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromMinutes(1);

    private readonly Lock guard = new();
    private volatile BackupStatus current = status;
    private volatile bool interruptsRetention;
    private BackupFailures failures;
    private bool wasRetentionInterrupted;

    public BackupStatus Status => current;

    /// <summary>Thread-safe.</summary>
    public void Update(Func<BackupStatus, BackupStatus> change)
    {
        lock (guard)
        {
            var next = change(current);
            if (next == current)
                return;
            report(current = next);
        }

        changed.NotifyAll();
    }

    /// <summary>For <see cref="ResticClient.OnLocked"/>.</summary>
    /// <param name="subject">The work that waits, such as <c>the backup</c>.</param>
    public Action<bool> ReportsLocks(string subject) =>
        isLocked => Update(known =>
            known with { Waiting = isLocked ? $"{subject} waits, because another restic has locked the repository" : null });

    /// <summary>Runs until it is cancelled, which also ends a running backup.</summary>
    public async Task RunAsync(
        Func<BackupOrder> order, Func<BackupRun, CancellationToken, Task<BackupResult>> backUp, CancellationToken stop)
    {
        lock (guard)
            report(current = current with { Since = current.Since ?? time.GetUtcNow() });
        var settings = order().Settings;
        Task running = Task.CompletedTask, retention = Task.CompletedTask;
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                var isIdle = running.IsCompleted; // first, because a backup starts its retention before it ends
                var isRetaining = !retention.IsCompleted;
                var (wanted, now) = (order(), time.GetUtcNow());
                if (isIdle && wanted.Settings != settings)
                    (settings, failures) = (wanted.Settings, default);
                var seen = current;
                var plan = BackupSchedulePlan.Make(wanted, seen, failures, now);
                Update(known => known with { IsOverdue = plan.IsOverdue });
                var request = wanted.Request > seen.Request ? wanted.Request : (ulong?)null;
                if (plan.IsDue && isIdle && !isRetaining)
                {
                    (running, isIdle) = (Watch(BackUpAsync(new(request, failures.Count))), false);
                }
                else if (plan.IsDue && isRetaining
                    && (request is not null || wanted.IsAwaited || seen.Waiting is not null || !wasRetentionInterrupted))
                {
                    // With a short schedule, every second retention runs to its end. Else none ever would.
                    interruptsRetention = true;
                    changed.NotifyAll();
                }

                var sleep = plan.WakeAt - now > MaxSleep ? MaxSleep : plan.WakeAt - now;
                await changed.UntilAsync(
                    () => running.IsCompleted != isIdle || retention.IsCompleted == isRetaining || !ReferenceEquals(current, seen)
                        || order() != wanted,
                    sleep, time, stop);
            }
        }
        finally
        {
            await running.ConfigureAwait(Quietly);
            await retention.ConfigureAwait(Quietly);
        }

        async Task BackUpAsync(BackupRun run)
        {
            if (await RecordAsync(() => backUp(run, stop), run.Request ?? 0, stop) is { } remove)
                retention = Watch(RetainAsync(remove, stop));
        }
    }

    private Task Watch(Task task)
    {
        task.GetAwaiter().OnCompleted(changed.NotifyAll);
        return task;
    }

    /// <summary>Returns the retention that is due now.</summary>
    private async Task<Func<CancellationToken, Task>?> RecordAsync(Func<Task<BackupResult>> backUp, ulong request, CancellationToken stop)
    {
        try
        {
            var result = await backUp();
            failures = default;
            Update(known => known with
            {
                Request = Math.Max(request, known.Request), SnapshotTime = result.SnapshotTime, Snapshot = result.Snapshot,
                Node = Environment.MachineName, Error = null, MissingSnapshot = null, RepositoryError = null, IsOverdue = false,
                RetentionError = result.Retention is null ? null : known.RetentionError,
            });
            return result.Retention;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            if (failure is not IOException)
                work.ReportFailure("a backup", failure);
            failures = new(failures.Count + 1, time.GetUtcNow());
            Update(known => known with { Request = Math.Max(request, known.Request), Error = failure.Message });
            return null;
        }
    }

    /// <summary>restic can be interrupted at any point of a prune. The next retention does the rest.</summary>
    private async Task RetainAsync(Func<CancellationToken, Task> remove, CancellationToken stop)
    {
        interruptsRetention = false;
        try
        {
            await changed.RunWhileAsync(() => !interruptsRetention, async ends =>
            {
                await remove(ends);
                Update(known => known with { RetentionError = null });
            }, stop);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            if (failure is not IOException)
                work.ReportFailure("the retention of backups", failure);
            Update(known => known with { RetentionError = failure.Message });
        }

        wasRetentionInterrupted = interruptsRetention;
    }
}
