using System.Diagnostics;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Moves a stack's deploy or rollback from step to step. The entry that begins a step also stores the specs of that step,
/// so the deploy's state and the services never disagree.
/// </summary>
internal static class DeploySteps
{
    internal static void Advance(Draft draft, AdvanceDeploy command)
    {
        if (draft.State.Deploys.GetValueOrDefault(command.Name) is not { Status: var status } deploy
            || (status.Id, status.StepIndex) != (command.Id, command.Step))
            return;
        var phase = deploy.PhaseIn(draft.State);
        if (!phase.IsOpen || (phase == DeployPhase.Recoverable && command.Action != DeployAction.Continue))
            return;
        var next = command.Action switch
        {
            DeployAction.Continue when deploy.Pending is not null => BeginStep(draft, deploy, out _),
            DeployAction.Continue => Succeed(draft, deploy),
            DeployAction.Fail => End(draft, Fail(draft, deploy, command.Failure), DeployState.Failed),
            DeployAction.RollBack => AutomaticRollbackSteps.Begin(draft, Fail(draft, deploy, command.Failure), command),
            DeployAction.AwaitOperator or DeployAction.Resume =>
                deploy with { Status = status with { AwaitsOperator = command.Action == DeployAction.AwaitOperator } },
            _ => throw new UnreachableException(),
        };
        Invariant.Assert(phase.MayBecome(next.Phase), "a deploy changes its phase only by its rules");
        Put(draft, next);
    }

    internal static void Put(Draft draft, StoredDeploy deploy)
    {
        var isHolding = deploy.Status is { HasEnded: false, Step.IsEarly: true };
        Invariant.Assert(isHolding == (deploy.Pending is not null), "a deploy holds specs back exactly during its early steps");
        draft.Put(StoredKinds.Deploys, deploy);
    }

    /// <summary>
    /// Called after the histories: gives a deploy the number of its version, and forgets the deploys of a stack that is gone.
    /// </summary>
    internal static void FollowHistory(Draft draft, ClusterState before, Command command)
    {
        foreach (var change in draft.State.StackHistories.ChangesSince(before.StackHistories).Where(change => change.After is null))
            draft.Remove(StoredKinds.Deploys, change.Key);
        if (command is UpdateService && draft.Has(ApplyChanges.Releases))
            FollowScaling(draft, before);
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

    /// <summary>Adds the services that were created or updated, and drops the services that no longer exist.</summary>
    internal static List<DeployedService> Merge(Draft draft, IEnumerable<DeployedService> known, IEnumerable<StackChange> changes) =>
    [
        .. known.Concat(changes.Where(c => c is { Kind: StackItem.ServiceKind, Action: StackAction.Created or StackAction.Updated })
                .Select(c => new DeployedService(c.Name, new(c.Id))))
            .Where(service => draft.Services.GetValueOrDefault(service.Id) is { PendingDelete: false, IsPruned: false })
            .DistinctBy(service => service.Name, StringComparer.Ordinal).OrderBy(service => service.Name, StringComparer.Ordinal),
    ];

    internal static StoredDeploy BeginStep(Draft draft, StoredDeploy deploy, out StackReply? reply)
    {
        var index = deploy.Status.StepIndex + 1;
        var step = deploy.Status.Steps[index] with { StartedAt = draft.At };
        var before = draft.Finish();
        reply = step.IsEarly ? null : StackSteps.Deploy(draft, deploy.Pending!);
        if (step.IsEarly)
        {
            deploy = EarlyDeploySteps.Apply(draft, deploy, step);
        }
        else
        {
            var own = (reply?.Changes ?? []).Where(c => c.Kind == StackItem.ServiceKind
                && draft.Services.GetValueOrDefault(new(c.Id)) is { } service && StackSteps.InStack(service.Spec.Labels, deploy.Name));
            var retried = RetrySteps.Retry(draft, before, [.. deploy.Pending!.Spec.Services.Select(spec => spec.Name)], deploy);
            var awaited = deploy.Changed.ExceptBy(deploy.Pending.Unawaited, service => service.Name, StringComparer.Ordinal);
            step = step with { Services = Merge(draft, awaited.Concat(retried), own) };
            PruneSteps.Defer(draft, before, reply?.Changes ?? []);
            var unawaited = Merge(draft, deploy.Changed.Except(awaited), []);
            deploy = deploy with { Pending = null, FormerMigrations = [], Changed = step.Services, Unawaited = unawaited };
        }

        return deploy with
        {
            Status = deploy.Status with
            {
                State = step.State, AwaitsOperator = false, Steps = [.. deploy.Status.Steps.Select((old, i) => i == index ? step : old)],
            },
        };
    }

    /// <summary>Ends a deploy for another request.</summary>
    internal static StoredDeploy TakeOver(Draft draft, StoredDeploy deploy, string reason)
    {
        var failure = new DeployFailure(reason) { IsTakenOver = draft.Has(ApplyChanges.Releases) };
        return End(draft, deploy.WithStep(deploy.Status.Step with { Failure = failure }), DeployState.Failed);
    }

    /// <summary>More replicas or a restart are ways to make a deploy's version work, so they leave the deploy open.</summary>
    private static void FollowScaling(Draft draft, ClusterState before)
    {
        foreach (var (name, _, history) in draft.State.StackHistories.ChangesSince(before.StackHistories))
        {
            if (history?.Revisions is not [.., { Stamp.Cause: RevisionCause.Update } newest])
                continue;
            if (StoredDeploy.FindUnproven(before, name) is not { Phase: not (DeployPhase.Reverted or DeployPhase.Holding) } deploy)
                continue;
            if (deploy.Status.Version >= newest.Stamp.Number)
                continue;
            var isRelease = ReleaseContent.KindOf(history, newest) == VersionKind.Release;
            draft.Put(StoredKinds.Deploys, deploy with { NewestVersion = newest.Stamp.Number - (isRelease ? 1 : 0) });
        }
    }

    private static StoredDeploy Succeed(Draft draft, StoredDeploy deploy)
    {
        var step = deploy.Status.Step;
        PruneSteps.Finish(draft, deploy.Name);
        return End(
            draft, deploy.WithStep(step with { Failure = null }) with { Before = [], Changed = [] },
            step.State == DeployState.RollingBack ? DeployState.RolledBack : DeployState.Done);
    }

    private static StoredDeploy Fail(Draft draft, StoredDeploy deploy, DeployFailure? failure)
    {
        EarlyDeploySteps.Abandon(draft, deploy);
        return deploy.WithStep(deploy.Status.Step with { Failure = failure }) with { Pending = null, FormerMigrations = [] };
    }

    /// <summary>Services that have rolled themselves back are awaited too. Migrations are not, because they do not run.</summary>
    internal static DeployStep RollbackStep(Draft draft, IEnumerable<DeployedService> changed, IEnumerable<StackChange> restored)
    {
        var services = Merge(draft, changed, restored).FindAll(service => !Migrations.Includes(draft.State, draft.Services[service.Id]));
        return new(DeployState.RollingBack, services) { StartedAt = draft.At };
    }

    private static StoredDeploy End(Draft draft, StoredDeploy deploy, DeployState state) =>
        deploy with { Status = deploy.Status with { State = state, EndedAt = draft.At, AwaitsOperator = false } };
}
