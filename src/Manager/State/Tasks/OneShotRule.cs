using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// Keeps a failed import from repeating. Its file has no <c>restart</c>, but neither have many databases and workers, which must come back.
/// So any sign of a server, or of a start that came too early, restarts the task.
/// </summary>
internal static class OneShotRule
{
    /// <summary>A program that has run for longer counts as a worker.</summary>
    internal static readonly TimeSpan MaxRunTime = TimeSpan.FromMinutes(5);

    /// <summary>A deploy that changes nothing may end before the control loop has made the tasks that it starts.</summary>
    private static readonly TimeSpan CreationLag = TimeSpan.FromSeconds(5);

    /// <summary>The exit codes of a program that a signal has ended.</summary>
    private const int FirstSignalCode = 129, LastSignalCode = 192;

    /// <summary>Decides once, when the task has failed. It is then stopped without a successor.</summary>
    /// <param name="slot">All tasks of the slot, oldest first.</param>
    internal static bool GivesUp(ClusterState state, Service service, ServiceTask task, IReadOnlyList<ServiceTask> slot)
    {
        if (!IsCandidate(service, task, slot))
            return false;
        if (!state.Deploys.TryGetValue(StackNames.FromLabels(service.Spec.Labels) ?? "", out var deploy))
            return false;
        var isOfDeploy = slot.Any(t => ReferenceEquals(t.Spec, task.Spec) && !(t.CreatedAt > deploy.Status.EndedAt + CreationLag));
        var hasFullHistory = (task.EarlierFailures?.Count ?? 0) < slot.Count;
        var hadItsPeers = ServiceDependencies.WereReady(state, service, task.RunningSince ?? task.UpdatedAt);
        return isOfDeploy && hasFullHistory && hadItsPeers && ArePortsObserved(task);
    }

    /// <summary>Reads the decision of <see cref="GivesUp"/> from the slot, so that later changes of the peers do not alter it.</summary>
    /// <remarks>Apply depends on the result, so a change here needs a capability.</remarks>
    internal static bool IsGivenUp(Service service, ServiceTask task, IReadOnlyList<ServiceTask> slot) =>
        !task.IsLive && IsCandidate(service, task, slot);

    /// <summary>A task that was stopped for an update or a move does not show how its program ends.</summary>
    private static bool IsCandidate(Service service, ServiceTask task, IReadOnlyList<ServiceTask> slot) =>
        task is { Status.State: TaskState.Failed, Slot: > 0 } && slot[^1].Id == task.Id && AppliesTo(service) && slot.All(IsShortRun)
        && slot.Where(other => ReferenceEquals(other.Spec, task.Spec) && other.Status.State != TaskState.Shutdown).All(HasExited);

    internal static bool AppliesTo(Service service) => ComposeRules.Has(service.Spec.Labels, ComposeRules.OneShot)
        && !service.Spec.Mode.IsJob && Dialect.Of(service.Spec.Labels).HasComposeLifecycle && !Completion.DescribesServer(service.Spec);

    /// <summary>An earlier version that has listened or kept running shows a server too.</summary>
    internal static bool IsShortRun(ServiceTask task) => task.Status.Listens.Count == 0 && task.RunTime < MaxRunTime;

    internal static bool HasExited(ServiceTask task) => task.Status is
        { State: TaskState.Complete, IsRecycled: false }
        or { Cause: nameof(ProblemTypes.TaskExited), OomKills: 0, ContainerStatus.ExitCode: < FirstSignalCode or > LastSignalCode };

    private static bool ArePortsObserved(ServiceTask task) =>
        task.Spec.Networks.Any(network => PredefinedNetworks.Find(network.Target) is null);
}
