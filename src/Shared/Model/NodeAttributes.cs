namespace Orchestrator.Shared.Model;

/// <summary>
/// The attributes of a node that placement constraints and preferences can name. Letter case does not matter in the names.
/// </summary>
public static class NodeAttributes
{
    public const string Address = "node.ip";

    private const string NodeLabel = "node.labels.";
    private const string EngineLabel = "engine.labels.";

    private static readonly string[] Keys = ["node.id", "node.hostname", "node.role", "node.platform.os", "node.platform.arch", Address];

    /// <summary>All names, for error messages.</summary>
    public static string AllNames { get; } = $"{string.Join(", ", Keys)}, {NodeLabel}NAME or {EngineLabel}NAME";

    /// <summary>The attribute's name as <see cref="GetValue"/> takes it; null when there is no such attribute.</summary>
    public static string? Find(string key) =>
        Keys.FirstOrDefault(k => k.Equals(key, StringComparison.OrdinalIgnoreCase))
        ?? new[] { NodeLabel, EngineLabel }.Where(p => key.Length > p.Length && key.StartsWith(p, StringComparison.OrdinalIgnoreCase))
            .Select(p => p + key[p.Length..]).FirstOrDefault();

    /// <summary>The node's value of an attribute from <see cref="Find"/>; null for a label that the node does not have.</summary>
    public static string? GetValue(Node node, string key)
    {
        var description = node.Description ?? new();
        return key switch
        {
            "node.id" => node.Id.Value,
            "node.hostname" => description.Hostname,
            "node.role" => node.Spec.Role == NodeRole.Manager ? "manager" : "worker",
            "node.platform.os" => description.Platform.Os,
            "node.platform.arch" => description.Platform.Architecture,
            Address => node.Status.Addr,
            _ when key.StartsWith(NodeLabel, StringComparison.Ordinal) => node.Spec.Labels.GetValueOrDefault(key[NodeLabel.Length..]),
            _ => description.Engine.Labels.GetValueOrDefault(key[EngineLabel.Length..]),
        };
    }
}
