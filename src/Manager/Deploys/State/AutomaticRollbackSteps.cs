using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Takes a stack back to the version before its deploy, when a step has failed.</summary>
internal static class AutomaticRollbackSteps
{
    internal static StoredDeploy Begin(Draft draft, StoredDeploy deploy, AdvanceDeploy command)
    {
        var (before, status) = (draft.Finish(), deploy.Status);
        var update = new UpdateStatus { State = UpdateState.RollbackStarted, Message = "rolled back with its stack" };
        var target = new StackTarget(deploy.Name, deploy.Before, command.ServiceIds, update);
        if (draft.Has(ApplyChanges.Releases))
        {
            var kept = new KeptServicePlan(before, deploy, command) { KnowsFolderVersions = draft.Has(ApplyChanges.MountRecords) };
            if (kept.FindBlocker() is { } blocker)
                draft.Refuse(RefusalKind.Conflict, blocker);
            target = target with { Items = kept.ListItems(), Specs = new() { Scales = deploy.Before.ToDictionary(item => item.Key) } };
            status = status with { KeptWriters = kept.Writers.Count > 0 ? kept.Writers.ConvertAll(service => service.Spec.Name) : null };
        }

        // The way back may pass over releases that have failed. The settings that came with those stay, unlike the deploy's own.
        var history = StackHistory.Read(before, deploy.Name);
        var last = status.Version - 1 ?? history.NewestNumber;
        if (draft.Has(ApplyChanges.ServedReleases) && last > status.PreviousVersion && history.Has(last))
            target = target.Keeping([.. history.ItemsAt(last).Values]);
        var changes = RestoreSteps.Restore(draft, target);
        PruneSteps.Defer(draft, before, changes);
        var step = DeploySteps.RollbackStep(draft, deploy.Changed, changes);
        return deploy with
        {
            Status = status with { State = step.State, AwaitsOperator = false, Steps = [.. status.Steps.Take(command.Step + 1), step] },
        };
    }
}
