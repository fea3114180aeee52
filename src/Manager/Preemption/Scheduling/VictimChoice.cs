using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Scheduling;

/// <summary>A task that has to end, so that another one gets its room.</summary>
internal readonly record struct Victim(ServiceTask Task, VictimRank Rank);

/// <summary>Chooses the victims of one task on a node: of the lowest ranks that suffice, as few and as small as possible.</summary>
internal sealed class VictimChoice
{
    private readonly CandidateSet candidates;
    private readonly VictimRanks ranks;
    private readonly ServiceTask task;
    private readonly Claim claim;
    private readonly NodeFilter room;
    private readonly NodeFilter others;

    internal VictimChoice(CandidateSet candidates, VictimRanks ranks, ServiceTask task, Claim claim)
    {
        (this.candidates, this.ranks, this.task, this.claim) = (candidates, ranks, task, claim);
        var isExempt = StandbyRoom.IsExempt(task, candidates);
        room = new(task, candidates, filter => filter.IsRoom && !(isExempt && filter.KeepsStandbyRoom));
        others = new(task, candidates, filter => !filter.IsRoom);
    }

    /// <summary>Null if the node refuses the task for another reason than room, or has too few possible victims.</summary>
    /// <param name="absent">Tasks of the state that the caller has removed from the node.</param>
    internal List<Victim>? Find(Candidate node, IReadOnlyList<ServiceTask> absent)
    {
        if (!IsLargeEnough(node) || !Passes(others, node))
            return null;
        var possible = ListPossible(node, absent);
        possible.ForEach(victim => node.Remove(victim.Task));
        var victims = Passes(room, node) ? Reprieve(node, possible) : null;
        (victims ?? possible).ForEach(victim => node.Add(victim.Task));
        return victims;
    }

    /// <summary>
    /// The order in which tasks are reprieved: the highest ranks first, and in a rank the smallest, which leaves the fewest victims. Of
    /// equal tasks, those that do not serve and those of the largest services stay victims.
    /// </summary>
    private List<Victim> ListPossible(Candidate node, IReadOnlyList<ServiceTask> absent) =>
    [
        .. from other in candidates.State.Tasks.OnNode(node.Node.Id)
           where candidates.IsCounted(other) && !absent.Contains(other)
           let rank = ranks.Find(claim, other)
           where rank is not null
           let replicas = candidates.State.Tasks.IndexFor(other.ServiceId).Counts.Live
           orderby rank descending, Share(other, node), other.Status.State descending, replicas, other.Slot, other.Id
           select new Victim(other, rank.Value),
    ];

    /// <summary>Gives the node back each task that leaves enough room, as Kubernetes does. Returns the rest, which stay removed.</summary>
    private List<Victim> Reprieve(Candidate node, List<Victim> possible)
    {
        var (victims, reprieved) = (new List<Victim>(), new List<Victim>());
        foreach (var victim in possible)
            (TryAdd(node, victim) ? reprieved : victims).Add(victim);
        return victims.ConvertAll(victim => Shrink(node, victim, reprieved));
    }

    /// <summary>The smallest task of the victim's rank that frees enough in its place.</summary>
    private Victim Shrink(Candidate node, Victim victim, List<Victim> reprieved)
    {
        var share = Share(victim.Task, node);
        var smaller = reprieved.FindAll(other => other.Rank == victim.Rank && Share(other.Task, node) < share);
        foreach (var other in smaller.AsEnumerable().Reverse().OrderBy(one => Share(one.Task, node)))
        {
            node.Remove(other.Task);
            if (TryAdd(node, victim))
            {
                reprieved.Remove(other);
                return other;
            }

            node.Add(other.Task);
        }

        return victim;
    }

    private bool TryAdd(Candidate node, Victim victim)
    {
        node.Add(victim.Task);
        if (Passes(room, node))
            return true;
        node.Remove(victim.Task);
        return false;
    }

    /// <summary>The other task's share of the node, in the resources that this task reserves.</summary>
    private double Share(ServiceTask other, Candidate node)
    {
        var (wanted, held, size) = (Reservations(task), Reservations(other), node.Node.Description?.Resources ?? new());
        return (wanted.NanoCpus > 0 ? (double)held.NanoCpus / size.NanoCpus : 0)
            + (wanted.MemoryBytes > 0 ? (double)held.MemoryBytes / size.MemoryBytes : 0);
    }

    private bool IsLargeEnough(Candidate node)
    {
        var (wanted, size) = (Reservations(task), node.Node.Description?.Resources ?? new());
        return wanted.NanoCpus <= size.NanoCpus && wanted.MemoryBytes <= size.MemoryBytes;
    }

    private bool Passes(NodeFilter filter, Candidate node) =>
        filter.FindRefusal(node, candidates.CountsOf(task.ServiceId).On(node)) is null;

    private static (long NanoCpus, long MemoryBytes) Reservations(ServiceTask of) =>
        of.Spec.Resources?.Reservations is { } amounts ? (amounts.NanoCpus, amounts.MemoryBytes) : default;
}
