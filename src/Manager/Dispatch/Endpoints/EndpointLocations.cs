using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// The keys of <see cref="NetworkRows.Locations"/>. A key is an address. That of an IPv6 address continues with the IPv4 address of its
/// interface, if it has one: a further member would cost memory in every row of every cluster.
/// </summary>
internal static class EndpointLocations
{
    /// <param name="addresses">All addresses of the interface, IPv4 first, with or without their prefix lengths.</param>
    internal static string Key(IReadOnlyList<string> addresses, string address) =>
        RemoteEndpoint.Key(
            PlacedTask.Plain(address),
            NetworkFamilies.IsV6(address) && !NetworkFamilies.IsV6(addresses[0]) ? PlacedTask.Plain(addresses[0]) : null);

    internal static RemoteEndpoint ToEndpoint(NetworkId network, string key, string peer) =>
        key.IndexOf(' ', StringComparison.Ordinal) is >= 0 and var end
            ? new(network, key[..end], peer) { Ipv4 = key[(end + 1)..] }
            : new(network, key, peer);
}
