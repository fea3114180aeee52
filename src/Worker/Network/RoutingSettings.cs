namespace Orchestrator.Worker.Network;

/// <summary>The daemon's settings that hold for all networks and published ports of the host.</summary>
public sealed record RoutingSettings
{
    /// <summary>The IPv6 addresses of local networks are neither masqueraded nor closed to other machines.</summary>
    public bool OpensIpv6 { get; init; }

    /// <summary>Other machines reach published ports at the containers' own addresses too.</summary>
    public bool AllowsDirectRouting { get; init; }

    /// <summary>Ports on all addresses take IPv6 clients also if their backends have only IPv4.</summary>
    public bool RelaysIpv6 { get; init; }
}
