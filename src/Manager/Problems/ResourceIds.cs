using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the objects that a problem's <see cref="Resources"/> stand for. It knows the cluster's structure, and no code.</summary>
internal sealed class ResourceIds(ClusterState state)
{
    /// <summary>The id of a resource of which the cluster has one.</summary>
    private const string Only = "";

    /// <summary>Limits the tasks that are read of a service.</summary>
    private const int MaxRead = 50;

    /// <summary>A node that was lost longer before has had its tasks replaced.</summary>
    private static readonly TimeSpan RecentLoss = TimeSpan.FromMinutes(5);

    /// <summary>By the key of their problem, because several of its needs ask for them.</summary>
    private readonly Dictionary<string, List<ServiceTask>> tasks = new(StringComparer.Ordinal);

    /// <summary>Null if this problem breaks none, although others of its type do.</summary>
    internal string? FindBroken(ClusterProblem problem, Resources resource) => resource switch
    {
        Resources.Writes => $"{problem.SubjectId}/{problem.Argument("epoch")}",
        Resources.Manager when IsAboutPartOfManager(problem) => null,
        Resources.Manager => state.NodeIndex.Managers.ContainsKey(new(problem.SubjectId)) ? Only : null,
        Resources.SpareNode => Only,
        Resources.Tunnels => IsAboutPeer(problem) ? Only : null,
        Resources.Firewall or Resources.Port => problem.Argument("part") ?? Only,
        Resources.Image => FindService(problem)?.Spec.TaskTemplate.ContainerSpec?.Image,
        Resources.Repository => FindRepository(problem),
        Resources.DnsProvider => problem.Code,
        Resources.SnapshotTime => problem.Argument("started") is { } start ? $"{problem.Stack}/{problem.Argument("node")}/{start}" : null,
        _ => problem.SubjectId,
    };

    /// <summary>The most likely one first.</summary>
    internal IEnumerable<string> ListNeeded(ClusterProblem problem, Resources resource) => resource switch
    {
        Resources.FormerPrimary => One(problem.Argument("former")),
        Resources.Deploy => One(problem.Stack),
        Resources.Data or Resources.Move when FindService(problem) is { } service => ListVolumes(service, problem),
        Resources.Copy => ListCopies(problem).Select(node => node.Value),
        Resources.Disk or Resources.DiskSpace or Resources.DiskReserve or Resources.Host or Resources.Network =>
            ListNodes(problem).Select(node => node.Value),
        Resources.Memory when problem.Kind == ProblemSubject.Node => state.Tasks.OnNode(new(problem.SubjectId))
            .Where(RestartRule.LackedNodeMemory).Select(task => task.ServiceId).Distinct()
            .Where(IsKilledOnSeveralNodes).Select(id => id.Value),
        Resources.Memory when IsKilledOnSeveralNodes(new(problem.SubjectId)) => [],
        Resources.Memory => ListShortNodes(problem).Concat(ListNodes(problem)).Select(node => node.Value),
        Resources.Peers when FindService(problem) is { } service => ServiceDependencies.List(state, service).Select(peer => peer.Id.Value),
        Resources.Manager => One(problem.Argument("lost") is null ? Only : null),
        Resources.SpareNode =>
            One(problem.Argument("older") is null && state.Nodes.Count > FindVolume(problem)?.Policy.Copies ? Only : null),
        Resources.Firewall when IsAboutPeer(problem) => ListConditions(ConditionTypes.FirewallBlocks)
            .Select(blocked => blocked.Subject).Where(traffic => traffic.Contains("udp", StringComparison.Ordinal)),
        Resources.Port when problem.Argument("routes") is not null => ListConditions(ConditionTypes.ProxyFailing)
            .Select(failing => failing.Subject).Where(port => port.Contains('/', StringComparison.Ordinal)),
        Resources.Port when FindService(problem) is { } service => ListConditions(ConditionTypes.PortConflict)
            .Where(conflict => service.Endpoint.Ports.Any(conflict.IsConflictAt)).Select(conflict => conflict.Subject),
        _ => One(FindBroken(problem, resource)),
    };

    private static string[] One(string? id) => id is null ? [] : [id];

    /// <summary>Its part is the address of another node, and not a fault of this host.</summary>
    private static bool IsAboutPeer(ClusterProblem problem) => System.Net.IPAddress.TryParse(problem.Argument("part"), out _);

    /// <summary>The manager still runs and votes.</summary>
    private static bool IsAboutPartOfManager(ClusterProblem problem) =>
        !problem.Type.Breaks.HasFlag(Resources.Host) && problem.Argument("part") is not null;

    private IEnumerable<NodeCondition> ListConditions(string type) =>
        state.NodeIndex.WithConditions.Values.Take(MaxRead).SelectMany(node => node.Status.Conditions).Where(one => one.Type == type);

    private Service? FindService(ClusterProblem problem) =>
        problem.Kind is ProblemSubject.Service or ProblemSubject.Route ? state.Services.GetValueOrDefault(new(problem.SubjectId)) : null;

    private OwnedVolume? FindVolume(ClusterProblem problem) =>
        problem.Kind == ProblemSubject.Volume ? state.Volumes.GetValueOrDefault(problem.SubjectId) : null;

    /// <summary>The errors of two volumes differ in the volume's name.</summary>
    private string? FindRepository(ClusterProblem problem) =>
        FindVolume(problem)?.Policy.Backup is { } backup && (problem.Argument("error") ?? problem.Argument("reason")) is { } error
            ? $"{problem.Code} {backup.To} {error}".Replace(problem.SubjectId, "", StringComparison.Ordinal)
            : null;

    /// <summary>The node that the problem's part begins with, or else the standbys. A copy that is kept needs its node no longer.</summary>
    private IReadOnlyList<NodeId> ListCopies(ClusterProblem problem)
    {
        if (problem.Argument("part") is not { } part)
            return FindVolume(problem)?.Standbys ?? [];
        return problem.Argument("kept") is null ? [new(part.Split('/')[0])] : [];
    }

    private IEnumerable<NodeId> ListNodes(ClusterProblem problem)
    {
        if (FindVolume(problem) is { } volume)
            return problem.Argument("target") is not null && volume.Move is { } move ? [move.Target, volume.Primary] : [volume.Primary];
        if (FindService(problem) is not { } service)
            return problem.Kind == ProblemSubject.Node ? [new(problem.SubjectId)] : [];
        var primaries = problem.Type.Needs.HasFlag(Resources.Move)
            ? ListVolumes(service, problem).Select(name => state.Volumes[name].Primary)
            : [];
        var assigned = ListTasks(problem).Select(task => task.NodeId).Where(state.Nodes.ContainsKey).Concat(primaries).ToList();
        if (assigned.Count > 0)
            return assigned;
        var isAboutTraffic = problem.Type.Needs.HasFlag(Resources.Network);
        return ListUsedNodes(service).Where(node => !(isAboutTraffic && WasLostLongBefore(node, problem)));
    }

    /// <summary>Those of the slots that have the problem, and the service's shared folders.</summary>
    private IEnumerable<string> ListVolumes(Service service, ClusterProblem problem) => state.VolumeIndex.UsedBy(service.Id)
        .Where(name => ListTasks(problem).Exists(task => state.VolumeIndex.IsUsedBy(name, service.Id, task.Slot)))
        .Union(SharedFolderMounts.Names(service.Spec.TaskTemplate).Where(state.Volumes.ContainsKey), StringComparer.Ordinal);

    private bool WasLostLongBefore(NodeId node, ClusterProblem problem) =>
        state.Nodes.GetValueOrDefault(node)?.Status.SilentSince < problem.Since - RecentLoss;

    private List<ServiceTask> ListTasks(ClusterProblem problem) => tasks.GetValueOrDefault(problem.Key)
        ?? (tasks[problem.Key] = [.. problem.Tasks.Select(state.Tasks.Find).OfType<ServiceTask>()]);

    /// <summary>A slot's newest task may have left the node already. The last kill comes first.</summary>
    private IEnumerable<NodeId> ListShortNodes(ClusterProblem problem) => ListTasks(problem)
        .SelectMany(newest => state.Tasks.InSlot(newest.ServiceId, SlotId.For(newest)).Reverse())
        .Where(RestartRule.LackedNodeMemory).Select(task => task.NodeId);

    /// <summary>The service is then what the nodes' shortages have in common.</summary>
    private bool IsKilledOnSeveralNodes(ServiceId service) => state.Tasks.OfService(service).Take(MaxRead)
        .Where(RestartRule.LackedNodeMemory).Select(task => task.NodeId).Distinct().Count(IsLowOnMemory) > 1;

    private bool IsLowOnMemory(NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status.Conditions.Any(condition => condition.Type == ConditionTypes.MemoryPressure) == true;

    /// <summary>The nodes that run the service's present spec, or have run it.</summary>
    private IEnumerable<NodeId> ListUsedNodes(Service service) => state.Tasks.OfService(service.Id).Take(MaxRead)
        .Where(task => task.RunningSince is not null && ReferenceEquals(task.Spec, service.Spec.TaskTemplate))
        .Select(task => task.NodeId).Distinct();
}
