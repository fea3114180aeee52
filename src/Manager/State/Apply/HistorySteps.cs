using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Records the histories at the end of an entry. They follow from the difference between two states, so no step has to know of them.
/// </summary>
internal static class HistorySteps
{
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        foreach (var (id, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (service is null)
                draft.Remove(StoredKinds.ServiceHistories, id);
            else if (draft.Has(ApplyChanges.History) && old?.SpecVersion != service.SpecVersion)
                draft.Put(StoredKinds.ServiceHistories,
                    Next(draft, old is null ? null : ServiceHistory.Read(before, old), service, command, CommitOf(before, command)));
        }

        if (!draft.Has(ApplyChanges.History))
            return;
        foreach (var change in draft.Logins.ChangesSince(before.RegistryLogins))
            UpdateLogin(draft, change.Key);
        if (command is not (Turn or RollBackService))
            StackHistorySteps.Record(draft, before, command);
        DeploySteps.FollowHistory(draft, before, command);
        StackHistorySteps.RecordInputs(draft, command);
        RetiredPayloadSteps.Collect(draft, before);
    }

    /// <summary>The commit that a command deploys.</summary>
    internal static GitCommit? CommitOf(ClusterState before, Command command) => command switch
    {
        DeployStack deploy => deploy.Spec.Commit,
        AdvanceDeploy { Action: DeployAction.Continue } step => before.Deploys.GetValueOrDefault(step.Name)?.Pending?.Spec.Commit,
        _ => null,
    };

    /// <param name="history">Null for a new service.</param>
    private static ServiceHistory Next(Draft draft, ServiceHistory? history, Service service, Command command, GitCommit? commit)
    {
        var version = service.SpecVersion.Index;
        var stamp = new RevisionStamp(1, draft.At, RevisionCause.Create) { By = command.By, Commit = commit };
        if (history is null)
            return new(service.Id, version, [Revision(stamp)]);

        // The stock client sends every service of a stack at each deploy. An equivalent spec must not push a version out.
        if (SpecEquivalence.IsSame(history.Newest.Spec, service.Spec))
            return history with { SpecVersion = version, Revisions = [.. history.Revisions.SkipLast(1), Revision(history.Newest.Stamp)] };
        var cause = command switch
        {
            Turn or RollBackService => RevisionCause.AutomaticRollback,
            UpdateService { Rollback: true } or RestoreService or RestoreStack => RevisionCause.Rollback,

            // The stack's version has the cause: these services did not fail themselves.
            AdvanceDeploy { Action: not DeployAction.Continue } => RevisionCause.Rollback,
            _ => RevisionCause.Update,
        };
        var restored = cause == RevisionCause.Update ? null : (command as RestoreService)?.Number
            ?? history.Revisions.LastOrDefault(r => SpecEquivalence.IsSame(r.Spec, service.Spec))?.Stamp.Number;
        return history.Append(version, Revision(stamp with
        {
            Number = history.Newest.Stamp.Number + 1, Cause = cause, RestoredNumber = restored,
            Commit = restored is { } number ? history.Find(number)?.Stamp.Commit : stamp.Commit,
        }));

        ServiceRevision Revision(RevisionStamp origin) => ServiceRevision.Create(draft.State, service, origin);
    }

    /// <summary>A login that comes with an unchanged spec, such as a renewed token, belongs to the present version.</summary>
    private static void UpdateLogin(Draft draft, ServiceId id)
    {
        var state = draft.State;
        if (!state.Services.TryGetValue(id, out var service) || !state.ServiceHistories.TryGetValue(id, out var history)
            || history.SpecVersion != service.SpecVersion.Index || history.Newest.Login == state.LoginOf(service))
            return;
        draft.Put(StoredKinds.ServiceHistories,
            history with { Revisions = [.. history.Revisions.SkipLast(1), history.Newest with { Login = state.LoginOf(service) }] });
    }
}
