using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Members.Identity;

/// <summary>
/// Checks that this host has the address at which its tunnels end. A host behind NAT advertises an address that is on no interface.
/// </summary>
/// <param name="isLocal">Whether an interface of this host has the address.</param>
internal sealed class TunnelAddressCheck(Func<IPAddress, bool> isLocal)
{
    /// <summary>An address that was found is not looked for again: the tunnels report when it goes away.</summary>
    private volatile string? found;

    /// <summary>The problem and its remedy; null if the host has or once had the address, or has another one for its tunnels.</summary>
    internal string? Problem(NodeIdentity own)
    {
        if (own.DataPathAddr.Length > 0 || own.AddressLink.Length > 0 || own.Address == found
            || !AddressText.TryRead(own.Address, out var address) || address.AddressFamily != AddressFamily.InterNetwork
            || IPAddress.IsLoopback(address))
            return null;
        if (!isLocal(address))
            return $"the advertised address {address} is not an address of this host, so overlay networks and published ports do not work between this node and others. If the host is behind NAT, leave the swarm and run init or join again with --data-path-addr and an address of this host that the other nodes reach without translation";
        found = own.Address;
        return null;
    }

    /// <summary>
    /// Binding is cheap and settles the lasting case of NAT. Its success proves nothing where <c>ip_nonlocal_bind</c> is set.
    /// </summary>
    internal static bool IsOnInterface(IPAddress address)
    {
        try
        {
            using var probe = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Bind(new IPEndPoint(address, 0));
        }
        catch (SocketException refused) when (refused.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return false;
        }

        return NetworkInterface.GetAllNetworkInterfaces()
            .Any(link => link.GetIPProperties().UnicastAddresses.Any(a => a.Address.Equals(address)));
    }
}
