using System.Net;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>A present or future node, as the other nodes see it.</summary>
/// <param name="Node">Null for a new server.</param>
internal sealed record ClusterPeer(string Name, IPAddress Address, Node? Node)
{
    internal const int DefaultPort = 2377;

    internal int Port => AddressText.TryReadEndPoint(Node?.ClusterAddr, out var endpoint) ? endpoint.Port : DefaultPort;

    /// <summary>The end of the node's tunnels.</summary>
    internal IPAddress DataAddress => AddressText.TryRead(Node?.DataPathAddr, out var address) ? address : Address;
}

/// <summary>The traffic that the nodes of a cluster have to accept.</summary>
/// <param name="Tunnels">WireGuard's two ports in a cluster that encrypts, and else the port of VXLAN.</param>
internal sealed record ClusterPorts(FirewallRule Tunnels, IReadOnlyList<FirewallRule> Routes)
{
    private const int DefaultDataPathPort = 4789;

    /// <summary>Such as <c>2377/tcp and 4789/udp</c>.</summary>
    internal string BetweenNodes => $"{ClusterPeer.DefaultPort}/tcp and {Tunnels.Traffic}";

    internal static ClusterPorts Create(SwarmSpec spec, Swarm? swarm) => new(
        spec.WireGuard is { Enabled: true, Port: var port }
            ? new("udp", port) { LastPort = port + 1 }
            : new("udp", (int?)swarm?.DataPathPort ?? DefaultDataPathPort),
        [
            new("tcp", spec.Proxy?.HttpPort ?? ProxyConfig.DefaultHttpPort),
            new("tcp", spec.Proxy?.HttpsPort ?? ProxyConfig.DefaultHttpsPort),
        ]);

    /// <summary>ESP carries the networks with the option <c>encrypted</c>.</summary>
    internal IEnumerable<FirewallRule> From(ClusterPeer other, ClusterPeer own) =>
    [
        new("tcp", own.Port) { Source = other.Address },
        Tunnels with { Source = other.DataAddress },
        new("esp") { Source = other.DataAddress },
    ];
}
