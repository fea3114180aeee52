using System.Collections.Concurrent;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Routing;

/// <summary>The TCP routes by host. Handshakes read it without a lock, and one caller at a time changes it.</summary>
internal sealed class TcpRouteTable
{
    private readonly ConcurrentDictionary<string, ServedRoute[]> hosts = new(StringComparer.Ordinal);
    private volatile int[] published = [];
    private volatile bool isEmpty = true;

    internal bool IsEmpty => isEmpty;

    /// <summary>The ports that routes name, in ascending order.</summary>
    internal int[] Published => published;

    /// <param name="host">As a route has it, so a wildcard finds only its own routes.</param>
    internal ServedRoute[] OfHost(string host) => hosts.GetValueOrDefault(host, []);

    internal ServedRoute? Find(string host, int port, ProxyConfig config) =>
        Array.Find(OfHost(host), route => config.FindTlsPort(route.Spec) == port);

    /// <summary>The order of a host's routes does not depend on the order of changes, so all nodes agree.</summary>
    internal void Change(IReadOnlySet<ServedRoute> removed, IReadOnlyList<ServedRoute> added)
    {
        if (removed.Count + added.Count == 0)
            return;
        var addedByHost = added.ToLookup(route => route.Spec.Host, StringComparer.Ordinal);
        foreach (var host in added.Concat(removed).Select(route => route.Spec.Host).Distinct(StringComparer.Ordinal))
        {
            ServedRoute[] routes =
            [
                .. OfHost(host).Where(route => !removed.Contains(route)).Concat(addedByHost[host])
                    .OrderBy(route => route.IsWithheld ? 0 : 1).ThenBy(route => route.Balancer.ServiceId.Value, StringComparer.Ordinal),
            ];
            if (routes.Length > 0)
                hosts[host] = routes;
            else
                hosts.TryRemove(host, out _);
        }

        published = [.. hosts.Values.SelectMany(routes => routes, (_, route) => route.Spec.Published).OfType<int>().Distinct().Order()];
        isEmpty = hosts.IsEmpty;
    }
}
