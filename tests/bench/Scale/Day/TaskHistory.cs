using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Bench.Scale.Day;

/// <summary>Checks the leaders' task lists: no state goes back, no task changes its node, and no address is given twice.</summary>
internal sealed class TaskHistory(TaskLedger ledger)
{
    private readonly Dictionary<TaskId, (TaskState State, TaskState Desired, NodeId Node)> seen = [];

    internal void Check(IReadOnlyList<ServiceTask> tasks)
    {
        foreach (var task in tasks)
        {
            var now = (task.Status.State, Desired: task.DesiredState, Node: task.NodeId);
            if (seen.TryGetValue(task.Id, out var before) && (now.State < before.State || now.Desired < before.Desired
                || (!string.IsNullOrEmpty(before.Node.Value) && now.Node != before.Node)))
                ledger.Violate($"task {task.Id} went from {before} to {now}");
            seen[task.Id] = now;
        }

        var holders = tasks.Where(t => !t.Status.State.IsTerminal())
            .SelectMany(t => t.NetworksAttachments.SelectMany(a => a.Addresses.Select(cidr => (Address: (a.NetworkId, cidr), t.Id))));
        foreach (var shared in holders.GroupBy(h => h.Address, h => h.Id).Where(ids => ids.Skip(1).Any()))
            ledger.Violate($"the tasks {string.Join(" and ", shared)} have the address {shared.Key}");
    }
}
