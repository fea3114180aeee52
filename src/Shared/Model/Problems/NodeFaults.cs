namespace Orchestrator.Shared.Model.Problems;

/// <summary>Reads what a node says about itself.</summary>
public static class NodeFaults
{
    public static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } host ? host : node.Id.Value;

    /// <summary>Whether another program holds the published port on the node.</summary>
    public static bool HasConflictAt(this Node node, PortConfig port) => node.Status.Conditions.Any(c => c.IsConflictAt(port));
}
