using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>The tasks and nodes that one rebalancing may use.</summary>
internal sealed record RebalanceScope
{
    /// <summary>Empty: all services.</summary>
    internal IReadOnlyList<Service> Services { get; init; } = [];

    internal bool WithData { get; init; }

    /// <summary>If set, only these nodes get tasks, and only of services that have placed a task since the node shut down.</summary>
    internal IReadOnlyDictionary<NodeId, ShutdownPeriod>? Returned { get; init; }

    /// <summary>The nodes that get no task, because they have not been ready for long enough.</summary>
    internal IReadOnlyList<NodeId> Unsteady { get; init; } = [];

    /// <summary>The moves that are not tried again.</summary>
    internal IReadOnlyList<RebalanceFailure> Failures { get; init; } = [];
}

/// <summary>
/// Chooses the moves of a rebalancing. A task moves only to a node that the scheduler would strictly prefer for it: one in an emptier group
/// of its preferences, or with fewer tasks of its service or, if those are equal, with clearly fewer tasks at all.
/// </summary>
/// <remarks>
/// So rebalancing ends. Take, for each service, the sum of the squared task counts of its groups at each level, with the nodes as the last
/// level; and after all services the sum of the squared totals of the nodes. A move from a count of a to one of b changes such a sum by
/// 2(b - a + 1). Each move keeps the sums before one place of that list and lowers the sum at that place, so the list falls in
/// lexicographic order, which it cannot do for ever.
/// </remarks>
internal sealed class RebalancePlan
{
    /// <summary>The most moves of one run. They are one stored object, which each step of the run reads.</summary>
    internal const int MaxMoves = 1000;

    /// <summary>Totals that differ by no more than this part of the larger one are not worth a restart.</summary>
    private const int ToleranceDivisor = 10;

    private readonly ClusterState state;
    private readonly RebalanceScope scope;
    private readonly CandidateSet candidates;
    private readonly List<Candidate> targets;
    private readonly HashSet<RebalanceFailure> failures;
    private readonly OrderedDictionary<ServiceId, ServiceSpread> services = [];
    private readonly List<RebalanceMove> moves = [];

    private RebalancePlan(ClusterState state, RebalanceScope scope)
    {
        (this.state, this.scope) = (state, scope);
        candidates = CandidateSet.Build(state);
        failures = [.. scope.Failures];
        var unsteady = scope.Unsteady.ToHashSet();
        targets = [.. candidates.All.Where(node => node.IsAvailable && !node.IsImpaired && !unsteady.Contains(node.Node.Id))];
    }

    private bool IsFull => moves.Count >= MaxMoves;

    /// <summary>Reads every service of the scope, and the tasks of those that are uneven. It runs outside of the control loop.</summary>
    internal static RebalanceDryRun Plan(ClusterState state, RebalanceScope scope, DateTimeOffset now, IdSource ids)
    {
        var plan = new RebalancePlan(state, scope);
        var stays = plan.Admit(now, ids);
        for (var planned = -1; planned < plan.moves.Count && !plan.IsFull;)
        {
            planned = plan.moves.Count;
            foreach (var service in plan.services.Values.Where(service => service.MayBeUneven))
                plan.Spread(service);
            plan.LevelTotals();
        }

        var moved = plan.moves.Select(move => move.ServiceId).ToHashSet();
        if (!plan.IsFull)
            stays.AddRange(plan.services.Where(s => !moved.Contains(s.Key)).Select(s => plan.ExplainStay(s.Value)).OfType<RebalanceStay>());
        return new()
        {
            Digest = ModelJson.Digest(string.Join(' ', plan.moves.Select(move => $"{move.TaskId}>{move.To}"))),
            Moves = plan.moves,
            Stays = [.. stays.OrderBy(stay => stay.ServiceName, StringComparer.Ordinal)],
            Nodes = [.. plan.moves.SelectMany(move => (NodeId[])[move.From, move.To]).Distinct().Select(plan.Describe)
                .OrderBy(node => node.Name, StringComparer.Ordinal)],
            IsPartial = plan.IsFull,
        };
    }

    /// <summary>Fills <see cref="services"/>, and returns the others. Jobs and global services are listed only if named.</summary>
    private List<RebalanceStay> Admit(DateTimeOffset now, IdSource ids)
    {
        var (stays, groups) = (new List<RebalanceStay>(), new Dictionary<string, int[][]>(StringComparer.Ordinal));
        var named = scope.Services.Count > 0
            ? scope.Services.DistinctBy(service => service.Id)
            : state.ServiceIndex.ByName.Values.Where(service => service.Spec.Mode is { IsJob: false, IsGlobal: false });
        foreach (var service in named)
        {
            var context = new ServiceContext(state, service, now, ids);
            var sample = state.Tasks.OfService(service.Id).FirstOrDefault(task => task.IsServing);
            if ((MoveRules.Check(context) ?? (sample is null ? null : MoveRules.Check(context, sample, scope.WithData))) is { } blocker)
                stays.Add(new() { ServiceName = service.Spec.Name, Reason = blocker.Reason, IsTemporary = blocker.IsTemporary });
            else if (sample is not null)
                services[service.Id] = new(context, sample, candidates, groups);
        }

        return stays;
    }

    /// <summary>Moves tasks from the service's fullest nodes for as long as that spreads it better.</summary>
    private void Spread(ServiceSpread service)
    {
        for (var hasMoved = true; hasMoved && !IsFull;)
        {
            // Inside the narrowest group of the preferences, the best node is the same for every source.
            var best = targets.Where(node => MayTake(service, service.Sample, node)).GroupBy(service.NarrowestGroup)
                .Select(group => group.MinBy(node => (service.CountOn(node), node.Tasks))!).ToList();
            var sources = service.Context.Index.LiveByNode.Keys.Select(candidates.Find).OfType<Candidate>().Where(node => node.IsAvailable);
            hasMoved = sources.OrderByDescending(node => node, Order(service, null)).Any(source =>
                best.Min(Order(service, source)) is { } target && service.Compare(source, target, source) > 0
                && TryMove(service, source, target));
        }
    }

    private static ComparisonBy<Candidate> Order(ServiceSpread service, Candidate? source) =>
        new((a, b) => service.Compare(a, b, source) is var order and not 0 ? order : a.Tasks.CompareTo(b.Tasks));

    /// <summary>Moves tasks from the fullest nodes to the emptiest, if their services stay as well spread.</summary>
    private void LevelTotals()
    {
        var sources = candidates.All.Where(node => node.IsAvailable).ToList();
        var stuck = new HashSet<(ServiceId, Candidate)>();
        while (!IsFull && services.Count > 0 && sources.MaxBy(node => node.Tasks) is { } source)
        {
            var emptier = targets.Where(node => source.Tasks - node.Tasks > Math.Max(1, source.Tasks / ToleranceDivisor))
                .OrderBy(node => node.Tasks).ToList();
            if (emptier.Count == 0)
                return;
            if (!MoveOne(source, emptier, stuck))
                sources.Remove(source);
        }
    }

    /// <param name="stuck">The services that have found no emptier node for their tasks on a node.</param>
    private bool MoveOne(Candidate source, List<Candidate> emptier, HashSet<(ServiceId, Candidate)> stuck)
    {
        foreach (var task in state.Tasks.OnNode(source.Node.Id))
        {
            if (!task.IsServing || !services.TryGetValue(task.ServiceId, out var service) || stuck.Contains((task.ServiceId, source)))
                continue;
            if (emptier.Exists(target => service.Compare(source, target, source) >= 0 && MayTake(service, task, target)
                && TryMove(service, source, target)))
                return true;
            stuck.Add((task.ServiceId, source));
        }

        return false;
    }

    /// <summary>The new task needs its resources beside the old one's, which <see cref="Candidate.Passes"/> counts.</summary>
    private bool MayTake(ServiceSpread service, ServiceTask task, Candidate node) => node.Passes(task) && !HasFailedOn(service, node)
        && node.MemoryShortage(task) == 0 && !AffinityRules.ListStandbysToAvoid(state, task.ServiceId).Contains(node.Node.Id)
        && (scope.Returned is null || service.NewestTaskAt >= scope.Returned.GetValueOrDefault(node.Node.Id)?.From)
        && (TaskVolumes.Used(state, task).FirstOrDefault() is not { } volume
            || (NodeFit.TakesVolumes(node.Node) && new VolumeGroup(state, volume).FindOtherWriter(node.Node.Id) is null));

    private bool HasFailedOn(ServiceSpread service, Candidate node) => failures.Count > 0 && failures.Contains(new()
    {
        ServiceId = service.Context.Service.Id, SpecVersion = service.Context.Service.SpecVersion.Index, NodeId = node.Node.Id,
    });

    private bool TryMove(ServiceSpread service, Candidate from, Candidate to)
    {
        var (context, unmoved) = (service.Context, service.Unmoved.GetValueOrDefault(from.Node.Id) ?? []);
        var position = unmoved.FindIndex(t => MayTake(service, t, to) && MoveRules.Check(context, t, scope.WithData) is null);
        if (position < 0)
            return false;
        var task = unmoved[position];
        var (fromName, toName) = (VolumeReasons.Hostname(state, from.Node.Id), VolumeReasons.Hostname(state, to.Node.Id));
        moves.Add(new()
        {
            TaskId = task.Id, ServiceId = task.ServiceId, ServiceName = context.Service.Spec.Name, Slot = task.Slot,
            SpecVersion = context.Service.SpecVersion.Index, From = from.Node.Id, FromName = fromName, To = to.Node.Id, ToName = toName,
            Reason = service.Explain(from, to) ?? $"{fromName} had {from.Tasks} tasks, {toName} had {to.Tasks}",
            Volumes = [.. TaskVolumes.Used(state, task).Select(volume => volume.Name).Distinct(StringComparer.Ordinal)],
            StopsFirst = TaskVolumes.Used(state, task).Any() || new Slot(context, new(task.Slot)).IsExclusive(task),
        });
        unmoved.RemoveAt(position);
        from.Remove(task);
        to.Add(task);
        service.Add(from, -1);
        service.Add(to, 1);
        return true;
    }

    /// <summary>For a service that may move and does not. Null if it is evenly spread, and was not named.</summary>
    private RebalanceStay? ExplainStay(ServiceSpread service)
    {
        var fullest = !service.MayBeUneven ? null
            : service.Context.Index.LiveByNode.Keys.Select(candidates.Find).OfType<Candidate>().Max(Order(service, null));
        var refusal = fullest is null ? null : targets.Where(node => service.Compare(fullest, node, fullest) > 0)
            .Select(node => MoveRules.ExplainRefusal(node, service.Sample)).FirstOrDefault(text => text is not null);
        var reason = refusal is not null ? $"an emptier node cannot take its tasks: {refusal}"
            : scope.Services.Count > 0 ? "no move would spread it better"
            : null;
        return reason is null ? null : new() { ServiceName = service.Context.Service.Spec.Name, Reason = reason };
    }

    private RebalanceNode Describe(NodeId node) =>
        new(VolumeReasons.Hostname(state, node), state.Tasks.IndexFor(node).Usage.LiveTasks, candidates.Find(node)!.Tasks);
}
