using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>The lines below <c>service ps</c> that name the nodes which the scheduler takes last, and why.</summary>
internal static class AvoidedNodes
{
    private const int MaxLines = 10;

    /// <summary>Writes to the error stream, so that the table stays as scripts read it.</summary>
    internal static async Task WriteAsync(Invocation call, IReadOnlyList<TaskRow> rows, CancellationToken stop)
    {
        if (!rows.Any(IsScheduled))
            return;
        var lines = Describe(rows, await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop), call.Now);
        foreach (var line in lines)
            await call.Shell.WriteErrorAsync(ControlCharacters.Escape(line));
    }

    internal static IReadOnlyList<string> Describe(IReadOnlyList<TaskRow> rows, IReadOnlyList<Node> nodes, DateTimeOffset now)
    {
        var scheduled = rows.Where(IsScheduled).ToList();
        var byId = nodes.ToDictionary(node => node.Id);
        var penalties =
            from row in scheduled
            from penalty in row.Task.Penalties ?? []
            where penalty.Until > now && byId.ContainsKey(penalty.NodeId)
            let tasks = penalty.Failures == 1 ? "1 task" : $"{penalty.Failures} tasks"
            let time = HumanDuration.Format(penalty.Until - now).ToLowerInvariant()
            select $"{Name(byId[penalty.NodeId])} has the lowest priority for {row.Name} for {time}: {tasks} could not run there";
        var conditions =
            from node in nodes
            where node.Status.DataRootFailedAt is null
            let types = node.Status.Conditions.Select(c => c.Type).Where(ConditionTypes.ImpairsTasks).Distinct().ToList()
            where types.Count > 0 && scheduled.Exists(row => PlacementConstraint.AllHold(row.Task.Spec.Placement, node))
            orderby Name(node)
            select $"{Name(node)} has the lowest priority for new tasks: it has the condition {string.Join(", ", types)}";
        var lines = penalties.Concat(conditions).Distinct().ToList();
        return lines.Count <= MaxLines ? lines : [.. lines.Take(MaxLines), $"and {lines.Count - MaxLines} more"];
    }

    /// <summary>The task is meant to run, and the scheduler chooses its node.</summary>
    private static bool IsScheduled(TaskRow row) =>
        row.Task.DesiredState < TaskState.Shutdown && (row.Task.Slot > 0 || row.Task.Penalties is not null);

    private static string Name(Node node) => node.Description?.Hostname is { Length: > 0 } name ? name : node.Id.Value;
}
