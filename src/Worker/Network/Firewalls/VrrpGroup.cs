using System.Net;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The multicast group in which the holder of a floating address advertises itself, and the link of that address.</summary>
public sealed record VrrpGroup(string Link, IPAddress Group)
{
    /// <summary>Its name in commands, and the subject of the condition for a firewall that drops it.</summary>
    public const string Protocol = "vrrp";

    internal const byte ProtocolNumber = 112;

    internal FirstPacket Advertisement => new(Link, Output: "", ProtocolNumber) { Family = Group.AddressFamily, Destination = Group };
}
