using Orchestrator.Manager.Orchestration.Dependencies;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration.Updates;

/// <summary>
/// Replaces the tasks of a changed service, some slots at a time. Everything that it needs to know is in the state, so a new leader can go
/// on with it. A job is not updated but run again (<see cref="Jobs.JobPlan"/>). An update does not wait for lost nodes: the tasks of global
/// services there are updated when they are back.
/// </summary>
internal static class UpdatePlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var commands = new List<Command>();
        var gates = new Gates(state);
        var down = state.Nodes.Values.Where(n => n.Status.State == NodeState.Down).ToLookup(n => !(NodeLoss.ReplacedAt(state, n) > now));
        var lost = down[true].Select(n => n.Id).ToHashSet();
        var next = down[false].Min(n => NodeLoss.ReplacedAt(state, n));
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state).Where(s => !s.Service.Spec.Mode.IsJob))
        {
            var decision = new ServiceUpdate(service, [.. slots.Where(s => s.IsFilled && !IsAway(state, service, s))], gates, lost, now)
                .Plan(ids);
            commands.AddRange(decision.Commands);
            wake = Decision.Earlier(wake, decision.WakeAt);
            if (service.UpdateStatus?.State is "updating" or "rollback_started")
                wake = Decision.Earlier(wake, next);
        }

        return new(commands, wake);
    }

    private static bool IsAway(ClusterState state, Service service, Slot slot) =>
        service.Spec.Mode.Global is not null && !(state.Nodes.TryGetValue(slot.Node, out var node) && node.Status.State != NodeState.Down);
}
