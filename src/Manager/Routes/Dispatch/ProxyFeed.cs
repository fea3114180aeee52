using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>
/// The table that one session's proxy has, as references to versions that it shares with other nodes. It finds the differences to the
/// present versions.
/// </summary>
internal sealed class ProxyFeed(EndpointMap map, NodeEntry node)
{
    private ProxyTable sent = ProxyTable.Empty;
    private Dictionary<ServiceId, RouteBackends>? backends;
    private bool isOut;

    /// <summary>Adds the changes since the last call to the message.</summary>
    /// <param name="pools">The pools in which the node's subset may have changed.</param>
    internal Assignments AddChanges(Assignments message, FeedParts parts, IEnumerable<BackendPool> pools)
    {
        if (!map.Proxies.Nodes.Contains(node))
        {
            (var ran, sent, backends, isOut) = (!ReferenceEquals(sent, ProxyTable.Empty), ProxyTable.Empty, null, false);
            return ran ? message with { Proxy = new() { Complete = true } } : message;
        }

        (var former, sent) = (sent, map.Proxies.Table);
        var changes = ReferenceEquals(former, sent) ? null : sent.ChangesSince(former);
        (var wasOut, isOut) = (isOut, map.Proxies.IsOut(node));
        if (isOut != wasOut)
            changes = (changes ?? new()) with { IsOut = isOut };
        var services = parts.HasFlag(FeedParts.Networks) ? sent.Routes.Keys : pools.Select(pool => pool.Service.Id);
        return message with
        {
            Proxy = changes ?? (parts.HasFlag(FeedParts.Confirmation) ? new() : null),
            BackendChanges =
                [.. services.Union((changes?.Routes ?? []).Select(r => r.ServiceId)).Order().Select(Compare).OfType<BackendChanges>()],
        };
    }

    private RouteBackends? FindBackends(ServiceId id) => map.State.RouteIndex.ByService.GetValueOrDefault(id)?.OwnBackends is { } own
        ? new() { ServiceId = id, Backends = own }
        : map.FindEndpoints(id)?.PortPool?.SubsetFor(node, map.State, map.Nodes.IsLarge).Routed;

    private BackendChanges? Compare(ServiceId id)
    {
        var now = sent.Routes.ContainsKey(id) ? FindBackends(id) : null;
        (backends ??= []).Remove(id, out var before);
        if (now is not null)
            backends[id] = now;
        var (old, next) = (before?.Backends ?? [], now?.Backends ?? []);
        var (removed, added) = (SortedLists.Except(old, next, TableOrder.Backends), SortedLists.Except(next, old, TableOrder.Backends));
        return removed.Count + added.Count == 0 && before?.CanaryWeight == now?.CanaryWeight
            ? null
            : new() { ServiceId = id, Removed = removed, Added = added, CanaryWeight = now?.CanaryWeight };
    }
}
