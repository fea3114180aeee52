using System.Net;
using System.Net.NetworkInformation;

namespace Orchestrator.Linux.Netlink;

/// <summary>A pair of virtual links: one end here, the other in another network namespace.</summary>
/// <param name="Bridge">The index of the bridge that this end is on; 0: none.</param>
public sealed record VethPair(string Name, int Bridge, string PeerName, PhysicalAddress PeerMac, int Mtu);

/// <summary>A VXLAN endpoint that learns no addresses.</summary>
/// <param name="Vni">The VXLAN network identifier.</param>
/// <param name="Local">The source address of its packets, and the family of its peers. If unspecified, the route chooses.</param>
public sealed record StaticVxlan(string Name, uint Vni, ushort Port, IPAddress Local, PhysicalAddress Mac, int Mtu);
