using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The present order for the backups of one volume, or of the swarm.</summary>
/// <param name="Request">The newest <see cref="OwnedVolume.BackupRequest"/>.</param>
/// <param name="Settings">Changes with the policy and its secrets. A change ends the back-off, because it may be the remedy.</param>
public sealed record BackupOrder(string? Schedule, ulong Request, string Settings);

/// <summary>Carries out <see cref="BackupSchedulePlan"/>: runs one backup at a time, and keeps the status.</summary>
/// <param name="status">The last known status.</param>
/// <param name="report">Receives each new status.</param>
public sealed class BackupScheduler(BackupStatus status, Action<BackupStatus> report, TimeProvider time, LoopWork work)
{
    /// <summary>The wall clock may jump while a timer runs.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromMinutes(1);

    private BackupStatus current = status;
    private BackupFailures failures;

    /// <summary>Runs until it is cancelled, which also ends a running backup.</summary>
    /// <param name="changed">Announces that <paramref name="order"/> may return something else.</param>
    public async Task RunAsync(
        Func<BackupOrder> order, AsyncSignal changed, Func<CancellationToken, Task<BackupResult>> backUp, CancellationToken stop)
    {
        report(current = current with { Since = current.Since ?? time.GetUtcNow() });
        var settings = order().Settings;
        (Task<BackupResult> Result, ulong Request)? running = null;
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                var (wanted, before) = (order(), current);
                if (running is { Result.IsCompleted: true } ended)
                {
                    running = null;
                    await RecordAsync(ended.Result, ended.Request, stop);
                }

                if (running is null && wanted.Settings != settings)
                    (settings, failures) = (wanted.Settings, default);
                var now = time.GetUtcNow();
                var plan = BackupSchedulePlan.Make(wanted.Schedule, current, wanted.Request, failures, now);
                current = current with { IsOverdue = plan.IsOverdue };
                if (current != before)
                    report(current);
                if (plan.IsDue && running is null)
                {
                    running = (StartAsync(backUp, stop), wanted.Request);
                    running.Value.Result.GetAwaiter().OnCompleted(changed.NotifyAll);
                }

                var sleep = plan.WakeAt - now > MaxSleep ? MaxSleep : plan.WakeAt - now;
                await changed.UntilAsync(() => running is { Result.IsCompleted: true } || order() != wanted, sleep, time, stop);
            }
        }
        finally
        {
            if (running is { Result: Task unfinished })
                await unfinished.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Turns an exception before the first await into the task's.</summary>
    private static async Task<BackupResult> StartAsync(Func<CancellationToken, Task<BackupResult>> backUp, CancellationToken stop) =>
        await backUp(stop);

    private async Task RecordAsync(Task<BackupResult> ended, ulong request, CancellationToken stop)
    {
        current = current with { Request = Math.Max(request, current.Request) };
        try
        {
            var result = await ended;
            current = current with { SnapshotTime = result.SnapshotTime, Snapshot = result.Snapshot, Error = result.Error };
            failures = default;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            if (failure is not IOException)
                work.ReportFailure("a backup", failure);
            current = current with { Error = failure.Message };
            failures = new(failures.Count + 1, time.GetUtcNow());
        }
    }
}
