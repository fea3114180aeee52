using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>One service's bind mount.</summary>
/// <param name="Deployed">The bind mount of the same node's path that the deployed service has; null if it has none.</param>
internal sealed record PathUse(ServiceSpec Service, Mount Mount, Mount? Deployed = null);

/// <summary>The source of some bind mounts of a stack file, and what the nodes have reported about it.</summary>
internal sealed record BoundPath(StatedSource Stated, IReadOnlyList<PathUse> Uses)
{
    /// <summary>As a path of a node. A record can have another one than this checkout.</summary>
    internal string NodeSource { get; private init; } = Stated.Key;

    /// <summary>The nodes that have <see cref="NodeSource"/>.</summary>
    internal IReadOnlyList<(PathReport Node, PathStatus Status)> Holders { get; private init; } = [];

    /// <summary>The number of nodes that have responded about it; 0 if none was asked.</summary>
    internal int Responses { get; private init; }

    /// <summary>Every node has responded, and none has it.</summary>
    internal bool IsOnNoNode { get; private init; }

    internal string Source => Stated.Key;

    internal string Place => Stated.Place ?? Source;

    internal bool IsWritable => Uses.Any(use => !use.Mount.ReadOnly);

    internal bool IsDeployedAsBind => Uses.Any(use => use.Deployed is not null);

    internal bool IsMissingOnANode => Holders.Count < Responses;

    internal bool IsInCheckout => Stated.Entry is CheckoutEntry.File or CheckoutEntry.Folder;

    internal static List<BoundPath> List(IEnumerable<ServiceSpec> services, MountContext context) =>
    [
        .. from service in services
           from mount in MountEdits.MountsOf(service)
           where mount.Type == "bind" && context.FindStated(mount.Source) is not null
           group new PathUse(service, mount) by mount.Source! into uses
           orderby uses.Key
           select new BoundPath(context.FindStated(uses.Key)!, [.. uses]),
    ];

    /// <param name="reports">None if the nodes were not asked about the path.</param>
    internal BoundPath At(string nodePath, IReadOnlyList<PathReport> reports, MountContext context)
    {
        // The hosts of a lab see each other's checkouts, which are deleted after their deploys.
        var isFetched = nodePath == Source && Stated.Locations is [var only] && only.StartsWith("git:", StringComparison.Ordinal);
        List<(PathReport, PathStatus)> holders = isFetched
            ? []
            : [.. from node in reports from status in node.Paths where status.Path == nodePath select (node, status)];
        var responses = reports.Count(node => node.Problem is null && !node.Withheld.Contains(nodePath));
        var haveAllResponded = responses > 0 && responses == reports.Count;
        return this with
        {
            NodeSource = nodePath, Holders = holders, Responses = responses, IsOnNoNode = haveAllResponded && holders.Count == 0,
            Uses = [.. Uses.Select(use => use with { Deployed = context.FindDeployed(use.Service)?.Mounts.FirstOrDefault(IsOfPath) })],
        };

        bool IsOfPath(Mount mount) => mount.Type == "bind" && mount.Source?.TrimEnd('/') == nodePath.TrimEnd('/');
    }
}
