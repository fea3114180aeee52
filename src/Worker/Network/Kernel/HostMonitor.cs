using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Kernel;

/// <summary>The kinds of change that the kernel's notifications report.</summary>
[Flags]
internal enum HostChanges
{
    None = 0,

    /// <summary>Links, addresses, routes, routing rules, static neighbours, link settings or IPsec.</summary>
    Links = 1,

    /// <summary>Another program has changed one of this instance's nf_tables tables.</summary>
    OwnRules = 2,

    /// <summary>Another program has changed any of the host's packet rules.</summary>
    Rules = 4,
}

/// <summary>The kernel's notifications about the host's network. Only the network thread uses this object.</summary>
/// <param name="route">This instance's socket for links and routes.</param>
/// <param name="netfilter">Its socket for packet rules.</param>
internal sealed class HostMonitor(
    LinkNames names, NetlinkSocket route, NetlinkSocket netfilter, TunnelEncryption encryption, OwnNeighbourChanges own) : IDisposable
{
    private readonly NetlinkMonitor links = NetlinkMonitor.OpenRoute(route);
    private readonly NetlinkMonitor rules = NetlinkMonitor.OpenNftables(netfilter);

    /// <summary>The mesh device's interface index, or 0 without a mesh device. All its neighbours are static.</summary>
    internal int MeshIndex { get; set; }

    /// <summary>From now on, changes of IPv6 addresses, routes and settings count too.</summary>
    internal void FollowIpv6() => links.FollowIpv6();

    /// <summary>Tasks that complete when <see cref="Drain"/> has something to read. They may be awaited on any thread.</summary>
    internal Task[] Wait() => encryption.Monitor is { } ipsec
        ? [links.WaitAsync(), rules.WaitAsync(), ipsec.WaitAsync()]
        : [links.WaitAsync(), rules.WaitAsync()];

    /// <summary>Reads the queued notifications. If the kernel has dropped some, they count as changes.</summary>
    internal HostChanges Drain(TunnelTable table)
    {
        var changes = HostChanges.None;
        HashSet<IPAddress>? remote = null;
        var hasAllLinks = links.Drain(message =>
        {
            if (changes == HostChanges.None && IsRelevant(message))
                changes = HostChanges.Links;
        });
        own.Clear();
        var hasAllKeys = encryption.Monitor?.Drain(_ => changes |= HostChanges.Links) ?? true;
        var hasAllRules = rules.Drain(message =>
        {
            changes |= HostChanges.Rules;
            if (NftDump.TableOf(message).StartsWith(names.Table, StringComparison.Ordinal))
                changes |= HostChanges.OwnRules;
        });
        return changes | (hasAllLinks && hasAllKeys ? HostChanges.None : HostChanges.Links)
            | (hasAllRules ? HostChanges.None : HostChanges.OwnRules);

        // Dynamic neighbours and forwarding entries change all the time. A static one that is deleted may be reported without its state.
        bool IsRelevant(NetlinkReader.Message message)
        {
            if (message.Type is not (NeighbourMessages.NewNeighbour or NeighbourMessages.DeleteNeighbourType))
                return true;
            if (RouteParsers.Neighbour(message) is not { } entry || table.Peers.IsEmpty
                || own.Take(entry, message.Type == NeighbourMessages.DeleteNeighbourType))
                return false;

            // A forwarding entry has only a MAC, which for IPv6 alone stands for another address than the endpoint's.
            remote ??= [.. table.Endpoints.SelectMany(e => new[] { e.Address, LinkNames.AddressOf(LinkNames.Mac(e.Ipv4 ?? e.Address)) })];
            var address = entry.Kind == NeighbourKind.Arp ? entry.Address : entry.Mac is { } mac ? LinkNames.AddressOf(mac) : null;
            return entry.IsStatic || entry.Kind == NeighbourKind.Tunnel || entry.Link == MeshIndex
                || (address is not null && remote.Contains(address));
        }
    }

    public void Dispose()
    {
        links.Dispose();
        rules.Dispose();
    }
}
