using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Shim.Dns;

/// <summary>A resolver to ask.</summary>
/// <param name="NetnsPath">The network namespace from which it is asked; null: the host's.</param>
internal readonly record struct DnsUpstream(IPAddress Address, string? NetnsPath);

/// <summary>Decides which resolvers get a container's queries for other names, and from where.</summary>
internal static class UpstreamPlan
{
    /// <summary>
    /// The container's own servers are asked from its namespace, so they may be on its networks. A loopback or IPv6 address is tried from
    /// the host next: the daemon's setting <c>dns</c> may name the host's own resolver, and the container may have no IPv6 route.
    /// </summary>
    /// <param name="hosts">The host's resolvers.</param>
    internal static IEnumerable<DnsUpstream> Plan(DnsListen listen, ImmutableArray<IPAddress> hosts)
    {
        // The embedded resolver would pass the query to itself without end.
        var own = listen.Upstreams.Where(address => !address.Equals(DnsRules.Address)).ToList();
        foreach (var address in own)
        {
            yield return new(address, listen.NetnsPath);
            if (listen.Forward && (IPAddress.IsLoopback(address) || address.AddressFamily == AddressFamily.InterNetworkV6))
                yield return new(address, null);
        }

        foreach (var address in own.Count == 0 && listen.Forward ? hosts : [])
            yield return new(address, null);
    }
}
