using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>The candidates of one state, each made when it is first asked for. Used for one plan.</summary>
internal sealed class CandidateSet
{
    private readonly ClusterState state;
    private readonly Func<ServiceTask, bool> counts;
    private readonly NetworkFit networks;
    private readonly Dictionary<NodeId, Candidate> made = [];

    private CandidateSet(ClusterState state, Func<ServiceTask, bool> counts) =>
        (this.state, this.counts, networks) = (state, counts, new(state, counts));

    /// <summary>In the order of the ids.</summary>
    internal IReadOnlyList<Candidate> All => field ??= [.. state.Nodes.Keys.Select(id => Find(id)!)];

    internal static CandidateSet Build(ClusterState state) => new(state, _ => true);

    /// <summary>The candidates as they will be when the tasks that have to stop have ended.</summary>
    internal static CandidateSet WithoutStopping(ClusterState state) => new(state, task => task.IsLive);

    /// <summary>Null if the cluster has no such node.</summary>
    internal Candidate? Find(NodeId id)
    {
        if (made.TryGetValue(id, out var candidate) || !state.Nodes.TryGetValue(id, out var node))
            return candidate;
        made[id] = candidate = new(node, networks);
        foreach (var task in state.Tasks.OnNode(id).Where(t => t.OccupiesNode && counts(t)))
            candidate.Add(task);
        return candidate;
    }

    /// <summary>The nodes to which the filters are applied.</summary>
    internal IReadOnlyList<Candidate> Allowed(ServiceTask task, VolumePin? pin) =>
        (pin?.Node.Id ?? task.NodeId) is not { Value.Length: > 0 } only ? All : Find(only) is { } candidate ? [candidate] : [];
}
