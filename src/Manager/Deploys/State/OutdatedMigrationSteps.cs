using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Marks a migration as <see cref="MigrationStatus.Due"/> when its database gets data from before its last run.</summary>
internal static class OutdatedMigrationSteps
{
    /// <summary>The instant of the data is by a node's clock, and the end of the run by a leader's.</summary>
    internal static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(5);

    internal static void Record(Draft draft, ClusterState before)
    {
        if (!draft.Has(ApplyChanges.MigrationRuns) || ReferenceEquals(draft.State.Volumes, before.Volumes))
            return;
        foreach (var (name, old, volume) in draft.State.Volumes.ChangesSince(before.Volumes))
        {
            if (volume is not { IsActive: true, Origin: { } origin })
                continue;
            var hasOlderData = origin.Kind is VolumeOriginKind.Failover or VolumeOriginKind.Restore or VolumeOriginKind.Empty;
            var beginsEpoch = old is not null && old.Status.ActiveEpoch != volume.Epoch;
            if (!hasOlderData || !beginsEpoch)
                continue;
            var due = new MigrationDue(name, IsAutomatic: origin is { Kind: VolumeOriginKind.Failover, Copy: null });
            foreach (var migration in ListMigrations(draft.State, volume).Where(one => !(volume.Status.DataFrom > EndOf(draft, one))))
            {
                // A volume that its deploy has filled had no earlier data, and a run that has not ended has waited for it.
                if (origin.FilledFrom is not null && (EndOf(draft, migration) ?? DateTimeOffset.MaxValue) == DateTimeOffset.MaxValue)
                    continue;
                var status = migration.Migration ?? new();
                draft.Record(migration with { Migration = status with { Due = status.Due is { IsAutomatic: false } first ? first : due } });
            }
        }
    }

    /// <summary>The migrations that mount the volume, or depend on a service that does.</summary>
    private static List<Service> ListMigrations(ClusterState state, OwnedVolume volume) =>
    [
        .. volume.Services.Select(state.Services.GetValueOrDefault).OfType<Service>()
            .SelectMany(user => state.ServiceIndex.DependentsOf(user.Spec.Name).Prepend(user))
            .Where(service => !service.PendingDelete && Migrations.Includes(state, service)).DistinctBy(service => service.Id),
    ];

    /// <summary>A time after the end of the last run; null if the cluster has no task of it.</summary>
    private static DateTimeOffset? EndOf(Draft draft, Service migration) => draft.Tasks.OfService(migration.Id)
        .Max(task => task.Status.State.IsTerminal() ? task.UpdatedAt + MaxClockSkew : (DateTimeOffset?)DateTimeOffset.MaxValue);
}
