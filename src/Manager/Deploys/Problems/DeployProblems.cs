using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Deploys.Problems;

/// <summary>Finds the problems of a deploy that none of its services shows.</summary>
internal static class DeployProblems
{
    private static readonly TimeSpan MigrationNoticeTime = LongWaits.FromSeconds(60);

    internal static IEnumerable<ClusterProblem> List(ClusterState state, StoredDeploy deploy, DateTimeOffset now) =>
        deploy.Status.HasEnded ? ListFailure(deploy) : ListFailure(deploy).Concat(ListLongMigrations(state, deploy, now));

    /// <summary>Warns of a long migration that has no timeout.</summary>
    private static IEnumerable<ClusterProblem> ListLongMigrations(ClusterState state, StoredDeploy deploy, DateTimeOffset now) =>
        from member in deploy.Status.Step.Services
        let service = state.Services.GetValueOrDefault(member.Id)
        where service is not null && Migrations.Includes(state, service)
        let since = state.Tasks.OfService(member.Id).Where(Migrations.MayBeRunning).Min(task => task.RunningSince)
        where now - since >= MigrationNoticeTime
        let isUnlimited = service.Spec.Orch is not { Timeout.Ticks: > 0 }
        select ProblemTypes.MigrationLasts.On(ProblemSubject.For(service), ("since", since), ("unlimited", isUnlimited)) with
        {
            Since = since,
            Severity = isUnlimited && now - since >= 2 * MigrationNoticeTime ? ProblemSeverity.Warning : ProblemSeverity.Notice,
        };

    /// <summary>These failures leave no failing service behind: after a failed migration, and after a rollback.</summary>
    private static IEnumerable<ClusterProblem> ListFailure(StoredDeploy deploy)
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
