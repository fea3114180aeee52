using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>
/// Informs the drivers that connect containers of several hosts (connectivity scope <c>global</c>) about the cluster's nodes. Only one
/// loop uses this object.
/// </summary>
internal sealed class NodeDiscovery(PluginHost plugins, PluginHoldStore holds)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The nodes that each driver knows. A new daemon begins again, as Docker does.</summary>
    private readonly Dictionary<string, ImmutableHashSet<IPAddress>> notified = new(StringComparer.Ordinal);

    /// <param name="table">Names this node's address and the others'.</param>
    internal async Task FollowAsync(TunnelTable table)
    {
        if (holds.Drivers.IsEmpty)
            return;
        var paths = new PeerPathPlan(table);
        var self = table.Path?.Endpoint ?? table.Local;
        var nodes = self is null ? [] : table.Peers.Select(peer => paths.PathOf(peer).Endpoint).Append(self).ToImmutableHashSet();
        foreach (var name in holds.Drivers)
        {
            var known = notified.GetValueOrDefault(name, []);
            if (known.SetEquals(nodes))
                continue;
            try
            {
                var driver =
                    new NetworkPluginClient(await plugins.GetNowAsync(name, NetworkPluginClient.Kind, CancellationToken.None), CallTimeout);
                if (await driver.SpansHostsAsync())
                    await NotifyAsync(driver, known, nodes, self);
                notified[name] = nodes;
            }
            catch (PluginException)
            {
                // The plugin host has logged that it is not available. A later call tries again.
            }
        }
    }

    private static async Task NotifyAsync(
        NetworkPluginClient driver, ImmutableHashSet<IPAddress> known, ImmutableHashSet<IPAddress> nodes, IPAddress? self)
    {
        foreach (var gone in known.Except(nodes))
            await driver.NotifyNodeLeftAsync(gone);
        foreach (var come in nodes.Except(known))
            await driver.NotifyNodeJoinedAsync(come, come.Equals(self));
    }
}
