using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Evicts tasks from nodes that no longer satisfy their constraints, for example because a label was removed or a manager was demoted. They
/// run on another node, or wait for one. <see cref="GlobalPlan"/> does the same for global services.
/// </summary>
internal static class ConstraintPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var misplaced = state.Tasks.Scan()
            .Where(t => t.DesiredState <= TaskState.Running && !t.Status.State.IsTerminal() && !IsAllowed(state, t)).Select(t => t.Id)
            .ToHashSet();
        if (misplaced.Count == 0)
            return Decision.Nothing;
        var change = new List<DesiredChange>();
        var create = new List<NewTask>();
        foreach (var (service, slots) in Slot.All(state).Where(s => !s.Service.Spec.Mode.IsGlobal))
        {
            foreach (var slot in slots)
            {
                var leaving = slot.Live.Where(t => misplaced.Contains(t.Id)).ToList();
                change.AddRange(leaving.Select(t => new DesiredChange(t.Id, TaskState.Shutdown)));

                // The last one stands for the slot: it may have a replacement or the successor of an update behind it.
                if (leaving.Count > 0 && leaving.Count == slot.Live.Count() && RestartRule.MayMove(leaving[^1]))
                    create.Add(slot.CreateTask(service, ids.NextTask(), TaskState.Ready));
            }
        }

        return new(SlotCommands.Build(create, change, now));
    }

    private static bool IsAllowed(ClusterState state, ServiceTask task) => task.Spec.Placement is null or { Constraints.Count: 0 }
        || !state.Nodes.TryGetValue(task.NodeId, out var node) || PlacementConstraint.AllHold(task.Spec.Placement, node);
}
