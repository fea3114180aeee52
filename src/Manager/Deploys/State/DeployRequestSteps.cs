using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Accepts a client's deploy or rollback of a stack, stores it, and begins its first step.</summary>
internal static class DeployRequestSteps
{
    /// <summary>A dry run applies all steps at once, so plans and the checks of rights judge the deploy's whole effect.</summary>
    internal static StackReply? Begin(Draft draft, DeployStack command)
    {
        LifetimeSteps.Renew(draft, command.Name, command.Spec.ExpireAfter);
        StackEnvSteps.Set(draft, command);
        if (draft.Refused is not null)
            return null;
        if (command.IsDryRun || !draft.Has(ApplyChanges.Deploys))
            return StackSteps.Deploy(draft, command);
        var before = draft.Finish();
        var last = before.Deploys.GetValueOrDefault(command.Name);
        DeployLock.Refuse(draft, last, command);
        if (draft.Refused is not null || PlanEarlySteps(draft, command, out var reply) is not { } steps)
            return null;
        var deploy = Create(draft, last, command, [.. steps, new(DeployState.Updating, [])]) with
        {
            OnFailure = OnFailure(last, command), Monitor = command.Monitor, IsProtected = command.Spec.IsProtected,
            StatesPause = draft.Has(ClusterCapabilities.Questions) && command.Spec.OnFailure == DeployFailureAction.Pause ? true : null,
            Pending = command with
            {
                Verdict = null, RequestId = null, Effects = null, Expected = null, Spec = command.Spec with { Variables = null },
            },
        };
        var history = StackHistorySteps.Judge(draft, before, command.Name);
        deploy = WithWayBack(draft, before, history, deploy);

        // Without a stored history, the services of the early steps would later count as the stack's first version.
        if (steps.Count > 0 || (draft.Has(ApplyChanges.Releases) && history.Revisions.Count > 0))
            draft.Put(StoredKinds.StackHistories, history);
        DeploySteps.Put(draft, DeploySteps.BeginStep(draft, deploy, out var applied));
        return (reply ?? applied) is { } changes ? changes with { DeployId = deploy.Status.Id } : null;
    }

    internal static StackReply? BeginRollback(Draft draft, RestoreStack command)
    {
        if (!draft.Has(ApplyChanges.Deploys))
            return RestoreSteps.Restore(draft, command);
        var last = draft.State.Deploys.GetValueOrDefault(command.Name);
        var before = draft.Finish();
        DeployLock.RefuseRollback(draft, last);
        if (last is { Pending: not null })
            EarlyDeploySteps.Abandon(draft, last);
        if (RestoreSteps.Restore(draft, command) is not { } reply)
            return null;
        if (!command.IsDryRun)
            PruneSteps.Defer(draft, before, reply.Changes);
        var step = DeploySteps.RollbackStep(draft, last?.Changed ?? [], reply.Changes);
        var deploy = Create(draft, last, command, [step]);
        DeploySteps.Put(draft, deploy with
        {
            OnFailure = last?.OnFailure ?? default, StatesPause = last?.StatesPause, IsProtected = last?.IsProtected,
            Status = deploy.Status with { State = DeployState.RollingBack, IsRollback = true },
        });
        return reply with { DeployId = deploy.Status.Id };
    }

    internal static void Repeat(Draft draft, RepeatDeploy command)
    {
        LifetimeSteps.Repeat(draft, command);
        if (draft.State.Deploys.GetValueOrDefault(command.Stack) is { } deploy && deploy.RequestedAt < draft.At - command.Waited)
            DeploySteps.Put(draft, deploy with { RequestedAt = draft.At - command.Waited });
    }

    /// <summary>Only a client that knows the setting removes it.</summary>
    internal static DeployFailureAction OnFailure(StoredDeploy? last, DeployStack command) =>
        command.Spec.OnFailure ?? (command.HoldsDependents ? null : last?.OnFailure) ?? DeployFailureAction.Pause;

    /// <summary>Adds the version to which a failure leads back, and the services that earlier failures have left unproven.</summary>
    private static StoredDeploy WithWayBack(Draft draft, ClusterState before, StackHistory history, StoredDeploy deploy)
    {
        var failed = StoredDeploy.FindUnproven(before, deploy.Name);
        var unproven = failed is { Before.Count: > 0, Changed.Count: > 0 } ? failed : null;

        // The services of a first deploy that has failed must work too before a later one succeeds, although that leaves them alone.
        var changed = (draft.Has(ApplyChanges.ChangePlans) ? failed : unproven)?.Changed ?? [];
        var worked = draft.Has(ApplyChanges.Releases) ? RollbackTarget.FindWayBack(history) ?? 0 : history.NewestNumber;
        var items = worked switch
        {
            0 => [],
            _ when worked == history.NewestNumber =>
                StackHistorySteps.WithoutFailedMigrations(draft, before, history, StackHistory.ReadItems(before, deploy.Name)),
            _ => [.. history.ItemsAt(worked).Values],
        };
        var previous = unproven?.Status.PreviousVersion ?? worked;
        return deploy with
        {
            Before = unproven?.Before ?? items, NewestVersion = history.NewestNumber,
            Changed = [.. changed, .. deploy.Unawaited.Except(changed)],
            Status = deploy.Status with { PreviousVersion = previous > 0 ? previous : null },
        };
    }

    /// <summary>Tries the whole deploy on a copy of the state, so that a problem of any step refuses the request at once.</summary>
    /// <param name="reply">The changes of all steps; null if no step comes before the update.</param>
    /// <returns>Null if the deploy is refused.</returns>
    private static List<DeployStep>? PlanEarlySteps(Draft draft, DeployStack command, out StackReply? reply)
    {
        reply = null;
        if (!command.Spec.Services.Any(spec => spec.Orch is { } own
            && (own.RunsBeforeDeploy || own.DependsOn.Any(need => need.Condition == DependencyCondition.Completed))))
            return [];
        var before = draft.Finish();
        var copy = new Draft(before, draft.Version.Index, command);
        var all = StackSteps.Deploy(copy, command);
        RouteSteps.RefuseConflicts(copy, before, command);
        foreach (var problem in copy.Problems)
            draft.Refuse(copy.Refused!.Value, problem.Message, problem.Where, problem.Member, problem.Item);
        if (copy.Refused is not null)
            return null;
        MigrationSteps.Record(copy, before, command);
        var steps = new DeployOrder(before, copy.Finish(), command, command.Rules).EarlySteps();
        reply = steps.Count > 0 ? all : null;
        return steps;
    }

    /// <summary>A new deploy, which ends the last one if that has not ended.</summary>
    private static StoredDeploy Create(Draft draft, StoredDeploy? last, Command command, List<DeployStep> steps)
    {
        var (name, noun) = command is RestoreStack restore ? (restore.Name, "rollback") : (((DeployStack)command).Name, "deploy");
        if (last is { Status.HasEnded: false })
            last = DeploySteps.TakeOver(draft, last, $"a later {noun}{(command.By is { } by ? $" by {by}" : "")} has taken over");

        return new(name, new() { Id = draft.Version.Index, By = command.By, StartedAt = draft.At, Steps = steps })
        {
            RequestedAt = draft.At - ((command as DeployStack)?.Waited ?? TimeSpan.Zero),
            Unawaited = last?.Unawaited ?? [],
            Earlier = last is null ? [] : [Brief(last.Status), .. last.Earlier.Take(StoredDeploy.MaxEarlier - 1)],
        };

        static DeployStatus Brief(DeployStatus status) =>
            status with { Steps = [.. status.Steps.Select(step => step.IsEarly ? step : step with { Services = [] })] };
    }
}
