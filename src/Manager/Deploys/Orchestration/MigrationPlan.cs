using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Orchestration;

/// <summary>Ends a migration's run at its timeout, and begins one after its database has failed over.</summary>
internal static class MigrationPlan
{
    internal static Decision Plan(ServiceContext context)
    {
        var (state, service) = (context.State, context.Service);
        if (IsDueAgain(context))
            return new([new RepeatMigration(service.Id) { At = context.Now }]);

        // A run on request has a record, which JobRunPlan ends.
        if (service is not { Spec.Orch.Timeout: { Ticks: > 0 } timeout, ScheduleStatus: null or { Running: null } })
            return Decision.Nothing;
        var first = state.Tasks.OfService(service.Id).Where(task => Migrations.MayBeRunning(task) && task.RunningSince is not null)
            .MinBy(task => task.RunningSince);
        if (first is null)
            return Decision.Nothing;
        var dueAt = state.CountedFrom(first.RunningSince!.Value) + timeout;
        return dueAt > context.Now
            ? new([], dueAt)
            : new([new StopMigration(first.Id, $"it did not end within its timeout of {GoDuration.Format(timeout)}") { At = context.Now }]);
    }

    /// <summary>The migration's dependencies that use the volume serve with its present data.</summary>
    private static bool IsServed(ClusterState state, Service migration, string volume) =>
        (migration.Spec.Orch?.DependsOn ?? []).Select(need => state.ServiceIndex.Named(need.Service)).OfType<Service>()
            .Where(other => state.VolumeIndex.UsedBy(other.Id).Contains(volume, StringComparer.Ordinal) && !Migrations.IsRecorded(other))
            .All(other => state.Tasks.OfService(other.Id).Any(task => task.IsServing && !TaskVolumes.MustFollow(state, task)));

    private static bool IsDueAgain(ServiceContext context)
    {
        var (state, service) = (context.State, context.Service);
        if (service is not { Migration: { Due: { IsAutomatic: true } due, Hold: null }, IsStopped: false })
            return false;
        var hasRequestedRun = service.ScheduleStatus is { Running: not null } or { Queued: not null };
        if (hasRequestedRun || context.Index.Counts.Unfinished > 0)
            return false;
        return Migrations.HasCompleted(state, service) && IsServed(state, service, due.Volume);
    }
}
