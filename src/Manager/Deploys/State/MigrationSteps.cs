using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Records at the end of an entry which run of a migration belongs to which version of its dependents. The records follow from the
/// difference between two states, so they hold for every command that changes a spec.
/// </summary>
internal static class MigrationSteps
{
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        if (!draft.Has(ApplyChanges.Deploys) || ReferenceEquals(draft.Services, before.Services))
            return;
        var hasRuns = draft.Has(ApplyChanges.MigrationRuns);
        var isOfFile = command is DeployStack or AdvanceDeploy || ChangeSteps.IsFromFile(before, command);
        var runsWithFile = hasRuns && isOfFile;
        foreach (var (_, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (service is not { PendingDelete: false } || IsSameRun(old, service, command))
                continue;
            var hasOtherTasks = old is null || !SpecEquivalence.HasSameTasks(old.Spec, service.Spec);
            var isRollback = hasOtherTasks && IsRollback(command);
            var isEditByHand = old is not null && !isOfFile;
            var isHotfix = isEditByHand && IsBehindFailedRun(draft, before, old!);
            var isNewVersion = hasOtherTasks && !isHotfix;

            // A version that comes back by a rollback counts as older than every run, so its tasks wait for none.
            var next = service with
            {
                TemplateVersion = !AwaitsMigration(service) ? null : isRollback ? 0 : isNewVersion ? null : Migrations.VersionOf(old!),
            };
            if (!Migrations.Includes(draft.State, service))
            {
                next = next with { Migration = null };
                if (draft.Has(ClusterCapabilities.HeldRollbacks) && old is not null && StaysCompleted(old, service, hasOtherTasks))
                    next = Hold(next, MigrationHold.Completed);
            }
            else if (isRollback || RenewsSecretsByHand(old, service))
            {
                var isAlone = isRollback && command is UpdateService or RestoreService;
                if (isAlone)
                    RefuseReleasing(draft, before, old!);
                var hold = isAlone && WasUndone(before, old!, service.Spec) ? MigrationHold.Failed : MigrationHold.Completed;
                next = Hold(WithNewRun(draft, before, old, next), hold);
                next = next with { Migration = next.Migration! with { Due = old?.Migration?.Due } };
            }
            else if (old is null ? hasRuns : RunsAgain(old, service, hasOtherTasks, command))
            {
                next = WithNewRun(draft, before, old, next);
            }

            if (next != service)
                draft.Put(StoredKinds.Services, next);

            // The stock client deploys service by service, so only the migration's own request can begin its run.
            var isOwnRequest = runsWithFile && command is UpdateService;
            var needsRun = hasOtherTasks ? next.Migration is not null : next.Migration?.Hold == MigrationHold.Failed;
            if (isOwnRequest && needsRun)
                MigrationRunSteps.Begin(draft, before, next);
        }

        bool StaysCompleted(Service old, Service service, bool hasOtherTasks) => hasOtherTasks
            ? IsRollback(command) && CompletedVersions.Include(before, old, service.Spec)
            : CompletedVersions.IsHeld(before, old);

        bool RenewsSecretsByHand(Service? old, Service service) => !runsWithFile && HasOnlyOtherSecrets(draft, before, old, service);
    }

    /// <summary>A job that is held waits for a request, as a job does between the times of its schedule.</summary>
    internal static Service Hold(Service migration, MigrationHold hold) => migration with
    {
        Migration = (migration.Migration ?? new()) with { Hold = hold, StopReason = null },
        ScheduleStatus = migration.Spec.Mode.IsJob ? new() : null,
        UpdateStatus = null,
    };

    /// <summary>The only spec that a turn of the control plane gives to a service is the service's previous spec.</summary>
    internal static bool IsRollback(Command command) =>
        command is RestoreStack or RestoreService or UpdateService { Rollback: true } or Turn or RollBackService
            or AdvanceDeploy { Action: not DeployAction.Continue };

    private static bool IsSameRun(Service? old, Service service, Command command) =>
        command is not RunJob && (old?.SpecVersion, old?.JobStatus?.JobIteration) == (service.SpecVersion, service.JobStatus?.JobIteration);

    private static bool RunsAgain(Service old, Service service, bool hasOtherTasks, Command command) =>
        command is RunJob || (service.Spec.Mode.IsJob ? old.JobStatus?.JobIteration != service.JobStatus?.JobIteration : hasOtherTasks);

    /// <summary>An update would repeat a completed service for a new version of a secret or config. A job knows that rule itself.</summary>
    private static bool HasOnlyOtherSecrets(Draft draft, ClusterState before, Service? old, Service service)
    {
        if (old is not { Spec.Mode.IsJob: false } || SpecEquivalence.HasSameTasks(old.Spec, service.Spec))
            return false;
        return SpecEquivalence.HasSameWork(draft, old.Spec, service.Spec) && Migrations.HasCompleted(before, old);
    }

    /// <summary>
    /// If the migration's last run had succeeded, that run stays valid for the versions that exist so far.
    /// </summary>
    internal static Service WithNewRun(Draft draft, ClusterState before, Service? old, Service next) => next with
    {
        Migration = new()
        {
            SucceededUpTo = old is not null && Migrations.HasCompleted(before, old) ? draft.Version.Index - 1
                : old?.Migration?.SucceededUpTo ?? 0,
        },
    };

    /// <summary>
    /// After a failed deploy, the migration's previous spec is the one that has failed. That spec must not count as completed.
    /// </summary>
    private static bool WasUndone(ClusterState before, Service migration, ServiceSpec restored) =>
        ServiceHistory.Read(before, migration).Revisions.Reverse()
            .TakeWhile(revision => !SpecEquivalence.HasSameTasks(revision.Spec, restored))
            .LastOrDefault()?.Stamp is { Cause: RevisionCause.Rollback, By: null };

    /// <summary>The service's version is from before a run that has failed. Its hotfix or restart must not wait for that run.</summary>
    private static bool IsBehindFailedRun(Draft draft, ClusterState before, Service service) => draft.Has(ApplyChanges.MigrationRuns)
        && (service.Spec.Orch?.DependsOn ?? []).Select(need => before.ServiceIndex.Named(need.Service)).OfType<Service>().Any(migration =>
            migration is { Migration.Hold: MigrationHold.Failed } or { Migration.Hold: null, ScheduleStatus.LastResult.HasFailed: true }
            && !Migrations.IsOfVersion(migration, Migrations.VersionOf(service)));

    private static bool AwaitsMigration(Service service) =>
        service.Spec.Orch?.DependsOn.Any(need => need.Condition == DependencyCondition.Completed) == true;

    /// <summary>The migration's earlier spec counts as completed, which would start a version whose own run has not succeeded.</summary>
    private static void RefuseReleasing(Draft draft, ClusterState before, Service migration)
    {
        if (Migrations.HasCompleted(before, migration)
            || Migrations.Awaiting(before, migration).FirstOrDefault(s => Migrations.IsOfVersion(migration, Migrations.VersionOf(s)))
                is not { } waiting)
            return;
        draft.Refuse(RefusalKind.Conflict,
            $"the new version of {waiting.Spec.Name} waits for this version of {migration.Spec.Name}, and would start without it: "
            + $"roll back the whole stack, or {waiting.Spec.Name} first");
    }
}
