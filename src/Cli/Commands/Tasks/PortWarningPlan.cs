using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>Finds the reasons why a service's published ports do not lead to its program.</summary>
internal static class PortWarningPlan
{
    private const int MaxLines = 5;

    /// <param name="tasks">Those of the service.</param>
    internal static IEnumerable<string> Find(Service service, IEnumerable<ServiceTask> tasks, IEnumerable<Node> nodes) =>
        Mismatches(service, tasks).Concat(Conflicts(service, nodes)).Select(line => $"WARNING: {line}");

    /// <summary>One line for each port of the routing mesh that another program holds on a node.</summary>
    internal static IEnumerable<string> Conflicts(Service service, IEnumerable<Node> nodes)
    {
        var mesh = service.Endpoint.Ports.Where(p => p.PublishMode == "ingress").ToList();
        List<string> lines =
        [
            .. nodes.Where(n => n.Status.State != NodeState.Down).OrderBy(NodeFaults.NameOf, StringComparer.Ordinal)
                .SelectMany(n => n.Status.Conditions.Where(c => mesh.Exists(c.IsConflictAt))
                    .Select(c => $"{service.Spec.Name} does not answer on {NodeFaults.NameOf(n)}: {c.Message}")),
        ];
        return lines.Count <= MaxLines
            ? lines
            : [.. lines[..MaxLines], $"{service.Spec.Name} has {lines.Count - MaxLines} more such conflicts: \"orch problems\" lists them"];
    }

    private static IEnumerable<string> Mismatches(Service service, IEnumerable<ServiceTask> tasks)
    {
        var running = tasks.Where(t => t is { Status.State: TaskState.Starting or TaskState.Running, DesiredState: TaskState.Running })
            .ToList();
        return running.Where(t => t.Status.PortMismatch is not null).OrderBy(t => t.Slot)
            .GroupBy(t => t.Status.PortMismatch!.Describe(), StringComparer.Ordinal).Take(MaxLines)
            .Select(same => same.Count() == running.Count && same.All(t => t.Status.State == TaskState.Running)
                ? $"{service.Spec.Name} {same.Key}"
                : $"{service.Spec.Name}.{TaskSlotKey.From(same.First())} {same.Key} ({same.Count()} of {running.Count} tasks)");
    }
}
