using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Nodes;

/// <summary>Finds a node as the API does: by its id, by its name, or by the beginning of its id.</summary>
internal static class NodeNames
{
    /// <summary>Null if no node or several match; the reason is then added to the problems.</summary>
    internal static Node? Find(IReadOnlyList<Node> nodes, string name, List<string> problems)
    {
        var found = nodes.Where(node => node.Id.Value == name || node.Spec.Name == name || node.Description?.Hostname == name).ToList();
        if (found.Count == 0 && name.Length > 0)
            found = [.. nodes.Where(node => node.Id.Value.StartsWith(name, StringComparison.Ordinal))];
        if (found is [var one])
            return one;
        problems.Add(found.Count == 0 ? $"node {name} not found" : $"node {name} is ambiguous ({found.Count} matches found): use its id");
        return null;
    }
}
