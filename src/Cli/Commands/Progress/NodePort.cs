using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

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
            return denials.Count == 0 ? PortReach.Open
                : denials.TrueForAll(denied => denied.HasExceptions) ? PortReach.Limited
                : PortReach.Denied;
        }
    }
}
