using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Deploys;

/// <summary>Finds the failure of a deploy's step, and the task that shows its cause.</summary>
internal static class DeployFailurePlan
{
    /// <param name="services">The step's services that still exist.</param>
    internal static DeployFailure? Find(
        ClusterState state, StoredDeploy deploy, List<Service> services, IReadOnlyDictionary<ServiceId, ServiceVerdict> verdicts)
    {
        var step = deploy.Status.Step;
        if (step.IsEarly && step.Services.FirstOrDefault(member => !services.Exists(service => service.Id == member.Id)) is { } removed)
            return new($"{removed.Name} was removed");
        foreach (var service in services)
        {
            var (name, verdict) = (service.Spec.Name, verdicts[service.Id]);

            // The other services need not wait until this service has rolled itself back.
            var isRollingBack = deploy.OnFailure == DeployFailureAction.Rollback && verdict.Problem?.Type == ProblemTypes.UpdateRolledBack;
            if (verdict.State == VerdictState.Failed || isRollingBack)
                return Describe(state, service, verdict.Problem!, deploy.Status.Id);
            if (step.State == DeployState.Migrating && FindStopped(state, service) is { } stopped)
                return new($"{name}: its task was stopped before its end") { Service = name, TaskId = stopped.Id };
        }

        // A service would wait for ever for a dependency that is down, and its deploy would hold the stack.
        var waiting = services.Where(service => verdicts[service.Id].State == VerdictState.Progressing);
        return AwaitedDependencies(state, waiting)
            .FirstOrDefault(other => verdicts.GetValueOrDefault(other.Id)?.State == VerdictState.Failed)
            is { } down ? Describe(state, down, verdicts[down.Id].Problem!, deploy.Status.Id) : null;
    }

    /// <summary>The services for which tasks or updates of these services wait, directly or through others.</summary>
    internal static List<Service> AwaitedDependencies(ClusterState state, IEnumerable<Service> services)
    {
        var (found, open) = (new List<Service>(), new Stack<Service>(services));
        while (open.TryPop(out var service))
        {
            foreach (var other in DependencyConditions.Awaited(state, service).Where(other => !found.Exists(known => known.Id == other.Id)))
            {
                found.Add(other);
                open.Push(other);
            }
        }

        return found;
    }

    /// <summary>A shutdown stops a task without a failure, and a migration with a single attempt gets no other task.</summary>
    private static ServiceTask? FindStopped(ClusterState state, Service migration) =>
        state.Tasks.OfService(migration.Id).FirstOrDefault(task =>
            task is { IsGone: true, Status.State: TaskState.Shutdown or TaskState.Orphaned } && !RestartRule.MayMove(state, task)
            && task.SpecVersion == migration.SpecVersion && task.JobIteration == migration.JobStatus?.JobIteration);

    private static DeployFailure Describe(ClusterState state, Service service, ClusterProblem problem, ulong since)
    {
        // A task that ends with the code 0 has no error, but may have failed its update all the same.
        var task = state.Tasks.OfService(service.Id)
            .Where(t => t.Version.Index > since && (t.Status.Err is { Length: > 0 } || TaskFaults.HasFailed(t, service.Spec)))
            .MaxBy(t => (t.Status.State.IsTerminal(), t.Version.Index));
        if (problem.Type == ProblemTypes.MigrationStopped)
            task = state.Tasks.OfService(service.Id).MaxBy(t => t.CreatedAt);
        var isAboutUpdate = problem.Type.Aspect == ProblemTypes.UpdateFailed.Aspect && service.UpdateStatus?.CanaryFailure is null;
        var error = problem.Type == ProblemTypes.ServiceStalled ? null : problem.Argument("error");
        var reason = (isAboutUpdate && task is not null ? TaskFaults.FailureReason(task) : error)
            ?? problem.Rendered().Message;
        return new($"{service.Spec.Name}: {reason}")
        {
            Service = service.Spec.Name, TaskId = task?.Id,
            IsConfidential = problem.IsConfidential || (task is not null && Confidential.IsErrorOf(task)),
        };
    }
}
