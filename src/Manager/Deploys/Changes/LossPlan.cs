using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Finds what a change takes away. Its cost follows the services that change.</summary>
internal sealed class LossPlan(ClusterState before, ClusterState after, Command command)
{
    private readonly VolumeLossPlan volumes = new(before, after);

    /// <summary>The request names what it removes, so a volume that stays behind is no surprise.</summary>
    private bool IsRemoval => command is RemoveService or RemoveStack;

    private bool IsRollback => command is RestoreStack or RestoreService or UpdateService { Rollback: true };

    private bool IsOfFile => command is DeployStack || ChangeSteps.IsFromFile(before, command);

    internal IEnumerable<ClusterProblem> List() =>
    [
        .. IsRemoval ? [] : volumes.List(), .. RouteLossPlan.List(before, after), .. ListReplicas(),
        .. AccessChangePlan.ListLosses(before, after),
        .. command is DeployStack or RestoreStack ? RouteLossPlan.ListHosts(before, after) : [],
        .. IsRollback ? new DowngradePlan(before, after).ListLosses() : [],
        .. command is DeployStack deploy ? RegroupingPlan.List(before, after, deploy.Name) : new BackupGapPlan(before, after).List(),
        .. command is DeployStack { Spec.IsProtected: not true, Name: var stack } && IsProtected(before, stack)
            ? [ProblemTypes.StackUnprotected.On(new(ProblemSubject.StackKind, stack, stack, stack))]
            : Array.Empty<ClusterProblem>(),
    ];

    internal IEnumerable<string> ListNotices() =>
    [
        .. IsRemoval ? volumes.List().Select(loss => loss.Rendered().Message!) : [],
        .. IsRollback ? new DowngradePlan(before, after).ListNotices() : [],
    ];

    internal static bool IsProtected(ClusterState state, string? stack) =>
        stack is not null && state.Deploys.GetValueOrDefault(stack)?.IsProtected == true;

    /// <summary>Another scaling, the rollback of the last one, or a new number in the file is as much a choice as the first.</summary>
    private IEnumerable<ClusterProblem> ListReplicas() =>
        from change in command is UpdateService && !IsOfFile ? [] : after.Services.ChangesSince(before.Services)
        where change is { Before: { ScaledFrom: not null, AutoscaleStatus: null }, After: { PendingDelete: false, AutoscaleStatus: null } }
        let former = ReplicaCount.WhenStarted(change.Before!)
        let replicas = ReplicaCount.WhenStarted(change.After!)
        let isNewInFile = IsOfFile && replicas != change.Before!.ScaledFrom
        where former != replicas && !isNewInFile
        select ProblemTypes.ReplicasReset.On(ProblemSubject.For(change.After!), ("former", former), ("replicas", replicas));
}
