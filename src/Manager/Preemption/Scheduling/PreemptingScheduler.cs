using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Scheduling;

/// <summary>
/// Places the tasks for which no node has room, each on the node where its victims cost least. A task that only waits for stopping tasks
/// preempts nothing. Used for one plan.
/// </summary>
internal sealed class PreemptingScheduler(CandidateSet candidates, DateTimeOffset now)
{
    private readonly VictimRanks ranks = new(candidates.State, lost: []);

    /// <param name="left">Tasks of the group that fit on no node. Those that get a node are removed.</param>
    internal void Place(SchedulingGroup group, List<ServiceTask> left, List<TaskPlacement> placed)
    {
        var waiting = new List<(ServiceTask Task, Candidate Node)>();
        var options = new Dictionary<bool, List<Option>>();
        foreach (var task in left.ToList())
        {
            var option = FindClaim(task) is { } claim ? FindBest(group, task, claim, options) : null;
            if (option is null && group.Pin is null && !task.AwaitsHandover)
                break; // the others get the same verdict
            if (option is null)
                continue;
            if (option.Victims.Count > 0 && option.Victims.TrueForAll(victim => !victim.Task.IsLive))
            {
                option.Node.Add(task);
                waiting.Add((task, option.Node));
                continue;
            }

            placed.Add(Assign(task, option));
            left.Remove(task);
        }

        waiting.ForEach(one => one.Node.Remove(one.Task));
    }

    private Claim? FindClaim(ServiceTask task)
    {
        if (Claim.For(candidates.State, task) is not { } claim)
            return null;
        if (candidates.CountsOf(task.ServiceId).HasGrown && !PreemptionRules.HasRunWithData(candidates.State, task))
            claim = claim with { IsLastReplica = false };
        return ranks.MayHaveVictims(claim) || StandbyRoom.IsExempt(task, candidates) ? claim : null;
    }

    /// <summary>
    /// The nodes are searched once for the group. A placement makes no other node cheaper, so the best known option is computed again, and
    /// taken if it is still the best.
    /// </summary>
    /// <param name="known">By <see cref="Claim.IsLastReplica"/>.</param>
    private Option? FindBest(SchedulingGroup group, ServiceTask task, Claim claim, Dictionary<bool, List<Option>> known)
    {
        var choice = new VictimChoice(candidates, ranks, task, claim);
        if (!known.TryGetValue(claim.IsLastReplica, out var options))
        {
            known[claim.IsLastReplica] = options =
                [.. candidates.Allowed(task, group.Pin).Select(node => Evaluate(choice, task, node, [])).OfType<Option>()];
        }

        var insteadOfOld = candidates.Predecessors(task, group.Pin).Select(one => Evaluate(choice, task, one.Node, one.Old));
        return insteadOfOld.Append(Refresh()).OfType<Option>().MinBy(option => option.Cost);

        Option? Refresh()
        {
            while (options.MinBy(option => option.Cost) is { } best)
            {
                options.Remove(best);
                if (Evaluate(choice, task, best.Node, []) is not { } present)
                    continue;
                options.Add(present);
                if (present.Cost.CompareTo(best.Cost) <= 0)
                    return present;
            }

            return null;
        }
    }

    private Option? Evaluate(VictimChoice choice, ServiceTask task, Candidate node, IReadOnlyList<ServiceTask> old)
    {
        foreach (var predecessor in old)
            node.Remove(predecessor);
        var victims = choice.Find(node, old);
        foreach (var predecessor in old)
            node.Add(predecessor);
        if (victims is null)
            return null;
        var isUnsound = node.IsImpaired || (task.Penalties ?? []).Any(penalty => penalty.NodeId == node.Node.Id && penalty.Until > now);
        var harmed = victims.FindAll(victim => victim.Rank != VictimRank.Leaving);
        var worst = harmed.Count == 0 ? VictimRank.Leaving : harmed.Max(victim => victim.Rank);
        var ofWorst = harmed.Count(victim => victim.Rank == worst);
        var ofService = candidates.CountsOf(task.ServiceId).On(node);
        return new(node, victims, old, (isUnsound, worst, ofWorst, harmed.Count, ofService, node.Node.Id));
    }

    private TaskPlacement Assign(ServiceTask task, Option option)
    {
        var victims = option.Victims.ConvertAll(victim => victim.Task);
        victims.ForEach(ranks.AddVictim);
        return candidates.Assign(task, option.Node, [.. option.Old, .. victims])
            with { Preempts = victims.Count > 0 ? victims.ConvertAll(victim => victim.Id) : null };
    }

    /// <param name="Old">The task's predecessors on the node.</param>
    private sealed record Option(
        Candidate Node, List<Victim> Victims, IReadOnlyList<ServiceTask> Old,
        (bool IsUnsound, VictimRank Worst, int OfWorst, int Harmed, int TasksOfService, NodeId Id) Cost);
}
