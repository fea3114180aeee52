using Orchestrator.Manager.Preemption.Scheduling;
using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.Standbys;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>Chooses nodes for a group of volumes, by the scheduler's filters for all of its tasks at once. Used for one plan.</summary>
internal sealed class NodeChoice(VolumeGroup group)
{
    /// <summary>Worse than all other ranks of a standby.</summary>
    private const int SmallDiskRank = 8;

    /// <summary>Worse than a node that cannot run the tasks at present: the operator has asked for the zones.</summary>
    private const int SameZoneRank = 4;

    internal StandbyDisks Disks => field ??= new(group);

    private ClusterState State => group.State;

    /// <summary>The resources of tasks that are stopping are free by the time the data has arrived.</summary>
    private CandidateSet Candidates => field ??= CandidateSet.WithoutStopping(State);

    private CandidateSet StandbyCandidates => field ??= AffinityRules.AreUsed(State) ? CandidateSet.ForStandby(State) : Candidates;

    private VictimRanks Victims => field ??= new(State, lost: []);

    private VictimRanks FailoverVictims => field ??= new(State, [.. group.Volumes.Select(volume => volume.Primary)]);

    /// <summary>In the order in which the scheduler would place them.</summary>
    private IReadOnlyList<ServiceTask> Wanted =>
        field ??= AffinityRules.AreUsed(State) ? [.. group.Wanted.OrderBy(task => AffinityRules.Rank(State, task))] : group.Wanted;

    private List<string> ZoneAttributes =>
        field ??= [.. group.Volumes.Select(CopySpread.FindAttribute).OfType<string>().Distinct(StringComparer.Ordinal)];

    private List<ServiceId> Services => field ??= [.. group.Users.Select(user => user.ServiceId).Distinct()];

    private List<string> SpreadAttributes => field ??=
    [
        .. group.Templates.SelectMany(template => template.Placement?.Preferences ?? [])
            .Select(p => NodeAttributes.Find(p.Spread?.SpreadDescriptor ?? "")).OfType<string>().Distinct(StringComparer.Ordinal),
    ];

    /// <summary>The scheduler has found no node for one of the tasks.</summary>
    internal bool HasUnplaced => group.Wanted.Any(task => task.Status is { State: TaskState.Pending, Err: not null });

    /// <summary>Whether the node can receive the volumes and run all their tasks.</summary>
    internal bool CanTake(NodeId id) => State.Nodes.TryGetValue(id, out var node) && MayReceive(node) && HasRoom(id, Victims);

    /// <summary>As <see cref="CanKeep"/>, but tasks that have their node need no capacity.</summary>
    internal bool NeedsNoMove(NodeId id) => HasUnplaced ? CanKeep(id) : AllowsStay(id);

    /// <summary>Whether the tasks can stay on a node that has their data. They wait for one that is paused, or cannot send it.</summary>
    internal bool CanKeep(NodeId id) => AllowsStay(id)
        && (State.Nodes[id] is { Spec.Availability: NodeAvailability.Pause } or { DiskFailedAt: not null } || HasRoom(id, Victims));

    /// <summary>Whether a task may restart on the node of its data while that is copied away. A drain allows it.</summary>
    internal bool CanRestartOn(NodeId id) => State.Nodes.GetValueOrDefault(id) is
        { Status: { State: NodeState.Ready, ShutdownAt: null }, Spec.Availability: not NodeAvailability.Pause } node
        && group.IsAllowedOn(node);

    /// <summary>
    /// The best node that can take the group. Of those with the memory, a standby comes first, because it has most of the data. The rest is
    /// the scheduler's order, with the volumes that are on their way to a node counted as tasks. It passes over all nodes, once for each
    /// move. A node on which the tasks would have to preempt others comes last.
    /// </summary>
    internal NodeId? FindTarget(IReadOnlyCollection<NodeId> excluded)
    {
        var nodes = State.Nodes.Values.Where(node => !excluded.Contains(node.Id) && MayReceive(node) && SuitsShutdown(node.Id));
        var byZone = Services.SelectMany(service => State.Tasks.IndexFor(service).LiveByNode)
            .ToLookup(count => Zone(State.Nodes.GetValueOrDefault(count.Key)), count => count.Value, StringComparer.Ordinal);
        var avoided = Services.SelectMany(service => AffinityRules.ListStandbysToAvoid(State, service)).ToHashSet();
        var ordered = nodes.OrderBy(Tier)
            .ThenByDescending(node => group.Volumes.Count(volume => volume.CopyOn(node.Id) is not null))
            .ThenBy(node => byZone[Zone(node)].Sum())
            .ThenBy(node => TasksOfServices(node.Id) + Arriving(node.Id).Count(IsOfServices))
            .ThenBy(node => Candidates.Find(node.Id)!.Tasks + Arriving(node.Id).Count());
        return Best(ranks: null) ?? Best(Victims);

        NodeId? Best(VictimRanks? ranks) => PreferMemory(ordered.Where(node => HasRoom(node.Id, ranks)), (a, b) => Tier(a) == Tier(b));

        (bool, bool) Tier(Node node) => (IsImpaired(node), avoided.Contains(node.Id));
    }

    /// <summary>
    /// The best node for another standby copy: by <see cref="StandbyRank"/>, then one with the memory for the tasks, in a zone without a
    /// copy, without other members of the service, and with the fewest volumes. It passes over all nodes.
    /// </summary>
    /// <param name="kept">See <see cref="StandbyRank"/>.</param>
    internal NodeId? FindStandby(OwnedVolume volume, IReadOnlyList<NodeId> kept)
    {
        var zones = volume.Standbys.Append(volume.Primary).Select(id => Zone(State.Nodes.GetValueOrDefault(id))).ToList();

        // A node that has yet to retire a received copy could delete the new one, and one with the volume left in place may use it.
        var ordered = State.Nodes.Values
            .Where(node => node.Id != volume.Primary && !volume.Standbys.Contains(node.Id) && MayKeepCopies(node)
                && !volume.FormerCopies.Any(copy => copy.Node == node.Id && copy.KeptAs is null))
            .OrderBy(node => StandbyRank(node, kept))
            .ThenBy(IsImpaired)
            .ThenBy(node => !HasRoom(node.Id, ranks: null, StandbyCandidates))
            .ThenBy(node => zones.Count(zone => zone == Zone(node)))
            .ThenBy(node => TasksOfServices(node.Id))
            .ThenBy(node => State.VolumeIndex.OnNode(node.Id).Count());
        return PreferMemory(ordered, (a, b) => StandbyRank(a, kept) == StandbyRank(b, kept) && IsImpaired(a) == IsImpaired(b));
    }

    /// <summary>
    /// Lower is better. A standby needs the disk space, and should be able to run the tasks. It should not be a manager that the quorum
    /// needs: its loss would end both sources of the primary's lease.
    /// </summary>
    /// <param name="kept">The nodes of the primary and of the better standbys, whose zones are taken.</param>
    internal int StandbyRank(Node node, IReadOnlyList<NodeId> kept)
    {
        if (Disks.IsTooSmall(node.Id))
            return SmallDiskRank;
        return (ZoneAttributes.TrueForAll(attribute => CopySpread.AddsZone(State, attribute, node.Id, kept)) ? 0 : SameZoneRank)
            + (NodeFit.TakesVolumes(node) && !CanRun(node) ? 2 : 0)
            + (State.NodeIndex.Managers.Count < 3 && State.NodeIndex.Managers.ContainsKey(node.Id) ? 1 : 0);
    }

    /// <summary>Whether the scheduler could place all tasks of the group on the node after a failover.</summary>
    internal bool CanRun(Node node) => group.IsAllowedOn(node) && HasRoom(node.Id, FailoverVictims, StandbyCandidates);

    private bool IsImpaired(Node node) => Candidates.Find(node.Id)!.IsImpaired;

    /// <summary>Of the first node's tier: the first node that has the measured memory, or else the one that lacks the least.</summary>
    private NodeId? PreferMemory(IEnumerable<Node> ordered, Func<Node, Node, bool> areInOneTier)
    {
        var (best, minShortage) = (default(Node), long.MaxValue);
        foreach (var node in ordered.TakeWhile(node => best is null || areInOneTier(best, node)))
        {
            if (MemoryShortage(node.Id) is var shortage && shortage < minShortage)
                (best, minShortage) = (node, shortage);
            if (minShortage == 0)
                break;
        }

        return best?.Id;
    }

    /// <summary>The tasks of other volumes that are on their way to the node count before they are placed there.</summary>
    private long MemoryShortage(NodeId node)
    {
        var own = EstimateAbsent(group.Users, node);
        if (own < TaskMemory.MinBytes)
            return 0;
        var others = Arriving(node).SelectMany(volume => volume.Users).Except(group.Users);
        return Candidates.Find(node)!.MemoryShortage(own + EstimateAbsent(others, node));
    }

    /// <summary>The memory of the slots that have no task on the node yet.</summary>
    private long EstimateAbsent(IEnumerable<VolumeUser> users, NodeId node) => users.Sum(user =>
    {
        var live = State.Tasks.InSlot(user.ServiceId, new(user.Slot)).Where(task => task.IsLive).ToList();
        return live.Count == 0 || live.Exists(task => task.NodeId == node) ? 0 : TaskMemory.Estimate(State, live[^1]);
    });

    private bool AllowsStay(NodeId id) => State.Nodes.GetValueOrDefault(id) is
        { Status: { State: not NodeState.Down, ShutdownAt: null }, Spec.Availability: not NodeAvailability.Drain } node
        && group.IsAllowedOn(node);

    /// <summary>A shutdown has no time for a full copy, and must not part a task from a volume that stays.</summary>
    private bool SuitsShutdown(NodeId target) =>
        !group.Volumes.Any(volume => volume.PrimaryIfUp(State) is { Status.ShutdownAt: not null })
        || (group.Volumes.All(volume => volume.Primary == target || volume.IsReplaceable || volume.CopyOn(target) is not null)
            && group.HasAllLocalVolumes);

    private bool MayReceive(Node node) => MayKeepCopies(node) && group.FindPathElsewhere(node) is null;

    private bool MayKeepCopies(Node node) =>
        NodeFit.TakesVolumes(node) && group.MayKeepCopies(node) && group.FindOtherWriter(node.Id) is null;

    private string Zone(Node? node) =>
        string.Join('\0', SpreadAttributes.Select(key => node is null ? null : NodeAttributes.GetValue(node, key)));

    private int TasksOfServices(NodeId node) => Services.Sum(service => State.Tasks.IndexFor(service).LiveByNode.GetValueOrDefault(node));

    private IEnumerable<OwnedVolume> Arriving(NodeId node) =>
        State.VolumeIndex.OnNode(node).Select(name => State.Volumes[name]).Where(volume => volume.Move?.Target == node);

    private bool IsOfServices(OwnedVolume volume) => volume.Users.Any(user => Services.Contains(user.ServiceId));

    /// <summary>
    /// Whether the wanted tasks pass the scheduler's filters in place of the live tasks that their slots have on the node.
    /// </summary>
    /// <param name="ranks">Null: without a preemption.</param>
    private bool HasRoom(NodeId id, VictimRanks? ranks, CandidateSet? candidates = null)
    {
        candidates ??= Candidates;
        var node = candidates.Find(id)!;
        var absent = group.Wanted.SelectMany(task => State.Tasks.InSlot(task.ServiceId, new(task.Slot)))
            .Where(task => task.IsLive && task.OccupiesNode && task.NodeId == id).ToList();
        absent.ForEach(node.Remove);
        var added = 0;
        for (; added < Wanted.Count && (node.Passes(Wanted[added]) || Preempt(Wanted[added])); added++)
            node.Add(Wanted[added]);
        foreach (var task in Wanted.Take(added))
            node.Remove(task);
        absent.ForEach(node.Add);
        return added == group.Wanted.Count;

        bool Preempt(ServiceTask task)
        {
            if (ranks is null || Claim.For(State, task) is not { } claim)
                return false;
            var victims = new VictimChoice(candidates, ranks, task, claim).Find(node, absent)?.ConvertAll(victim => victim.Task);
            victims?.ForEach(node.Remove);
            absent.AddRange(victims ?? []);
            return victims is not null;
        }
    }
}
