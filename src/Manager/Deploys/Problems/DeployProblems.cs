using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.Problems;

/// <summary>Finds the failed deploys that leave no failing service behind: after a failed migration, and after a rollback.</summary>
internal static class DeployProblems
{
    internal static IEnumerable<ClusterProblem> List(StoredDeploy deploy)
    {
        if (deploy.Status is not { Failure: { } failure, Step.State: not DeployState.Updating, IsRollback: false } status)
            yield break;
        var subject = new ProblemSubject(ProblemSubject.StackKind, deploy.Name, deploy.Name, deploy.Name);
        var problem = ProblemTypes.DeployFailed.On(
            subject, ("error", failure.Message), ("task", failure.TaskId?.Value), ("rollback", !status.Step.IsEarly));
        yield return problem with { Since = status.StartedAt, IsConfidential = failure.IsConfidential };
    }

    /// <summary>The stack's name if a rollback of this service alone would leave two versions of the stack running.</summary>
    internal static string? FindStackToRollBack(ClusterState state, Service service) =>
        service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { } stack
        && StoredDeploy.FindUnproven(state, stack) is { Changed.Count: > 1, Status.PreviousVersion: not null }
            ? stack
            : null;
}
