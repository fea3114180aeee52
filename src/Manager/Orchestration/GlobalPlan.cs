using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Reconciles global services and global jobs: one task on every node that may run it.</summary>
/// <remarks>
/// A paused node keeps its tasks and gets no new ones. Drained nodes are left to <see cref="DrainPlan"/>, and tasks on nodes that are down
/// stay as they are.
/// </remarks>
internal static class GlobalPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var create = new List<NewTask>();
        var remove = new List<DesiredChange>();
        var dependencies = new DependencyConditions(state);
        foreach (var (service, slots) in Slot.All(state))
        {
            if (!service.Spec.Mode.IsGlobal)
                continue;
            var placement = service.Spec.TaskTemplate.Placement;
            var byNode = slots.ToDictionary(s => s.Node);
            foreach (var node in state.Nodes.Values)
            {
                var slot = byNode.GetValueOrDefault(node.Id);
                if (!PlacementConstraint.AllHold(placement, node))
                {
                    remove.AddRange((slot?.Tasks ?? []).Where(t => t.DesiredState < TaskState.Remove)
                        .Select(t => new DesiredChange(t.Id, TaskState.Remove)));
                }
                else if (node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active }
                    && slot is not { IsFilled: true })
                {
                    create.Add(new(
                        ids.NextTask(), service.Id, service.SpecVersion.Index, 0, node.Id,
                        Slot.FirstDesired(dependencies.HoldsStart(service), service, slot)));
                }
            }
        }

        return new(SlotCommands.Build(create, remove, now));
    }
}
