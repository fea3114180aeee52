using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the causes of the problems of services and routes.</summary>
internal sealed class ServiceCauses(ClusterState state, ProblemCauses all, IReadOnlyList<ClusterProblem> problems)
{
    /// <summary>Limits the tasks that are read of a service, and the services of a stack that are tried as its dependency.</summary>
    private const int MaxRead = 50;

    /// <summary>A node that was lost longer before has had its tasks replaced.</summary>
    private static readonly TimeSpan RecentLoss = TimeSpan.FromMinutes(5);

    private readonly ILookup<string?, ClusterProblem> outagesByStack = problems.Where(IsOutage).ToLookup(problem => problem.Stack);

    internal ClusterProblem? FindCause(ClusterProblem effect)
    {
        if (!state.Services.TryGetValue(new(effect.SubjectId), out var service))
            return null;
        var nodes = effect.Tasks.Select(state.Tasks.Find).OfType<ServiceTask>().Select(task => task.NodeId);
        return effect.Code switch
        {
            nameof(UpdateRolledBack) or nameof(MigrationStopped) => FindFailedDeploy(effect),
            _ when effect.IsPast => null,
            nameof(UpdateFailed) or nameof(ServiceStalled) => OfTasks(service.Id),
            nameof(RoutePortClosed) or nameof(RoutePortUnknown) => OfTasks(service.Id) is
                { Code: nameof(TaskWrongPort) or nameof(TaskOnLocalhost) or nameof(TaskNotListening) } port ? port : null,
            nameof(AddressRecordsNotAdopted) or nameof(AddressRecordsFailing) => all.WithCode(effect.Code).First(),
            nameof(PortsBlocked) when effect.Argument("routes") is not null => all.WithCode(ConditionTypes.ProxyFailing)
                .FirstOrDefault(proxy => proxy.Argument("part")?.EndsWith("/tcp", StringComparison.Ordinal) == true),
            nameof(AddressRecordsLackNode) => all.WithCode(effect.Code).First(),
            nameof(PortsBlocked) => all.WithCode(ConditionTypes.PortConflict).FirstOrDefault(conflict => Holds(conflict, service)),
            nameof(RequestsFailing) => OfTasks(service.Id) ?? OfRoutes(service) ?? OfDependency(service) ?? OfNetwork(service, effect),
            nameof(TaskNodeDown) => First(nodes, all.FindAbsence),
            nameof(TaskNodeOutOfMemory) => First(ListShortNodes(effect).Concat(nodes), all.FindShortage),
            nameof(TaskVolumeUnavailable) or nameof(TaskVolumeFailing) => First(state.VolumeIndex.UsedBy(service.Id), OfVolume),
            nameof(TaskNodesUnavailable) or nameof(TaskConstraintsUnmet) or nameof(TaskLacksResources) or nameof(TaskReplicaLimit)
                or nameof(TaskPortTaken) or nameof(ServiceWithoutNode) => First(ListNodes(service), all.FindAbsence),
            nameof(TaskImageMissing) => First(nodes, all.FindOutage) ?? all.WithCode(effect.Code).Take(MaxRead)
                .FirstOrDefault(other => state.Services.GetValueOrDefault(new(other.SubjectId)) is { } user
                    && Image(user) == Image(service)),
            nameof(TaskExited) or nameof(TaskFailed) or nameof(TaskRejected) or nameof(TaskUnhealthy) or nameof(TaskNeverHealthy)
                or nameof(TaskNotReady) or nameof(TaskNotListening) or nameof(TaskNotStarted) or nameof(TaskAwaitsService)
                or nameof(TaskNeverListens) =>
                First(nodes, all.FindOutage) ?? OfDependency(service),
            _ => null,
        };
    }

    private static bool IsOutage(ClusterProblem problem) => problem is { IsPast: false, Type.Aspect: TasksAspect }
        && (problem.Severity == ProblemSeverity.Critical || problem.Type == TaskOutOfMemory || problem.Type == TaskNodeOutOfMemory);

    private static string? Image(Service service) => service.Spec.TaskTemplate.ContainerSpec?.Image;

    private static bool Holds(ClusterProblem conflict, Service service) => service.Endpoint.Ports.Any(
        new NodeCondition { Type = conflict.Code, Subject = conflict.Argument("part") ?? "" }.IsConflictAt);

    private static ClusterProblem? First<T>(IEnumerable<T> subjects, Func<T, ClusterProblem?> find) =>
        subjects.Select(find).FirstOrDefault(problem => problem is not null);

    private ClusterProblem? OfTasks(ServiceId id) =>
        all.About(ProblemSubject.Service, id.Value).FirstOrDefault(problem => problem is { IsPast: false, Type.Aspect: TasksAspect });

    private ClusterProblem? OfRoutes(Service service) => all.About(ProblemSubject.Route, service.Id.Value).FirstOrDefault(
        problem => problem.Code is not (nameof(CertificateMissing) or nameof(CertificateExpired) or nameof(CertificateNotRenewed)
            or nameof(AddressRecordsLackNode) or nameof(AddressRecordsForeign)
            or nameof(RouteUserLockedOut) or nameof(AddressRecordsNotAdopted) or nameof(AddressRecordsFailing)));

    private ClusterProblem? OfVolume(string name) => all.About(ProblemSubject.Volume, name).FirstOrDefault(
            problem => problem.Type.Aspect == VolumeNodeLost.Aspect
                || problem.Code is nameof(VolumeNotInPlace) or nameof(VolumeMoveFailing))
        ?? all.FindAbsence(state.Volumes[name].Primary);

    private ClusterProblem? FindFailedDeploy(ClusterProblem effect) => all.About(ProblemSubject.StackKind, effect.Stack ?? "")
        .FirstOrDefault(deploy => deploy.Type == DeployFailed && !(effect.Since < deploy.Since));

    /// <summary>Few files have <c>depends_on</c> for every dependency, so a service of the stack that this one names counts too.</summary>
    private ClusterProblem? OfDependency(Service service)
    {
        var declared = (service.Spec.Orch?.DependsOn ?? []).Select(need => state.ServiceIndex.Named(need.Service)).OfType<Service>();
        if (First(declared, other => OfTasks(other.Id) is { } problem && IsOutage(problem) ? problem : null) is { } cause)
            return cause;
        if (ProblemSubject.For(service).Stack is not { } stack)
            return null;
        return outagesByStack[stack].Take(MaxRead).FirstOrDefault(outage =>
            state.Services.TryGetValue(new(outage.SubjectId), out var other) && ServiceDependencies.Names(state, service, other));
    }

    private ClusterProblem? OfNetwork(Service service, ClusterProblem effect) => First(
        ListNodes(service),
        node => all.FindOutage(node) is { } outage && !(outage.Type == NodeDown && outage.Since < effect.Since - RecentLoss)
            ? outage
            : all.About(ProblemSubject.Node, node.Value).FirstOrDefault(problem => problem.Code is ConditionTypes.TunnelDown
                or ConditionTypes.NetworkBroken or ConditionTypes.FirewallBlocks or ConditionTypes.EncryptionFailing));

    /// <summary>A slot's newest task may have left the node already. The last kill comes first.</summary>
    private IEnumerable<NodeId> ListShortNodes(ClusterProblem effect) => effect.Tasks.Select(state.Tasks.Find).OfType<ServiceTask>()
        .SelectMany(newest => state.Tasks.InSlot(newest.ServiceId, SlotId.For(newest)).Reverse())
        .Where(RestartRule.LackedNodeMemory).Select(task => task.NodeId);

    /// <summary>The nodes that run the service's present spec, or have run it.</summary>
    private IEnumerable<NodeId> ListNodes(Service service) => state.Tasks.OfService(service.Id).Take(MaxRead)
        .Where(task => task.RunningSince is not null && ReferenceEquals(task.Spec, service.Spec.TaskTemplate))
        .Select(task => task.NodeId).Distinct();
}
