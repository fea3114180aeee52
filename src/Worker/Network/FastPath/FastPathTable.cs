using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.FastPath;

/// <summary>
/// Keeps the <see cref="FastPathRules"/> in step with the tunnels and the containers. An outdated entry would lose frames, so after a
/// failure the table is deleted, and the bridge carries everything. Only the network thread uses this object.
/// </summary>
internal sealed class FastPathTable(LinkNames names, BridgeKernel host, NetlinkSocket netfilter, NodeConditions conditions, ILogger log)
{
    private FastPathEntries wanted = FastPathEntries.None;

    /// <summary>The kernel's entries; null: unknown.</summary>
    private FastPathEntries? present;
    private string? failure;

    /// <summary>The next change writes the whole table, because another program has changed it.</summary>
    internal void Invalidate() => present = null;

    /// <summary>Reads the links again. To be called whenever the tunnels were changed or repaired.</summary>
    internal void FollowTunnels(TunnelTable table, IEnumerable<SandboxFile> sandboxes)
    {
        wanted = table.Peers.IsEmpty ? FastPathEntries.None : Observe(table, sandboxes);
        Apply();
    }

    /// <summary>To be called whenever a container has gained or lost an interface.</summary>
    internal void FollowContainers(IEnumerable<SandboxFile> sandboxes)
    {
        if (wanted.Networks.Count == 0)
            return;
        var known = wanted.Local.ToDictionary(entry => entry.Veth.Name, entry => entry.Veth.Index, StringComparer.Ordinal);
        wanted = wanted with
        {
            Local = Local(wanted.Networks, sandboxes, name => known.TryGetValue(name, out var index) ? index : host.FindLink(name)?.Index),
        };
        Apply();
    }

    private FastPathEntries Observe(TunnelTable table, IEnumerable<SandboxFile> sandboxes)
    {
        var links = host.Links().DistinctBy(link => link.Name, StringComparer.Ordinal)
            .ToDictionary(link => link.Name, StringComparer.Ordinal);
        var addresses = host.Addresses();
        var segment = table.Networks.Any(network => network.IsRouted)
            ? FindSegment(new PeerPathPlan(table).Bound, links.Values, addresses)
            : null;
        var networks = FastPathPlan.Networks(names, table, links, segment);
        // A dump can miss a link while others are being deleted.
        var local = Local(networks, sandboxes, name => (links.GetValueOrDefault(name) ?? host.FindLink(name))?.Index);
        return new(networks, local, FastPathPlan.Remote(networks, table, segment))
        {
            Clients = FastPathPlan.Clients(names, links.Values, addresses),
        };
    }

    /// <summary>Null unless the address is on an Ethernet link: that of a VPN has no neighbours to route to.</summary>
    private static HostSegment? FindSegment(IPAddress local, IEnumerable<LinkInfo> links, IEnumerable<AddressInfo> addresses) =>
        local.AddressFamily == AddressFamily.InterNetwork
        && addresses.FirstOrDefault(own => own.Address.Equals(local)) is { } address
        && links.FirstOrDefault(link => link.Index == address.Link) is { IsEnabled: true, Mac: not null } found
            ? new(new(found.Name, found.Index), BridgeKernel.NetworkOf(address))
            : null;

    private HashSet<LocalEntry> Local(
        IReadOnlyDictionary<string, FastNetwork> networks, IEnumerable<SandboxFile> sandboxes, Func<string, int?> findIndex) =>
        FastPathPlan.Local(
            networks,
            from file in sandboxes
            from endpoint in file.Sandbox.Endpoints
            where networks.ContainsKey(endpoint.NetworkId)
            let name = names.Veth(file.Request.Id, endpoint.Index)
            let index = findIndex(name)
            where index is not null
            select (endpoint, new FastLink(name, index.Value)));

    private void Apply()
    {
        var (before, isEmpty) = (present, wanted.IsEmpty);
        var isChanged = before is { IsEmpty: false } && !isEmpty
            && (FastPathRules.Change(names, before, wanted) is not { } change || netfilter.TryExecute(change) is null);
        var needsNothing = isEmpty && (before is null ? !Exists() : before.IsEmpty);
        var error = isChanged || needsNothing ? null : netfilter.TryExecute(FastPathRules.Rebuild(names, wanted));
        present = error is null ? wanted : null;
        if (error is not null && Exists())
            netfilter.Execute(FastPathRules.Rebuild(names, FastPathEntries.None));
        Report(error);
    }

    private bool Exists() => NftDump.Tables(netfilter).Any(table => table.Name == FastPathRules.Table(names));

    /// <summary>Only a routed network depends on the rules: other hosts send its packets past the tunnel.</summary>
    private void Report(LinuxException? error)
    {
        if (error is not null && failure is null)
            log.FastPathFailed(error.Message);
        failure = error?.Message;
        var isNeeded = failure is not null && wanted.Networks.Values.Any(network => network.Segment is not null);
        conditions.Set(ConditionTypes.TunnelDown, "routed", isNeeded
            ? $"routed networks do not work, for which the kernel needs the modules nf_tables and nft_fwd_netdev: {failure}"
            : null);
    }
}
