using System.Diagnostics;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Begins a stack's deploy or rollback, and moves it from step to step. The entry that begins a step also stores the specs of that step,
/// so the deploy's state and the services never disagree.
/// </summary>
internal static class DeploySteps
{
    /// <summary>A dry run applies all steps at once, so previews and the checks of rights judge the deploy's whole effect.</summary>
    internal static StackReply? Begin(Draft draft, DeployStack command)
    {
        if (command.IsDryRun || !draft.Has(ClusterCapabilities.Deploys))
            return StackSteps.Deploy(draft, command);
        var before = draft.Finish();
        var last = before.Deploys.GetValueOrDefault(command.Name);
        DeployLock.Refuse(draft, last, command);
        if (draft.Refused is not null || PlanEarlySteps(draft, command, out var reply) is not { } steps)
            return null;
        var history = StackHistory.Read(before, command.Name);
        var unproven = last is { Before.Count: > 0, Changed.Count: > 0 } && last.IsUnproven(before) ? last : null;
        var deploy = Succeed(draft, last, command, [.. steps, new(DeployState.Updating, [])]) with
        {
            OnFailure = OnFailure(last, command), Monitor = command.Monitor, Pending = command with { Verdict = null, RequestId = null },
            Before = unproven?.Before ?? (history.Revisions.Count == 0 ? [] : StackHistory.ReadItems(before, command.Name)),
            Changed = unproven?.Changed ?? [], NewestVersion = history.NewestNumber,
        };
        var previous = unproven?.Status.PreviousVersion ?? history.NewestNumber;
        deploy = deploy with { Status = deploy.Status with { PreviousVersion = previous > 0 ? previous : null } };

        // Without a stored history, the services of the early steps would later count as the stack's first version.
        if (steps.Count > 0)
            draft.Put(StoredKinds.StackHistories, history);
        draft.Put(StoredKinds.Deploys, BeginStep(draft, deploy, out var applied));
        return (reply ?? applied) is { } changes ? changes with { DeployId = deploy.Status.Id } : null;
    }

    internal static StackReply? BeginRollback(Draft draft, RestoreStack command)
    {
        if (!draft.Has(ClusterCapabilities.Deploys))
            return RestoreSteps.Restore(draft, command);
        var last = draft.State.Deploys.GetValueOrDefault(command.Name);
        DeployLock.RefuseRollback(draft, last);
        if (last is { Pending: not null })
            EarlyDeploySteps.Abandon(draft, last);
        if (RestoreSteps.Restore(draft, command) is not { } reply)
            return null;
        var step = RollbackStep(draft, last?.Changed ?? [], reply.Changes);
        var deploy = Succeed(draft, last, command, [step]);
        draft.Put(StoredKinds.Deploys, deploy with
        {
            OnFailure = last?.OnFailure ?? default, Status = deploy.Status with { State = DeployState.RollingBack, IsRollback = true },
        });
        return reply with { DeployId = deploy.Status.Id };
    }

    internal static void Advance(Draft draft, AdvanceDeploy command)
    {
        if (draft.State.Deploys.GetValueOrDefault(command.Name) is not { Status: var status } deploy
            || (status.Id, status.StepIndex) != (command.Id, command.Step)
            || (status.HasEnded && !(command.Action == DeployAction.Continue && deploy.MayRecover(draft.State))))
            return;
        draft.Put(StoredKinds.Deploys, command.Action switch
        {
            DeployAction.Continue when deploy.Pending is not null => BeginStep(draft, deploy, out _),
            DeployAction.Continue => End(
                draft, deploy.WithStep(status.Step with { Failure = null }) with { Before = [], Changed = [] },
                status.Step.State == DeployState.RollingBack ? DeployState.RolledBack : DeployState.Done),
            DeployAction.Fail => End(draft, Fail(draft, deploy, command.Failure), DeployState.Failed),
            DeployAction.RollBack => RollBack(draft, Fail(draft, deploy, command.Failure), command),
            DeployAction.AwaitOperator or DeployAction.Resume =>
                deploy with { Status = status with { AwaitsOperator = command.Action == DeployAction.AwaitOperator } },
            _ => throw new UnreachableException(),
        });
    }

    /// <summary>
    /// Called after the histories: gives a deploy the number of its version, and forgets the deploys of a stack that is gone.
    /// </summary>
    internal static void FollowHistory(Draft draft, ClusterState before, Command command)
    {
        foreach (var change in draft.State.StackHistories.ChangesSince(before.StackHistories).Where(change => change.After is null))
            draft.Remove(StoredKinds.Deploys, change.Key);
        foreach (var (name, old, deploy) in draft.State.Deploys.ChangesSince(before.Deploys))
        {
            if (deploy is not { Status: { HasEnded: false, Step.IsEarly: false } status }
                || (old?.Status.Id == status.Id && old.Status.StepIndex == status.StepIndex))
                continue;
            var newest = draft.State.StackHistories.GetValueOrDefault(name)?.NewestNumber ?? 0;
            var isAutomaticRollback = command is AdvanceDeploy { Action: DeployAction.RollBack };
            draft.Put(StoredKinds.Deploys,
                deploy with { NewestVersion = newest, Status = isAutomaticRollback ? status : status with { Version = newest } });
        }
    }

    /// <summary>Only a client that knows the setting removes it.</summary>
    internal static DeployFailureAction OnFailure(StoredDeploy? last, DeployStack command) =>
        command.Spec.OnFailure ?? (command.HoldsDependents ? null : last?.OnFailure) ?? DeployFailureAction.Pause;

    /// <summary>Adds the services that were created or updated, and drops the services that no longer exist.</summary>
    internal static List<DeployedService> Merge(Draft draft, IEnumerable<DeployedService> known, IEnumerable<StackChange> changes) =>
    [
        .. known.Concat(changes.Where(c => c is { Kind: StackItem.ServiceKind, Action: StackAction.Created or StackAction.Updated })
                .Select(c => new DeployedService(c.Name, new(c.Id))))
            .Where(service => draft.Services.GetValueOrDefault(service.Id) is { PendingDelete: false })
            .DistinctBy(service => service.Name, StringComparer.Ordinal).OrderBy(service => service.Name, StringComparer.Ordinal),
    ];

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
            draft.Refuse(copy.Refused!.Value, problem.Message, problem.Where, problem.Member);
        if (copy.Refused is not null)
            return null;
        MigrationSteps.Record(copy, before, command);
        var steps = new DeployOrder(before, copy.Finish(), command).EarlySteps();
        reply = steps.Count > 0 ? all : null;
        return steps;
    }

    /// <summary>A new deploy, which ends the last one if that has not ended.</summary>
    private static StoredDeploy Succeed(Draft draft, StoredDeploy? last, Command command, List<DeployStep> steps)
    {
        var (name, noun) = command is RestoreStack restore ? (restore.Name, "rollback") : (((DeployStack)command).Name, "deploy");
        if (last is { Status.HasEnded: false })
        {
            var failure = new DeployFailure($"a later {noun}{(command.By is { } by ? $" by {by}" : "")} has taken over");
            last = End(draft, last.WithStep(last.Status.Step with { Failure = failure }), DeployState.Failed);
        }

        return new(name, new() { Id = draft.Version.Index, By = command.By, StartedAt = draft.At, Steps = steps })
        {
            RequestedAt = draft.At - ((command as DeployStack)?.Waited ?? TimeSpan.Zero),
            Earlier = last is null ? [] : [Brief(last.Status), .. last.Earlier.Take(StoredDeploy.MaxEarlier - 1)],
        };

        static DeployStatus Brief(DeployStatus status) =>
            status with { Steps = [.. status.Steps.Select(step => step.IsEarly ? step : step with { Services = [] })] };
    }

    private static StoredDeploy BeginStep(Draft draft, StoredDeploy deploy, out StackReply? reply)
    {
        var index = deploy.Status.StepIndex + 1;
        var step = deploy.Status.Steps[index] with { StartedAt = draft.At };
        reply = step.IsEarly ? null : StackSteps.Deploy(draft, deploy.Pending!);
        if (step.IsEarly)
        {
            deploy = EarlyDeploySteps.Apply(draft, deploy, step);
        }
        else
        {
            var own = (reply?.Changes ?? []).Where(c => c.Kind == StackItem.ServiceKind
                && draft.Services.GetValueOrDefault(new(c.Id)) is { } service && StackSteps.InStack(service.Spec.Labels, deploy.Name));
            step = step with { Services = Merge(draft, deploy.Changed, own) };
            deploy = deploy with { Pending = null, FormerMigrations = [], Changed = step.Services };
        }

        return deploy with
        {
            Status = deploy.Status with
            {
                State = step.State, AwaitsOperator = false, Steps = [.. deploy.Status.Steps.Select((old, i) => i == index ? step : old)],
            },
        };
    }

    private static StoredDeploy Fail(Draft draft, StoredDeploy deploy, DeployFailure? failure)
    {
        EarlyDeploySteps.Abandon(draft, deploy);
        return deploy.WithStep(deploy.Status.Step with { Failure = failure }) with { Pending = null, FormerMigrations = [] };
    }

    private static StoredDeploy RollBack(Draft draft, StoredDeploy deploy, AdvanceDeploy command)
    {
        var update = new UpdateStatus { State = UpdateState.RollbackStarted, Message = "rolled back with its stack" };
        var changes = RestoreSteps.Restore(draft, new StackTarget(deploy.Name, deploy.Before, command.ServiceIds, update));
        var step = RollbackStep(draft, deploy.Changed, changes);
        return deploy with
        {
            Status = deploy.Status with
            {
                State = step.State, AwaitsOperator = false, Steps = [.. deploy.Status.Steps.Take(command.Step + 1), step],
            },
        };
    }

    /// <summary>Services that have rolled themselves back are awaited too. Migrations are not, because they do not run.</summary>
    private static DeployStep RollbackStep(Draft draft, IEnumerable<DeployedService> changed, IEnumerable<StackChange> restored)
    {
        var services = Merge(draft, changed, restored).FindAll(service => !Migrations.Includes(draft.State, draft.Services[service.Id]));
        return new(DeployState.RollingBack, services) { StartedAt = draft.At };
    }

    private static StoredDeploy End(Draft draft, StoredDeploy deploy, DeployState state) =>
        deploy with { Status = deploy.Status with { State = state, EndedAt = draft.At, AwaitsOperator = false } };
}
