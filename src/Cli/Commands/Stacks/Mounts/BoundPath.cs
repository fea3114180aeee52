using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>One service's bind mount.</summary>
/// <param name="Deployed">The bind mount that the deployed service has in its place; null if it has none of this path.</param>
internal sealed record PathUse(ServiceSpec Service, Mount Mount, Mount? Deployed);

/// <summary>The source of some bind mounts of a stack file, and what the nodes have reported about it.</summary>
internal sealed record BoundPath(string Source, ComposePath Written, IReadOnlyList<PathUse> Uses)
{
    /// <summary>The nodes that have <see cref="NodeSource"/>.</summary>
    internal IReadOnlyList<(PathReport Node, PathStatus Status)> Holders { get; init; } = [];

    /// <summary>The number of nodes that have responded about it; 0 if none was asked.</summary>
    internal int Responses { get; init; }

    /// <summary>Every node has responded, and none has it.</summary>
    internal bool IsOnNoNode { get; init; }

    internal string Place => Written.Place ?? Source;

    internal bool IsWritten => Uses.Any(use => !use.Mount.ReadOnly);

    internal bool IsDeployedAsBind => Uses.Any(use => use.Deployed is not null);

    /// <summary>As a path of a node. Another checkout has another absolute path, and means the same.</summary>
    internal string NodeSource => Uses.Select(use => use.Deployed?.Source).FirstOrDefault(source => source is not null) ?? Source;

    internal static List<BoundPath> List(StackSpec spec, MountContext context) =>
    [
        .. from service in spec.Services
           from mount in MountContext.MountsOf(service)
           where mount is { Type: "bind", Source: not null } && context.File.Paths.ContainsKey(mount.Source)
           let written = context.File.Paths[mount.Source!]
           let deployed = context.FindDeployed(service)?.Mounts.FirstOrDefault(old => IsSame(old, mount, written))
           group new PathUse(service, mount, deployed) by mount.Source! into uses
           orderby uses.Key
           select new BoundPath(uses.Key, context.File.Paths[uses.Key], [.. uses]),
    ];

    internal BoundPath With(IReadOnlyList<PathReport> reports)
    {
        List<(PathReport, PathStatus)> holders =
            [.. from node in reports from status in node.Paths where status.Path == NodeSource select (node, status)];
        var responses = reports.Count(node => node.Problem is null && !node.Withheld.Contains(NodeSource));
        var isOnNoNode = holders.Count == 0 && responses > 0 && responses == reports.Count;
        return this with { Holders = holders, Responses = responses, IsOnNoNode = isOnNoNode };
    }

    private static bool IsSame(Mount old, Mount mount, ComposePath written)
    {
        if (old is not { Type: "bind", Source: { } source })
            return false;
        if (source.TrimEnd('/') == mount.Source!.TrimEnd('/'))
            return true;
        var end = string.Concat((written.Place ?? "").Split('/').SkipWhile(part => part is "." or ".." or "~").Select(part => $"/{part}"));
        return written.Place is not null && old.Target == mount.Target && source.EndsWith(end, StringComparison.Ordinal);
    }
}
