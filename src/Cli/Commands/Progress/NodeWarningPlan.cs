using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Chooses the conditions of nodes that concern the services of a change. <c>orch problems</c> has the others.</summary>
internal sealed class NodeWarningPlan(
    IEnumerable<Service> services, IEnumerable<ServiceTask> tasks, IReadOnlyList<VolumeOverview> volumes)
{
    private readonly HashSet<string> hosts = [.. tasks.Select(task => task.NodeId.Value ?? "")];

    /// <summary>Any condition of a task's node may be the cause, and that of any node if a task has found none.</summary>
    internal bool HasFailed { get; init; }

    /// <summary>False if the verdict names the conflicts of the services' ports.</summary>
    internal bool NamesPorts { get; init; }

    internal IReadOnlyList<string> List(IEnumerable<Node> nodes) => NodeHealth.Warnings(NodeHealth.FromNodes(nodes)
        .Select(node => node with { Conditions = [.. node.Conditions.Where(condition => Concerns(node.NodeId, condition))] }));

    private bool Concerns(string node, NodeCondition condition) => condition.Type switch
    {
        ConditionTypes.PortConflict => NamesPorts && services.SelectMany(service => service.Endpoint.Ports).Any(condition.IsConflictAt),
        ConditionTypes.FilesNotApplied => volumes.Any(own => own.Volume.Name == condition.Subject),
        _ when HasFailed => hosts.Contains(node) || hosts.Contains(""),
        _ => hosts.Contains(node) && ProblemTypes.FindCondition(condition.Type).ImpairsNode,
    };
}
