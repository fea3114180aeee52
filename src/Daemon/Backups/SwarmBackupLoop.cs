using Microsoft.Extensions.Logging;
using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Backups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Backups;

/// <summary>
/// Backs the swarm up into its repository while this manager leads. The repository says when the last backup was made, so a new leader
/// needs no other memory. The first backup is made at once, which shows a wrong setting while the operator still looks.
/// </summary>
internal sealed class SwarmBackupLoop(ManagerHost manager, SwarmRepository repository, RepositoryLock creation, NodeConditions conditions)
{
    internal const string Subject = "repository";

    private readonly Wakeup wakeup = new();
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
            });
            using (manager.WakeOnSettings(state, wakeup))
                await wakeup.WaitAsync(stop);
        }
    }

    internal static string? Describe(BackupStatus status) => status switch
    {
        { Error: { } error } => $"the swarm's backup has failed: {error}",
        { IsOverdue: true } => "the swarm's backup is overdue: check the connection from this node to the repository",
        _ => null,
    };

    /// <summary>Null: the swarm has no backups.</summary>
    private BackupOrder? FindOrder(ClusterState state)
    {
        if (state.Swarm?.Spec.Backup is not { } policy)
            return null;
        var settings = BackupSecrets.Digest(policy, state.SecretData(policy.Password), state.SecretData(policy.Env));
        return new(policy.Schedule, Interlocked.Read(ref requestedBackups), settings);
    }

    private async Task ScheduleAsync(ClusterState state, BackupOrder order, TimeProvider time, LoopWork work, CancellationToken stop)
    {
        var known = new BackupStatus();
        try
        {
            known = known with { SnapshotTime = await repository.FindNewestAsync(state, stop) };
        }
        catch (IOException failure)
        {
            known = known with { Error = failure.Message };
        }

        // Without a snapshot, the schedule has been due all along, so a first backup that fails is tried again.
        known = known with { Since = DateTimeOffset.UnixEpoch };
        var first = order with { Request = known.SnapshotTime is null ? 1u : 0 };
        await new BackupScheduler(known, Report, time, work).RunAsync(() => first, new(), BackUpAsync, stop);

        void Report(BackupStatus status) => conditions.Set(
            ConditionTypes.BackupFailing, Subject,
            Describe(status with { IsOverdue = status is { IsOverdue: true, SnapshotTime: not null } }));
    }

    private async Task<BackupResult> BackUpAsync(CancellationToken stop)
    {
        try
        {
            var state = await manager.Cluster.FreshAsync(stop);
            return state.Swarm?.Spec.Backup is null
                ? throw new ResticException("the swarm's backups were turned off")
                : await repository.SaveAsync(state, manager.Managers.View.Self, creation, stop);
        }
        catch (Exception e) when (e is BackupException or ClusterUnavailableException)
        {
            throw new ResticException(e.Message, e);
        }
    }
}
