using System.Net;
using Orchestrator.Shared.Model;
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

    internal PortReach Reach
    {
        get
        {
            if (Node?.HasConflictAt(Port) == true)
                return PortReach.Held;
            if (IPAddress.TryParse(Port.HostIp, out var address) && IPAddress.IsLoopback(address))
                return PortReach.Local;
            var denials = (Node?.Description?.DeniedPorts ?? []).Where(denied => denied.Contains(Port)).ToList();
            if (denials.Exists(denied => !denied.HasExceptions))
                return PortReach.Denied;
            if (Stated.Allow.Count > 0)
                return AllowedClients.HasDefault(Stated) ? PortReach.Private : PortReach.Allowed;
            return denials.Count == 0 ? PortReach.Open : PortReach.Limited;
        }
    }
}
