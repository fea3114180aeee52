using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.State;

/// <summary>The order in which tasks are preempted. A spare replica has no data, and its service keeps another one.</summary>
internal enum VictimRank
{
    /// <summary>It is stopping, or is a victim already.</summary>
    Leaving,
    Preview,
    LowSpare,
    Low,
    NormalSpare,
    Normal,
    HighSpare,
}

/// <summary>
/// Decides which tasks a claim may preempt. Used for one plan. No two services preempt each other in turn: a victim either has a lower
/// priority, or is a preview's, or is a spare replica, whose replacement is therefore not a last replica.
/// </summary>
/// <param name="lost">Nodes whose tasks do not count as replicas, because the question is what happens after their loss.</param>
internal sealed class VictimRanks(ClusterState state, IReadOnlyCollection<NodeId> lost)
{
    private readonly Dictionary<ServiceId, List<ServiceTask>> kept = [];
    private readonly Dictionary<NodeId, HashSet<TaskId>> victims = [];

    /// <summary>The lowest priority of any service. It passes over the services, once in a plan in which a task has no room.</summary>
    private ServicePriority? lowest;

    /// <summary>False if no task anywhere can be the claim's victim, which spares the search.</summary>
    internal bool MayHaveVictims(Claim claim) => claim.IsLastReplica
        || claim.Priority > (lowest ??= state.Services.Values.Min(service => PreemptionRules.PriorityOf(state, service)));

    /// <summary>Null if the claim may not preempt the task.</summary>
    internal VictimRank? Find(Claim claim, ServiceTask task)
    {
        if (!task.OccupiesNode || !PreemptionRules.Reserves(task.Spec))
            return null;
        if (!task.IsLive)
            return VictimRank.Leaving;
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || !MayBeStopped(claim, service, task))
            return null;
        var rank = Rank(claim, service, task);
        return rank is not null && IsVictim(task) ? VictimRank.Leaving : rank;
    }

    internal void AddVictim(ServiceTask task)
    {
        VictimsOn(task.NodeId).Add(task.Id);
        if (kept.TryGetValue(task.ServiceId, out var replicas) && replicas.Contains(task))
            kept.Remove(task.ServiceId);
    }

    private bool MayBeStopped(Claim claim, Service service, ServiceTask task) =>
        service.Id != claim.Service.Id && !claim.Companions.Contains(service.Id) && PreemptionRules.MayBeRepeated(state, service, task);

    private VictimRank? Rank(Claim claim, Service service, ServiceTask task)
    {
        var priority = PreemptionRules.PriorityOf(state, service);
        var isOutranked = priority < claim.Priority;
        if (PreemptionRules.IsPreview(state, service))
            return isOutranked || claim.IsLastReplica ? VictimRank.Preview : null;
        var yieldsSpares = isOutranked || (claim.IsLastReplica && priority == claim.Priority);
        if (yieldsSpares && IsSpare(task))
        {
            return priority switch
            {
                ServicePriority.Low => VictimRank.LowSpare,
                ServicePriority.Normal => VictimRank.NormalSpare,
                _ => VictimRank.HighSpare,
            };
        }

        if (!isOutranked || claim.Dependencies.Contains(service.Id))
            return null;
        return priority == ServicePriority.Low ? VictimRank.Low : VictimRank.Normal;
    }

    /// <summary>The service keeps a replica on another node, or else one on this node.</summary>
    private bool IsSpare(ServiceTask task)
    {
        if (task is not { Slot: > 0, JobIteration: null } || TaskVolumes.WritesStorage(task.Spec))
            return false;
        if (!kept.TryGetValue(task.ServiceId, out var replicas))
            kept[task.ServiceId] = replicas = FindKept(task.ServiceId);
        return replicas.Exists(replica => replica.Id != task.Id);
    }

    /// <summary>One replica on each of two nodes, if there are two. While some replicas serve, only those count.</summary>
    private List<ServiceTask> FindKept(ServiceId service)
    {
        var nodes = state.Tasks.IndexFor(service).LiveByNode.Keys
            .Where(node => PreemptionRules.KeepsTasks(state, node) && !lost.Contains(node));
        var byNode = nodes.Select(node => state.Tasks.OnNode(node)
            .Where(task => task.ServiceId == service && task is { IsLive: true, OccupiesNode: true } && !IsVictim(task)));
        var serving = state.Tasks.IndexFor(service).Counts.Serving == 0 ? [] : First(task => task.IsServing);
        return serving.Count > 0 ? serving : First(_ => true);

        List<ServiceTask> First(Func<ServiceTask, bool> counts) =>
            [.. byNode.Select(tasks => tasks.Where(counts).MinBy(task => task.Slot)).OfType<ServiceTask>().Take(2)];
    }

    private bool IsVictim(ServiceTask task) => VictimsOn(task.NodeId).Contains(task.Id);

    private HashSet<TaskId> VictimsOn(NodeId node) => victims.TryGetValue(node, out var known)
        ? known
        : victims[node] = [.. state.Tasks.IndexFor(node).Preemptors.Values.SelectMany(task => task.Preempts!)];
}
