using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Worker.Network.Host;

/// <summary>The things on this host that may keep clients from the proxy's ports: its firewall, other programs, and NAT.</summary>
public sealed class ProxyPortAccess
{
    private readonly HostNetworks networks;

    internal ProxyPortAccess(HostNetworks networks) => this.networks = networks;

    /// <summary>An error message that names the process that uses the TCP port; null if the port is free.</summary>
    public static string? DescribeHolder(int port) => SocketTable.Read().DescribeHolder(PortProtocol.Tcp, hostIp: null, port);

    /// <summary>Lets connections to exactly these ports pass. Until the first call, the rules of the former daemon stay.</summary>
    public void Admit(IReadOnlyList<int> ports)
    {
        networks.Firewall.UseProxyPorts(ports);
        networks.PublicAddress.UseProxyPorts(ports);
    }
}
