namespace Orchestrator.Shared.Model.Networking;

/// <summary>A range of ports, both ends included, that a rule of a node's firewall denies. They need not be published.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
public sealed record DeniedPorts(string Protocol, int First, int Last)
{
    /// <summary>The firewall admits some clients by their addresses.</summary>
    public bool HasExceptions { get; init; }

    /// <summary>The rule is one for forwarded packets, so the ports are those of containers.</summary>
    public bool IsForwarded { get; init; }

    public bool Contains(PortConfig port)
    {
        var number = IsForwarded ? port.TargetPort : port.PublishedPort;
        return port.Protocol == Protocol && number >= First && number <= Last;
    }
}
