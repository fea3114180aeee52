using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>
/// Reconciles firewalld's zones with this instance's links and encrypted tunnels. It calls firewalld only when the rules in the kernel show
/// that a change is needed. So a host without firewalld never opens the bus, and a daemon in another network namespace leaves it alone.
/// </summary>
/// <param name="bus">The address of the bus; null: the system's.</param>
internal sealed class FirewalldZones(LinkNames names, string? bus, TimeProvider time)
{
    private ImmutableHashSet<string> bridges = [];
    private bool wasEncrypted;
    private ImmutableHashSet<int> proxyPorts = [];
    private ImmutableHashSet<IPAddress> vrrpGroups = [];

    /// <summary>Returns the reason if firewalld was needed and has failed.</summary>
    /// <param name="decrypted">Datagrams of encrypted tunnels that have to pass.</param>
    internal async Task<string?> ReconcileAsync(
        Firewall firewall, HostLinks host, IReadOnlyList<FirstPacket> decrypted, CancellationToken stop)
    {
        var own = NamedBridges(host);
        var bind = own.Select(name => (Links: name, Bridge: name)).Append((Links: names.Prefix + "+", Bridge: names.Bridge("")))
            .Where(link => Drops(firewall, NftHook.Forward, FirstPacket.Outbound(link.Bridge, host.Uplink)).Any())
            .Select(link => link.Links).ToList();
        var open = ClosedPorts(firewall, decrypted);
        var (unbind, close) = (bridges.Except(own), wasEncrypted && decrypted.Count == 0);
        var failure = !IsPresent(firewall) || (bind.Count + open.Count + unbind.Count == 0 && !close) ? null : await Firewalld.UseAsync(
            bus,
            async firewalld =>
            {
                foreach (var links in bind)
                    await firewalld.BindAsync(links);
                foreach (var (zone, port) in open)
                    await firewalld.OpenDecryptedAsync(zone, port);
                foreach (var bridge in unbind)
                    await firewalld.UnbindAsync(bridge);
                if (close)
                    await firewalld.CloseDecryptedAsync();
            },
            time, stop);
        (bridges, wasEncrypted) = failure is null ? (own, decrypted.Count > 0) : (bridges.Union(own), wasEncrypted || decrypted.Count > 0);
        return failure;
    }

    /// <summary>Opens the proxy's ports, and closes its former ones. Returns the reason if firewalld was needed and has failed.</summary>
    internal async Task<string?> ReconcileProxyAsync(Firewall firewall, IReadOnlyList<FirstPacket> clients, CancellationToken stop)
    {
        var (open, ports) = (ClosedPorts(firewall, clients), clients.Select(packet => packet.Port!.Value).ToImmutableHashSet());
        var failure = !IsPresent(firewall) || (open.Count == 0 && proxyPorts.IsSubsetOf(ports)) ? null : await Firewalld.UseAsync(
            bus,
            async firewalld =>
            {
                foreach (var (zone, port) in open)
                    await firewalld.OpenProxyPortAsync(zone, port);
                await firewalld.CloseProxyPortsAsync(ports);
            },
            time, stop);
        proxyPorts = failure is null ? ports : proxyPorts.Union(ports);
        return failure;
    }

    /// <summary>The same for the groups of floating addresses.</summary>
    internal async Task<string?> ReconcileGroupsAsync(Firewall firewall, IReadOnlyList<VrrpGroup> wanted, CancellationToken stop)
    {
        var open = wanted.SelectMany(vrrp => Drops(firewall, NftHook.Input, vrrp.Advertisement).Where(drop => firewall.HasOwner(drop.Chain))
            .Select(drop => (FirewallAdvice.ZoneOf(drop) ?? "", vrrp.Group))).ToList();
        var groups = wanted.Select(vrrp => vrrp.Group).ToImmutableHashSet();
        var failure = !IsPresent(firewall) || (open.Count == 0 && vrrpGroups.IsSubsetOf(groups)) ? null : await Firewalld.UseAsync(
            bus,
            async firewalld =>
            {
                foreach (var (zone, group) in open)
                    await firewalld.OpenGroupAsync(zone, group);
                await firewalld.CloseGroupsAsync(groups);
            },
            time, stop);
        vrrpGroups = failure is null ? groups : vrrpGroups.Union(groups);
        return failure;
    }

    /// <summary>Undoes all changes, also those of earlier daemons. Returns the reason if that fails.</summary>
    internal async Task<string?> WithdrawAsync(Firewall firewall, HostLinks host, CancellationToken stop) =>
        !IsPresent(firewall) ? null : await Firewalld.UseAsync(
            bus,
            async firewalld =>
            {
                foreach (var links in NamedBridges(host).Add(names.Prefix + "+"))
                    await firewalld.UnbindAsync(links);
                await firewalld.CloseDecryptedAsync();
                await firewalld.CloseProxyPortsAsync([]);
                await firewalld.CloseGroupsAsync([]);
            },
            time, stop);

    private IEnumerable<FirewallDrop> Drops(Firewall firewall, NftHook hook, FirstPacket packet) =>
        firewall.Drops(hook, packet, without: names.Table).Where(drop => drop.Chain.Table == Firewall.FirewalldTable);

    /// <summary>The ports at which firewalld drops the packets in a table that only it can change, each with its zone.</summary>
    private List<(string Zone, int Port)> ClosedPorts(Firewall firewall, IReadOnlyList<FirstPacket> packets) =>
    [
        .. packets.SelectMany(packet => Drops(firewall, NftHook.Input, packet).Where(drop => firewall.HasOwner(drop.Chain))
            .Select(drop => (FirewallAdvice.ZoneOf(drop) ?? "", packet.Port!.Value))).Distinct(),
    ];

    private static bool IsPresent(Firewall firewall) =>
        firewall.BaseChains(NftHook.Forward).Any(chain => chain.Table == Firewall.FirewalldTable);

    /// <summary>Leaves out the host's own bridges that networks use: other machines may be on them, which the zone would trust.</summary>
    private ImmutableHashSet<string> NamedBridges(HostLinks host) =>
    [
        .. host.Links.Where(link => names.IsOwn(link.Name, link.Alias) && !link.Name.StartsWith(names.Prefix, StringComparison.Ordinal))
            .Select(link => link.Name),
    ];
}
