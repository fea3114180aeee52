using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>The conditions of a placement that depend on the node alone.</summary>
internal static class NodeFit
{
    /// <summary>Whether the node satisfies the template's constraints and platforms.</summary>
    internal static bool Allows(Node node, TaskSpec template) =>
        PlacementConstraint.AllHold(template.Placement, node) && HasPlatform(template.Placement?.Platforms ?? [], node);

    internal static bool HasPlatform(IReadOnlyList<Platform> platforms, Node node)
    {
        var own = node.Description?.Platform ?? new();
        return platforms.Count == 0 || platforms.Any(p =>
            (p.Os.Length == 0 || Same(p.Os, own.Os)) && (p.Architecture.Length == 0
                || Same(HostPlatform.ImageArchitecture(p.Architecture), HostPlatform.ImageArchitecture(own.Architecture))));
    }

    /// <summary>Whether the node is up, takes new tasks, and can receive a volume.</summary>
    internal static bool TakesVolumes(Node node) =>
        node is { TakesTasks: true, DiskFailedAt: null } && ApplyChanges.VolumeRoles.IsKnownTo(node);

    private static bool Same(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
