using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Deploys.Problems;

/// <summary>Lists what is under way in one state. It passes over the stacks, services, volumes and nodes, and over no task.</summary>
/// <param name="findDeadline">The time by which a service has to make progress; null if it need not.</param>
internal sealed class OperationList(ClusterState state, DateTimeOffset now, Func<ServiceId, DateTimeOffset?> findDeadline)
{
    internal List<ClusterOperation> Build(VolumeDeadlines volumes) =>
    [
        .. ListUpgrade(),
        .. state.Nodes.Values.Where(node => node.Status is { ShutdownAt: not null, State: not NodeState.Down }).Select(Describe),
        .. state.Deploys.Values.Where(deploy => !deploy.Status.HasEnded).Select(Describe),
        .. state.Services.Values.Where(service => service is { PendingDelete: false, UpdateStatus.IsInProgress: true }).Select(Describe),
        .. from volume in state.Volumes.Values
           let operation = volumes.Observe(volume, now)
           where operation is not null
           select operation with { Stack = VolumeReasons.Subject(volume).Stack },
    ];

    private IEnumerable<ClusterOperation> ListUpgrade() => state.Swarm is { } swarm && UpgradeLabels.FindLease(swarm.Spec) is not null
        ? [WithDeadline(new(OperationKind.Upgrade, ""), state.CountedFrom(swarm.UpdatedAt) + UpgradeLabels.LeaseTime)]
        : [];

    private ClusterOperation Describe(Node node) => WithDeadline(
        new(OperationKind.Shutdown, NodeFaults.NameOf(node)) { StartedAt = node.Status.ShutdownAt },
        node.Status.ShutdownAt + ProgressDeadline.Default);

    private ClusterOperation Describe(StoredDeploy deploy) => WithDeadline(
        new(OperationKind.Deploy, deploy.Name)
        {
            Stack = deploy.Name, By = deploy.Status.By, StartedAt = deploy.Status.StartedAt,
            AwaitsOperator = deploy.Phase == DeployPhase.AwaitingOperator,
        },
        deploy.Status.Step.Services.Min(service => findDeadline(service.Id)));

    private ClusterOperation Describe(Service service) => WithDeadline(
        new(OperationKind.Update, service.Spec.Name)
        {
            Stack = StackNames.FromLabels(service.Spec.Labels), By = state.ServiceHistories.GetValueOrDefault(service.Id)?.Newest.Stamp.By,
            StartedAt = service.UpdateStatus!.StartedAt, AwaitsOperator = CanaryOptions.AwaitsPromotion(service),
        },
        findDeadline(service.Id));

    private ClusterOperation WithDeadline(ClusterOperation operation, DateTimeOffset? deadline) =>
        operation with { Deadline = deadline, IsStalled = now >= deadline };
}
