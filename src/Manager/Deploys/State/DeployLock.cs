using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Refuses the changes that would disturb a deploy of their stack. Each refusal names that deploy.</summary>
internal static class DeployLock
{
    /// <summary>
    /// Specs that are held back must not be overtaken. An update may be, unless the client would rather wait for its end.
    /// </summary>
    internal static void Refuse(Draft draft, StoredDeploy? present, DeployStack command)
    {
        // Clients that wait have no queue. Without this rule, the older of two commits could be deployed last.
        // A request that seems to lie ahead was timed by another clock.
        if (command.At - command.Waited < present?.RequestedAt
            && !(draft.Has(ApplyChanges.Releases) && present!.RequestedAt > command.At))
        {
            draft.Refuse(RefusalKind.Conflict,
                $"a newer request has overtaken this deploy, so nothing was changed: {DeployText.Describe(present!.Status)}");
        }
        else if (present is { Pending: not null } || (command.IsExclusive && present?.Status is { HasEnded: false, AwaitsOperator: false }))
        {
            RefuseHeld(draft, present);
        }
    }

    /// <summary>A rollback ends any deploy, but not in the middle of a migration.</summary>
    internal static void RefuseRollback(Draft draft, StoredDeploy? present)
    {
        if (present?.Status is { State: DeployState.Migrating } status
            && status.Step.Services.Any(service => draft.Tasks.OfService(service.Id).Any(Migrations.MayBeRunning)))
        {
            Refuse(draft, present, draft.Has(ApplyChanges.MigrationRuns)
                ? $"a migration is not stopped half-way; {DeployText.CancelAdvice(status)}"
                : "a migration is not stopped half-way, except by \"orch service run --cancel\" or \"orch service rm\"");
        }
    }

    /// <summary>Scaling goes on during a migration. New code must not start on a schema that is half migrated.</summary>
    internal static void RefuseUpdates(Draft draft, ClusterState before, Command command)
    {
        if (before.Deploys.Count == 0 || command is not (UpdateService or RestoreService or RunJob))
            return;
        foreach (var (id, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (old?.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is not { } stack)
                continue;
            if (before.Deploys.GetValueOrDefault(stack) is not { Pending: not null } present)
                continue;
            var isInStep = present.Status.Step.Services.Any(member => member.Id == id);
            if (isInStep || !SpecEquivalence.HasSameTasks(old.Spec, service!.Spec))
                RefuseHeld(draft, present);
        }
    }

    internal static void RefuseHeld(Draft draft, StoredDeploy present)
    {
        var cancel = draft.Has(ApplyChanges.MigrationRuns) ? DeployText.CancelAdvice(present.Status) : null;
        Refuse(draft, present, $"try again when it has ended{(cancel is null ? "" : $"; {cancel}")}");
    }

    private static void Refuse(Draft draft, StoredDeploy present, string advice) => draft.Refuse(
        RefusalKind.Conflict, $"stack {present.Name} is held by {DeployText.Describe(present.Status)}: {advice}",
        member: DeployStatus.HeldMember);
}
