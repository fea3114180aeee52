using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Plans rolling updates: replaces the tasks of a changed service, some slots at a time. Everything that it needs to know is in the state,
/// so a new leader can go on with it. A job is not updated but run again (<see cref="JobPlan"/>). An update does not wait for lost nodes:
/// the tasks of global services there are updated when they are back.
/// </summary>
internal static class UpdatePlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var commands = new List<Command>();
        var dependencies = new DependencyConditions(state);
        var (lost, next) = FindLostNodes(state, now);
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state).Where(s => !s.Service.Spec.Mode.IsJob))
        {
            var decision = new ServiceUpdate(service, SlotsToUpdate(state, service, slots), dependencies, lost, now).Plan(ids);
            commands.AddRange(decision.Commands);
            wake = Decision.Earlier(wake, decision.WakeAt);
            if (service.UpdateStatus is { IsInProgress: true })
                wake = Decision.Earlier(wake, next);
        }

        return new(commands, wake);
    }

    /// <summary>Finds those of the services whose update cannot go on until one of its new tasks gets a node.</summary>
    internal static IReadOnlySet<ServiceId> FindStalled(ClusterState state, IEnumerable<Service> services, DateTimeOffset now)
    {
        var dependencies = new DependencyConditions(state);
        var (lost, _) = FindLostNodes(state, now);
        var tasks = state.Tasks.Scan().ToLookup(t => t.ServiceId);
        return services
            .Where(s => new ServiceUpdate(s, SlotsToUpdate(state, s, Slot.ForService(s, tasks[s.Id])), dependencies, lost, now).IsStalled())
            .Select(s => s.Id).ToHashSet();
    }

    /// <summary>Finds the lost nodes, and the time at which the next node that is down will count as lost.</summary>
    private static (HashSet<NodeId> Lost, DateTimeOffset? Next) FindLostNodes(ClusterState state, DateTimeOffset now)
    {
        var down = state.Nodes.Values.Where(n => n.Status.State == NodeState.Down).ToLookup(n => !(NodeLoss.ReplacedAt(state, n) > now));
        return ([.. down[true].Select(n => n.Id)], down[false].Min(n => NodeLoss.ReplacedAt(state, n)));
    }

    private static List<Slot> SlotsToUpdate(ClusterState state, Service service, IEnumerable<Slot> slots) =>
        [.. slots.Where(s => s.IsFilled && !IsAway(state, service, s))];

    private static bool IsAway(ClusterState state, Service service, Slot slot) =>
        service.Spec.Mode.Global is not null && !(state.Nodes.TryGetValue(slot.Node, out var node) && node.Status.State != NodeState.Down);
}
