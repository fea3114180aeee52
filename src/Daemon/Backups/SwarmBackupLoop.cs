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

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private long requestedBackups;

    /// <summary>After a backup on request, starts the schedule over, which drops its failure and cancels a running attempt.</summary>
    internal void NoteRequestedBackup() => Interlocked.Increment(ref requestedBackups);

    internal async Task RunAsync(TimeProvider time, ILogger log, CancellationToken stop)
    {
        while (true)
        {
            var state = manager.Cluster.Current;
            if (state.Swarm?.Spec.Backup is null)
                await manager.MembersChangedAsync(state, stop);
            else if (FindOrder(state) is { } order)
                await LeadAsync(state, order, time, log, stop);
            else
                await Task.Delay(PollInterval, time, stop);
        }
    }

    internal static string? Describe(BackupStatus status) => status switch
    {
        { Error: { } error } => $"the swarm's backup has failed: {error}",
        { IsOverdue: true } => "the swarm's backup is overdue: check the connection from this node to the repository",
        _ => null,
    };

    /// <summary>Null: this manager makes no backups.</summary>
    private BackupOrder? FindOrder(ClusterState state)
    {
        var view = manager.Managers.View;
        if (view.Leader != view.Self || state.Swarm?.Spec.Backup is not { } policy)
            return null;
        var settings = BackupSecrets.Digest(policy, state.SecretData(policy.Password), state.SecretData(policy.Env));
        return new(policy.Schedule, Request: 0, settings);
    }

    /// <summary>Returns when the leadership or the settings have changed, or after a backup on request.</summary>
    private async Task LeadAsync(ClusterState state, BackupOrder order, TimeProvider time, ILogger log, CancellationToken stop)
    {
        using var term = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var requested = Interlocked.Read(ref requestedBackups);
        var scheduling = ScheduleAsync(state, order, time, log, term.Token);
        try
        {
            while (!scheduling.IsCompleted && FindOrder(manager.Cluster.Current) == order
                && Interlocked.Read(ref requestedBackups) == requested)
                await Task.Delay(PollInterval, time, stop);
        }
        finally
        {
            await term.CancelAsync();
            await scheduling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            conditions.Set(ConditionTypes.BackupFailing, Subject, null);
        }

        if (scheduling.IsFaulted)
            await scheduling;
    }

    private async Task ScheduleAsync(ClusterState state, BackupOrder order, TimeProvider time, ILogger log, CancellationToken stop)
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
        await new BackupScheduler(known, Report, time, new("swarm backups", time, log)).RunAsync(() => first, new(), BackUpAsync, stop);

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
