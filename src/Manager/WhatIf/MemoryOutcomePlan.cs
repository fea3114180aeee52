using System.Globalization;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>Finds the services whose tasks would go to nodes without the memory. That is an estimate, so it changes no verdict.</summary>
internal static class MemoryOutcomePlan
{
    internal static IEnumerable<WhatIfFinding> Plan(WhatIfRun run, IReadOnlyList<SlotOutcome> slots)
    {
        var state = run.After;
        var arrived =
            from slot in slots
            where slot.Task.To is not null
            from task in state.Tasks.InSlot(slot.Service.Id, new(slot.Task.Slot))
            where task.IsServing && !run.Scenario.Nodes.Contains(task.NodeId) && TaskMemory.IsMeasured(state, task)
                && TaskMemory.Estimate(state, task) >= TaskMemory.MinBytes
            select task;
        var lacking = arrived.GroupBy(task => task.NodeId).Where(onNode => TaskMemory.FindFree(state, onNode.Key) < 0)
            .SelectMany(onNode => onNode);
        return lacking.GroupBy(task => task.ServiceName, StringComparer.Ordinal).OrderBy(tasks => tasks.Key, StringComparer.Ordinal)
            .Select(tasks => new WhatIfFinding(WhatIfVerdict.Survives, Describe(run, [.. tasks])) { Service = tasks.Key });
    }

    /// <summary>A deployer reads it too, so it has no figure of a node or of another service.</summary>
    private static string Describe(WhatIfRun run, List<ServiceTask> tasks)
    {
        var nodes = tasks.Select(task => run.Hostname(task.NodeId)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        var where = nodes.Count == 1 ? nodes[0] : string.Create(CultureInfo.InvariantCulture, $"{nodes.Count} nodes, such as {nodes[0]}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{tasks[0].ServiceName} would probably run out of memory on {where}: its tasks use up to "
            + $"{TaskMemory.Estimate(run.After, tasks[0]) >> 20} MiB each, so tasks there may be killed");
    }
}
