using Orchestrator.Manager.Deploys.Problems;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys;

/// <summary>The leader's findings about the present step of a deploy.</summary>
/// <param name="Verdicts">On the step's services that still exist, and on the dependencies that they wait for.</param>
/// <param name="Watched">The time for which this leader has seen the step.</param>
internal sealed record StepFindings(ChangeScope Scope, IReadOnlyDictionary<ServiceId, ServiceVerdict> Verdicts, TimeSpan Watched)
{
    /// <summary>The time for which the step has waited for neither a service nor an operator.</summary>
    internal TimeSpan Idle { get; init; }
}

/// <summary>
/// Decides whether a deploy's step has succeeded or failed, and what follows. The verdicts are the same that clients get.
/// </summary>
internal static class DeployPlan
{
    /// <summary>A service whose ports have changed counts as running until the control plane has begun its update.</summary>
    private static readonly TimeSpan MinUpdateTime = TimeSpan.FromSeconds(0.5);

    /// <returns>Null while the step goes on. Apply does not refuse the result in this state.</returns>
    internal static AdvanceDeploy? Plan(ClusterState state, StoredDeploy deploy, StepFindings findings, DateTimeOffset now, IdSource ids)
    {
        var (status, step) = (deploy.Status, deploy.Status.Step);
        var command = new AdvanceDeploy(deploy.Name, status.Id, status.StepIndex, DeployAction.Continue) { At = now };
        var services = step.Services.Select(member => state.Services.GetValueOrDefault(member.Id)).OfType<Service>()
            .Where(service => !service.PendingDelete && findings.Verdicts.ContainsKey(service.Id)).ToList();
        var isRecoverable = deploy.Phase == DeployPhase.Recoverable;
        if (isRecoverable && services.Exists(service => service.IsStopped))
            return null;
        var files = new DeployFilesPlan(state, services);
        var failure = files.FindFailure() ?? DeployFailurePlan.Find(state, deploy, services, findings.Verdicts)
            ?? FindStall(services, findings);
        if (!isRecoverable && failure is not null)
            return Fail(state, deploy, command with { Failure = failure }, ids);
        var awaitsOperator = services.Exists(service => findings.Verdicts[service.Id].Problem?.Severity == ProblemSeverity.Notice
            && findings.Verdicts[service.Id].State == VerdictState.Running);
        var hasBegun = services.Count == 0 || findings.Watched >= MinUpdateTime;
        var isOver = step.State == DeployState.Migrating
            ? services.TrueForAll(service => Migrations.HasCompleted(state, service))
            : hasBegun && services.TrueForAll(s => Works(state, s, findings, now));
        if (!isRecoverable && status.AwaitsOperator != (isOver && awaitsOperator))
            return command with { Action = status.AwaitsOperator ? DeployAction.Resume : DeployAction.AwaitOperator };
        if (!isOver || awaitsOperator || !files.IsDone())
            return null;
        if (deploy.Pending is not { } request)
            return command;

        // The cluster may have changed during the migration, and with it the rights of the deploy's user.
        command = command with { By = status.By };
        return (Preflight.Check(state, request) ?? Try(state, request) ?? Try(state, command)) is { } refusal
            ? Fail(state, deploy, command with { By = null, Failure = new($"the stack can no longer be deployed: {refusal.Message}") }, ids)
            : command;
    }

    /// <summary>Every service counts as running, and the step does not end all the same.</summary>
    private static DeployFailure? FindStall(List<Service> services, StepFindings findings) =>
        findings.Idle - ProgressDeadline.Default > services.Select(findings.Scope.MonitorPeriod).DefaultIfEmpty().Max()
            ? new($"the deploy has made no progress for {GoDuration.Format(ProgressDeadline.Default)}")
            : null;

    /// <summary>An update has monitored its own tasks. The tasks of a new service or of new slots are monitored here.</summary>
    private static bool Works(ClusterState state, Service service, StepFindings findings, DateTimeOffset now)
    {
        if (findings.Verdicts[service.Id] is not { State: VerdictState.Running } verdict)
            return false;
        var needsNoMonitor = service is { Spec.Mode.IsJob: true } or { UpdateStatus.IsCompleted: true };
        if (needsNoMonitor || verdict.Problem is not null)
            return true;
        var monitoredSince = now - findings.Scope.MonitorPeriod(service);
        var isOfFailedDeploy = service.SpecVersion.Index <= findings.Scope.Since;
        var unproven = state.Tasks.OfService(service.Id).Where(task => isOfFailedDeploy || task.SpecVersion?.Index > findings.Scope.Since);
        return !unproven.Where(task => task.IsServing).Any(task => task.RunningSince > monitoredSince && task.RunningSince <= now);
    }

    /// <summary>
    /// After a failed migration nothing else has changed, unless the deploy had updated a dependency or overtaken another deploy.
    /// </summary>
    private static AdvanceDeploy Fail(ClusterState state, StoredDeploy deploy, AdvanceDeploy command, IdSource ids)
    {
        var failed = command with { Action = DeployAction.Fail };
        if (deploy is not { OnFailure: DeployFailureAction.Rollback, Before.Count: > 0, Changed.Count: > 0 }
            || deploy.Status.State == DeployState.RollingBack)
            return failed;
        var rollback = WithData(state, deploy, command) with
        {
            Action = DeployAction.RollBack,
            ServiceIds = deploy.Before.Where(item => item.Service is not null && state.ServiceIndex.Named(item.Name) is null)
                .ToDictionary(item => item.Name, _ => ids.Next(), StringComparer.Ordinal),
        };
        var dryRun = CommandApplier.DryRun(state, rollback);
        if ((dryRun.Outcome.Refusal?.Message ?? ReplicaMount.FindRollbackProblem(state, dryRun.State)) is not { } blocker)
            return rollback;
        var failure = command.Failure!;
        return failed with { Failure = failure with { Message = $"{failure.Message}; it is not rolled back: {blocker}" } };
    }

    /// <summary>An automatic rollback has nobody to ask, so a service that would lose its data stays as it is.</summary>
    private static AdvanceDeploy WithData(ClusterState state, StoredDeploy deploy, AdvanceDeploy command)
    {
        var records = StoredMounts.Read(state, deploy.Name);
        var unwritten = records.Where(record => record.IsWritten == false);
        var former = deploy.Before.Select(item => item.Service?.Spec).OfType<ServiceSpec>().ToList();
        var moves = new SourceChangePlan(state, former).List(records)
            .Where(change => change is { IsReplaced: true, Record.IsWritten: true });
        return command with
        {
            UnwrittenData = [.. unwritten.Select(record => record.Volume ?? record.NodePath).OfType<string>()],
            MovedWriters = [.. moves.Select(change => change.User.Service).Distinct(StringComparer.Ordinal)],
        };
    }

    private static Refusal? Try(ClusterState state, Command command) => CommandApplier.DryRun(state, command).Outcome.Refusal;
}
