using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>Explains why a member of a set still runs on a drained node.</summary>
internal static class QuorumWaitPlan
{
    /// <param name="tasks">The tasks of the service.</param>
    internal static IEnumerable<string> Explain(Service service, IEnumerable<ServiceTask> tasks, IReadOnlyDictionary<NodeId, Node> nodes)
    {
        if (!MemberSets.Includes(service.Spec))
            return [];
        var slots = tasks.Where(t => t.DesiredState < TaskState.Remove).GroupBy(TaskSlotKey.From, StringComparer.Ordinal).ToList();
        var absent = slots.FindAll(slot => !slot.Any(Serves));
        var parallelism = service.Spec.UpdateConfig?.Parallelism ?? 1;
        if (slots.Count > MemberSets.MaxMembers || parallelism == 0 || (ulong)absent.Count < parallelism)
            return [];
        var name = service.Spec.Name;
        return slots.SelectMany(slot => slot).Where(t => Serves(t) && nodes[t.NodeId].Spec.Availability == NodeAvailability.Drain)
            .Select(t => $"{name}.{TaskSlotKey.From(t)} stays on the drained node {nodes[t.NodeId].Description?.Hostname} until "
                + $"{name}.{absent[0].Key} is ready, to keep the quorum. To stop it anyway: "
                + $"orch service update --update-parallelism {absent.Count + 1} {name}");

        bool Serves(ServiceTask task) => task is { DesiredState: TaskState.Running, Status: { State: TaskState.Running, Err: null } }
            && nodes.GetValueOrDefault(task.NodeId) is { Status.State: not NodeState.Down };
    }
}
