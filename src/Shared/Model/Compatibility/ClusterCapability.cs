using System.Collections.Immutable;
using System.Diagnostics;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>The scope of a <see cref="ClusterCapability"/>: the nodes that must support it before it is used.</summary>
public enum CapabilityScope
{
    /// <summary>Every manager. The capability changes how entries are applied, or what a leader must do.</summary>
    Managers,

    /// <summary>Only the node that does the work, such as a task's node. Older nodes are skipped, and nothing is refused.</summary>
    Node,

    /// <summary>Every node of the cluster.</summary>
    AllNodes,
}

/// <summary>A cluster capability: a behaviour that older releases lack. <see cref="ClusterCapabilities"/> lists them all.</summary>
/// <param name="Name">The subject of error messages: <c>a port on one address</c>.</param>
/// <param name="Release">The first release that supports it.</param>
/// <param name="Scope">The nodes that must support it.</param>
public sealed record ClusterCapability(string Name, Version Release, CapabilityScope Scope)
{
    private static readonly Version FirstRelease = new(0, 1, 0);

    /// <summary>The index of nodes asks for every node, and nearly all of them run the same release.</summary>
    private static volatile ParsedRelease lastParsed = new(null, FirstRelease);

    /// <summary>
    /// The members that it adds to log entries and snapshots, each as the end of its JSON path: <c>Node.Status.Conditions</c>. A test
    /// refuses a stored member that the last release lacks and no capability names.
    /// </summary>
    public ImmutableArray<string> StoredProperties { get; init; } = [];

    /// <summary>The release that a node runs. A node that has not reported a valid one counts as the first release.</summary>
    public static Version GetRelease(Node node)
    {
        var (text, known) = (node.Description?.Engine.EngineVersion, lastParsed);
        if (known.Text != text)
            lastParsed = known = new(text, Version.TryParse(text, out var release) ? release : FirstRelease);
        return known.Release;
    }

    /// <summary>Whether the node is a manager, is becoming one, or has not finished its demotion.</summary>
    public static bool CountsAsManager(Node node) => node.ManagerStatus is not null || node.Spec.Role == NodeRole.Manager;

    public bool IsSupportedBy(Node node) => GetRelease(node) >= Release;

    /// <summary>The problem of a request that uses the capability; empty if every node in its scope supports it.</summary>
    /// <param name="where">The member of the request that uses it.</param>
    public IReadOnlyList<Problem> Check(IEnumerable<Node> nodes, string where = "")
    {
        var role = Scope == CapabilityScope.Managers ? "manager" : "node";
        var names = nodes.Where(IsBlockedBy).Select(n => n.Description?.Hostname is { Length: > 0 } name ? name : n.Id.Value);
        var outdated = string.Join(", ", names.Order(StringComparer.Ordinal));
        return outdated.Length == 0 ? [] : [new(where, $"{Name} needs orch {Release} on every {role}: upgrade {outdated} first")];
    }

    private bool IsBlockedBy(Node node) => Scope switch
    {
        CapabilityScope.Managers => CountsAsManager(node) && !IsSupportedBy(node),
        CapabilityScope.Node => false,
        CapabilityScope.AllNodes => !IsSupportedBy(node),
        _ => throw new UnreachableException(),
    };

    private sealed record ParsedRelease(string? Text, Version Release);
}
