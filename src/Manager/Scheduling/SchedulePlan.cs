using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// The scheduler: assigns pending tasks to nodes. Of the nodes that pass every filter, it takes those in the emptiest groups of the
/// service's placement preferences, of these the one with the fewest tasks of the service, then the one with the fewest tasks at all, then
/// the first by id. A task whose slot has local volumes gets only their node (<see cref="VolumeAffinity"/>).
/// </summary>
internal static class SchedulePlan
{
    /// <param name="waiting">Live pending tasks, in any order.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<ServiceTask> waiting, DateTimeOffset now)
    {
        var ordered = waiting.OrderBy(t => t.CreatedAt).ThenBy(t => t.ServiceId).ThenBy(t => t.Slot).ThenBy(t => t.Id);
        var candidates = CandidateSet.Build(state);
        var placed = new List<TaskPlacement>();
        var explained = new List<TaskExplanation>();
        DateTimeOffset? wake = null;

        // Pinned tasks come first, so that no other task takes the resources that their predecessors have freed.
        foreach (var (task, pin) in ordered.Select(t => (Task: t, Pin: VolumeAffinity.Find(state, t, now))).OrderBy(t => t.Pin is null))
        {
            wake = Decision.Earlier(wake, pin?.Until);
            var refusals = new int[Filter.All.Length];
            var passing = candidates.Allowed(task, pin).Where(c => Passes(task, c, refusals)).ToList();
            var best = Spread.Emptiest(task, passing)
                .OrderBy(c => c.TasksOf(task.ServiceId)).ThenBy(c => c.Tasks).ThenBy(c => c.Node.Id).FirstOrDefault();
            if (best is not null)
            {
                best.Add(task);
                placed.Add(new(task.Id, best.Node.Id));
            }
            else if (Explain(task, refusals, pin) is var reason && task.Status.Err != reason)
            {
                explained.Add(new(task.Id, reason));
            }
        }

        var commands = new List<Command>();
        if (placed.Count > 0)
            commands.Add(new PlaceTasks(placed) { At = now });
        if (explained.Count > 0)
            commands.Add(new ExplainTasks(explained) { At = now });
        return new(commands, wake);
    }

    private static bool Passes(ServiceTask task, Candidate node, int[] refusals)
    {
        for (var i = 0; i < refusals.Length; i++)
        {
            if (Filter.All[i].Passes(task, node))
                continue;
            refusals[i]++;
            return false;
        }

        return true;
    }

    private static string Explain(ServiceTask task, int[] refusals, VolumePin? pin)
    {
        var reasons = refusals.Select((count, i) => (count, i)).Where(r => r.count > 0)
            .OrderByDescending(r => r.count).ThenBy(r => r.i).Select(r => Filter.All[r.i].Explain(task, r.count)).ToList();
        if (pin is not null)
            reasons.Add($"the task stays with its volume {pin.Volume} on node {pin.Node.Description?.Hostname}, unless that is drained");
        return reasons.Count == 0 ? "no suitable node" : $"no suitable node ({string.Join("; ", reasons)})";
    }
}
