using Microsoft.Extensions.Logging;
using Orchestrator.Manager;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Backups;

/// <summary>
/// Backs the swarm up into its repository while this manager leads. The repository says when the last backup was made, so a new leader
/// goes on from there. The first backup is made at once, which shows a wrong setting while the operator still looks.
/// </summary>
internal sealed class SwarmBackupLoop(ManagerHost manager, SwarmRepository repository, RepositoryLock creation, NodeConditions conditions)
{
    internal const string Subject = "repository";

    /// <summary>A node with an image may be restarting. If it stays away, the schedule and the retention go on, with a warning.</summary>
    private const int MaxImageRetries = 3;

    /// <summary>New keys are saved at once. Other changes that outdate a snapshot are collected for this long.</summary>
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMinutes(1);

    private readonly Wakeup wakeup = new();
    private readonly AsyncSignal changed = new();
    private ulong requestedBackups;

    /// <summary>After a backup on request, starts the schedule over, which drops its failure and cancels a running attempt.</summary>
    internal void NoteRequestedBackup()
    {
        Interlocked.Increment(ref requestedBackups);
        wakeup.Set();
    }

    /// <summary>Runs for one term. Other settings start the schedule over.</summary>
    internal async Task RunAsync(TimeProvider time, ILogger log, CancellationToken stop)
    {
        await using var schedule = new KeyedWorkers<BackupOrder>(stop);
        var work = new LoopWork("swarm backups", time, log) { RetryBackoff = new() };
        while (true)
        {
            var state = manager.Cluster.Current;
            await schedule.KeepOnlyAsync(FindOrder(state) is { } wanted ? [wanted] : [], async (order, ends) =>
            {
                await work.ForeverAsync("scheduling", () => ScheduleAsync(state, order, time, work, ends), ends);
                conditions.Set(ConditionTypes.BackupFailing, Subject, null);
                if (stop.IsCancellationRequested || manager.Cluster.Current.Swarm?.Spec.Backup?.To != state.Swarm?.Spec.Backup?.To)
                    work.Try("deleting restic's cache", repository.DeleteCache);
            });
            changed.NotifyAll();
            using (manager.WakeOnSettings(state, wakeup))
                await wakeup.WaitAsync(stop);
        }
    }

    internal static string? Describe(BackupStatus status) => status switch
    {
        { Error: { } error } => $"the swarm's backup has failed: {error}",
        { IsOverdue: true } => "the swarm's backup is overdue: check the connection from this node to the repository",
        { RetentionError: { } error } => $"the swarm was backed up, but its old snapshots could not be removed: {error}",
        _ => null,
    };

    /// <summary>Null: the swarm has no backups, or is paused.</summary>
    private BackupOrder? FindOrder(ClusterState state)
    {
        if (state.Swarm is not { IsPaused: false, Spec.Backup: { } policy })
            return null;
        var settings = BackupSecrets.Digest(policy, state.SecretData(policy.Password), state.SecretData(policy.Env));
        return new(policy.Schedule, Interlocked.Read(ref requestedBackups), settings);
    }

    private async Task ScheduleAsync(ClusterState state, BackupOrder order, TimeProvider time, LoopWork work, CancellationToken stop)
    {
        // Without a snapshot, the schedule has been due all along.
        var (known, saved) = (new BackupStatus { Since = DateTimeOffset.UnixEpoch }, (string?)null);
        try
        {
            var newest = await repository.FindNewestAsync(state, stop);
            (known, saved) = (known with { SnapshotTime = newest?.Time }, newest?.Fingerprint);
        }
        catch (IOException failure)
        {
            known = known with { Error = failure.Message };
        }

        var (wanted, lack) = (SwarmBackupPlan.Fingerprint(state), (string?)null);
        var scheduler = new BackupScheduler(known, Report, changed, time, work);
        await TaskGroup.RunAsync([ends => scheduler.RunAsync(Order, BackUpAsync, ends), CompareAsync], stop);

        BackupOrder Order() => order with { Request = 0, IsOutdated = Volatile.Read(ref saved) != Volatile.Read(ref wanted) };

        void Report(BackupStatus status) => conditions.Set(
            ConditionTypes.BackupFailing, Subject,
            Describe(status with { IsOverdue = status is { IsOverdue: true, SnapshotTime: not null } }) ?? Volatile.Read(ref lack));

        async Task CompareAsync(CancellationToken ends)
        {
            while (true)
            {
                var seen = manager.Cluster.Current;
                Volatile.Write(ref wanted, SwarmBackupPlan.Fingerprint(seen));
                changed.NotifyAll();
                if (scheduler.Status.SnapshotTime is not null)
                    await work.TryAsync("recording the repository", () => RecordAsync(state, time, ends), ends);
                var keys = SwarmBackupPlan.KeyDigest(seen);
                await changed.UntilAsync(() => SwarmBackupPlan.KeyDigest(manager.Cluster.Current) != keys, CompareInterval, time, ends);
            }
        }

        async Task<BackupResult> BackUpAsync(BackupRun run, CancellationToken ends)
        {
            var outdated = Volatile.Read(ref wanted);
            var (snapshot, fingerprint) = await SaveAsync(time, ends);
            if (snapshot.Warning is not null && lack is null && run.Failures < MaxImageRetries)
                throw new ResticException(snapshot.Warning);
            Volatile.Write(ref lack, snapshot.Warning);
            Interlocked.CompareExchange(ref wanted, fingerprint, outdated);
            Volatile.Write(ref saved, fingerprint);
            return snapshot.Result;
        }
    }

    private async Task<(SwarmSnapshot Snapshot, string Fingerprint)> SaveAsync(TimeProvider time, CancellationToken stop)
    {
        try
        {
            var state = await manager.Cluster.FreshAsync(stop);
            var saved = state.Swarm?.Spec.Backup is null
                ? throw new ResticException("the swarm's backups were turned off")
                : await repository.SaveAsync(state, creation, isInit: false, stop);
            await RecordAsync(state, time, stop);
            return (saved, SwarmBackupPlan.Fingerprint(state));
        }
        catch (Exception e) when (e is BackupException or ClusterUnavailableException)
        {
            throw new ResticException(e.Message, e);
        }
    }

    /// <param name="saved">A state whose repository has a snapshot of the swarm.</param>
    private Task RecordAsync(ClusterState saved, TimeProvider time, CancellationToken stop) =>
        manager.Cluster.Current is var state && state.Swarm?.Spec.Backup?.To == saved.Swarm?.Spec.Backup?.To
        && SwarmBackupPlan.Record(state, time.GetUtcNow()) is { } record
            ? manager.Cluster.ProposeAsync(record, stop)
            : Task.CompletedTask;
}
