using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>The clients that a published port admits on a node, from the fewest to the most.</summary>
internal enum PortReach
{
    /// <summary>Another program holds the port.</summary>
    Held,

    /// <summary>The node's firewall denies it.</summary>
    Denied,

    /// <summary>It is published on the node's loopback.</summary>
    Local,

    /// <summary>It is a database's, and admits only private addresses by default.</summary>
    Private,

    /// <summary>It has an <c>allow</c>.</summary>
    Allowed,

    /// <summary>It is published on <c>[::]</c>.</summary>
    Ipv6,

    /// <summary>The node's firewall denies it, except to some clients.</summary>
    Limited,
    Open,
}

/// <summary>A published port on one node.</summary>
/// <param name="Node">Null if it is not known.</param>
/// <param name="Stated">The port as the service or its task has it.</param>
internal sealed record NodePort(Node? Node, PortConfig Stated)
{
    /// <summary>With the node's address for ports that name none.</summary>
    internal PortConfig Port => string.IsNullOrEmpty(Stated.HostIp) ? Stated with { HostIp = Node?.Description?.PublishAddress } : Stated;

    /// <summary>The nodes of the service's tasks, to which the routing mesh forwards. Empty if they are not known.</summary>
    internal IReadOnlyList<Node?> Targets { get; init; } = [];

    internal PortReach Reach
    {
        get
        {
            if (Node?.HasConflictAt(Port) == true)
                return PortReach.Held;
            if (IPAddress.TryParse(Port.HostIp, out var address) && IPAddress.IsLoopback(address))
                return PortReach.Local;
            var denials = ListDenials(Node);
            var isDeniedHere = denials.Exists(denied => !denied.HasExceptions);
            var deniesAllPorts = Node?.Status.Conditions.Any(condition => condition.ClosesPublishedPorts()) == true;
            var isDeniedAtTasks = IsDeniedAtTasks(denied => !denied.HasExceptions);
            if (isDeniedHere || deniesAllPorts || isDeniedAtTasks)
                return PortReach.Denied;
            var isLimited = denials.Count > 0 || IsDeniedAtTasks(_ => true);
            return (IsOutdated ? [] : Stated.Allow) switch
            {
                [] or [AllowedClients.AllIpv4] => isLimited ? PortReach.Limited : PortReach.Open,
                [AllowedClients.AllIpv6] => PortReach.Ipv6,
                _ => AllowedClients.HasDefault(Stated) ? PortReach.Private : PortReach.Allowed,
            };
        }
    }

    /// <summary>The node runs a release that does not know a port's rule.</summary>
    private bool IsOutdated =>
        Node?.Description?.Engine.EngineVersion is { Length: > 0 } && !ClusterCapabilities.AccessRules.IsSupportedBy(Node);

    /// <summary>A task's node forwards the connections from other nodes too, so its rules for forwarded packets apply to them.</summary>
    private bool IsDeniedAtTasks(Predicate<DeniedPorts> counts) =>
        Targets.Count > 0 && Targets.All(node => ListDenials(node).Exists(denied => denied.IsForwarded && counts(denied)));

    private List<DeniedPorts> ListDenials(Node? node) => [.. (node?.Description?.DeniedPorts ?? []).Where(denied => denied.Contains(Port))];
}
