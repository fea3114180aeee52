using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>A migration is a job that runs before its stack's deploy, or any service whose completion another service awaits.</summary>
internal static class Migrations
{
    internal static bool Includes(ClusterState state, Service service) =>
        service.Spec.Orch is { RunsBeforeDeploy: true } || Awaiting(state, service).Any();

    /// <summary>The services that depend on the migration's completion.</summary>
    internal static IEnumerable<Service> Awaiting(ClusterState state, Service migration) =>
        state.ServiceIndex.DependentsOf(migration.Spec.Name).Where(dependent =>
            dependent.Spec.Orch!.DependsOn.Any(
                need => need.Service == migration.Spec.Name && need.Condition == DependencyCondition.Completed));

    /// <summary>Whether every replica of the present spec has ended successfully.</summary>
    internal static bool HasCompleted(ClusterState state, Service migration)
    {
        if (migration.Migration?.Hold is { } hold)
            return hold == MigrationHold.Completed;
        var desired = !migration.Spec.Mode.IsGlobal ? (int)ServiceIndex.SlotsOf(migration) : Math.Max(1,
            state.Tasks.IndexFor(migration.Id).Templates.Sum(t => t.JobIteration == migration.JobStatus?.JobIteration.Index ? t.Slots : 0));
        return PresentRun(state, migration).Sum(counts => counts.CompletedSlots) >= desired;
    }

    /// <summary>The tasks of a job's present run may have older versions of its secrets and configs.</summary>
    internal static List<TemplateCounts> PresentRun(ClusterState state, Service migration) =>
    [
        .. state.Tasks.IndexFor(migration.Id).Templates.Where(counts => migration.JobStatus is { } job
            ? counts.JobIteration == job.JobIteration.Index
            : ReferenceEquals(counts.Template, migration.Spec.TaskTemplate)),
    ];

    /// <summary>The log index of the version that the service's new tasks get.</summary>
    internal static ulong VersionOf(Service service) => service.TemplateVersion ?? service.SpecVersion.Index;

    /// <summary>Whether the migration's present run belongs to this version of a dependent service, and not to a later version.</summary>
    internal static bool IsOfVersion(Service migration, ulong version) => version > (migration.Migration?.SucceededUpTo ?? 0);

    /// <summary>The task may have started its program, and has not ended.</summary>
    internal static bool MayBeRunning(ServiceTask task) => task.IsLive && task.MayRun;

    /// <summary>As <see cref="Includes"/>, by the service's own record, so that no change of another service alters it.</summary>
    internal static bool IsRecorded(Service service) => service is { Spec.Orch.RunsBeforeDeploy: true } or { Migration: not null };

    /// <summary>The task is that of a migration that runs, or serves one. It stays on its node until the migration has ended.</summary>
    internal static bool Needs(ClusterState state, ServiceTask task)
    {
        if (!MayBeRunning(task) || state.Services.GetValueOrDefault(task.ServiceId) is not { PendingDelete: false } service)
            return false;
        return IsRecorded(service) || state.ServiceIndex.DependentsOf(service.Spec.Name).Any(IsRunningMigration);

        bool IsRunningMigration(Service dependent) => IsRecorded(dependent) && state.Tasks.OfService(dependent.Id).Any(MayBeRunning);
    }
}
