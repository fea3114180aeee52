using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.Reconciliation;

namespace Orchestrator.Worker.Network.Host;

/// <summary>The things on this host that may keep clients from the proxy's ports: its firewall, and other programs.</summary>
public sealed class ProxyPortAccess
{
    private readonly FirewallMonitor firewall;

    internal ProxyPortAccess(FirewallMonitor firewall) => this.firewall = firewall;

    /// <summary>An error message that names the process that uses the TCP port; null if the port is free.</summary>
    public static string? DescribeHolder(int port) => SocketTable.Read().DescribeHolder(PortProtocol.Tcp, hostIp: null, port);

    /// <summary>Lets connections to exactly these ports pass. Until the first call, the rules of the former daemon stay.</summary>
    public void Admit(IReadOnlyList<int> ports) => firewall.UseProxyPorts(ports);
}
