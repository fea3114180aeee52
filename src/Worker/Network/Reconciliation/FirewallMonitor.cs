using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Firewalls.Denials;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// The loop that follows the host's firewall: it admits containers through firewalld, and decrypted datagrams and the proxy's clients
/// through any firewall. It raises a condition for each kind of traffic that is still dropped. It sleeps until rules or peers change, and
/// works beside the network thread, with sockets of its own.
/// </summary>
internal sealed class FirewallMonitor(HostKernel kernel, NetworkOptions options, TimeProvider time, ILogger log)
{
    /// <summary>A drop is reported when it has lasted this long, because rules are incomplete while a firewall loads them.</summary>
    private static readonly TimeSpan ConfirmDelay = TimeSpan.FromSeconds(2);

    /// <summary>Between checks while a fault lasts. A new route or address can end it without any change of the rules.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>The longest time that a container's start waits for firewalld.</summary>
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(2);

    private readonly FirewalldZones zones = new(kernel.Names, options.SystemBus, time);
    private readonly DenialMonitor denials = new(kernel.Thread, kernel.Bridges.Foreign.Denials, kernel.Names, time);
    private ImmutableDictionary<string, long> droppedSince = ImmutableDictionary<string, long>.Empty;
    private volatile IPEndPoint? cluster;
    private volatile IReadOnlyList<int>? proxyPorts; // null: not known yet
    private volatile int sharedFolderPort; // 0: the node serves none
    private volatile IReadOnlyList<VrrpGroup>? vrrpGroups; // null: the node has had no floating address
    private TunnelTable tunnels = TunnelTable.None; // of the network thread
    private string? lastFailure;

    internal IPEndPoint? ClusterPort => cluster;

    /// <inheritdoc cref="DenialMonitor.Ports"/>
    internal IReadOnlyList<DeniedPorts> DeniedPorts => denials.Ports;

    internal string FloatingTable => kernel.Names.FloatingTable;

    private FirewallSignal Changed => kernel.Bridges.Foreign.Changed;

    /// <summary>Sets the address and port at which other nodes connect to this one.</summary>
    internal void UseClusterPort(string address, int port)
    {
        cluster = IPAddress.TryParse(address, out var own) ? new(own, port) : null;
        Changed.Set();
    }

    internal void UseProxyPorts(IReadOnlyList<int> ports)
    {
        if (proxyPorts?.SequenceEqual(ports) == true)
            return;
        proxyPorts = ports;
        Changed.Set();
    }

    /// <summary>It is admitted like the proxy's ports, because a firewall may have no rule for it. TLS protects it.</summary>
    internal void UseSharedFolderPort(int? port)
    {
        if (Interlocked.Exchange(ref sharedFolderPort, port ?? 0) != (port ?? 0))
            Changed.Set();
    }

    internal void UseVrrpGroups(IReadOnlyList<VrrpGroup> groups)
    {
        if (vrrpGroups?.SequenceEqual(groups) == true)
            return;
        vrrpGroups = groups;
        Changed.Set();
    }

    /// <summary>Called on the network thread with each new table. Most differ only in their containers, which need no check.</summary>
    internal void Follow(TunnelTable table)
    {
        if (table.WireGuard != tunnels.WireGuard || !table.HasSameKeys(tunnels) || !table.Paths.SequenceEqual(tunnels.Paths)
            || table.Path != tunnels.Path)
            Changed.Set();
        tunnels = table;
    }

    /// <summary>Waits while firewalld is asked to admit containers, so that a new container's first connection is not refused.</summary>
    internal async Task WaitForRepairAsync(CancellationToken stop)
    {
        if (Changed.Repair is { } repair)
            await repair.Task.WaitAsync(MaxStartDelay, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    internal Task RunAsync(CancellationToken stop) => new LoopWork("host firewall", time, log).ForeverAsync(
        "checking the host's firewall", async () => await Changed.Wakeup.WaitAsync(await CheckAsync(stop), time, stop), stop);

    /// <summary>Repairs and reports. Returns the time after which to check again without a signal; null: never.</summary>
    internal async Task<TimeSpan?> CheckAsync(CancellationToken stop)
    {
        var repair = Changed.Repair;
        try
        {
            using var host = await kernel.Thread.RunAsync(Open);
            var firewall = Firewall.Read(host.Netfilter);
            var untilRelease = await denials.CheckAsync(firewall, host.Route, cluster?.Address);
            if (firewall.IsEmpty)
                return Earlier(untilRelease, Report([], failure: null));
            var links = HostLinks.Read(host.Route);
            var failure = await RepairAsync(host, firewall, links, stop);
            repair?.TrySetResult();
            var check = new FirewallCheck(Firewall.Read(host.Netfilter), links);
            ImmutableArray<BlockedTraffic> blocked =
            [
                .. check.Forwarded(kernel.Names.Bridge(""), kernel.Names.Prefix + "+"),
                .. host.Named.SelectMany(bridge => check.Forwarded(bridge, bridge)),
                .. check.FromPeers(host.Tunnels, cluster),
                .. check.ToWireGuard(host.Tunnels),
                .. check.ToProxy(proxyPorts ?? []),
                .. check.ToVrrpGroups(vrrpGroups ?? []),
            ];
            return Earlier(untilRelease, Report(blocked, failure));
        }
        finally
        {
            repair?.TrySetResult();
        }
    }

    /// <summary>Undoes the changes in firewalld. The bridges must still exist.</summary>
    internal async Task WithdrawAsync(CleanUpWork work, CancellationToken stop)
    {
        try
        {
            using var host = await kernel.Thread.RunAsync(Open);
            if (await zones.WithdrawAsync(Firewall.Read(host.Netfilter), HostLinks.Read(host.Route), stop) is { } failure)
                work.Failed($"firewalld keeps the links in zone {Firewalld.LinkZone} until its next reload: {failure}");
        }
        catch (IOException error)
        {
            work.Failed($"the host's firewall: {error.Message}");
        }
    }

    private static TimeSpan? Earlier(TimeSpan? one, TimeSpan? other) => new[] { one, other }.Min();

    /// <summary>Returns the reason if a part of the repair has failed.</summary>
    private async Task<string?> RepairAsync(Session host, Firewall firewall, HostLinks links, CancellationToken stop)
    {
        List<FirstPacket> decrypted = [.. new FirewallCheck(firewall, links).Decrypted(host.Tunnels)];
        string? failure = null;
        new Exemptions(host.Netfilter, firewall, kernel.Names.Table).Reconcile(
            NftHook.Input, [.. decrypted.Select(packet => new Exemption(NftField.DestinationPort, $"{packet.Port}", packet))],
            (table, error) => failure = $"table {table}: {error.Message}");
        new Exemptions(host.Netfilter, firewall, kernel.Names.WireGuardTable) { NamesLinks = true }.Reconcile(
            NftHook.Input, [.. WireGuardRules.Exemptions(kernel.Names, host.Tunnels)],
            (table, error) => failure = $"table {table}: {error.Message}");
        var refusal = await zones.ReconcileAsync(firewall, links, decrypted, stop);
        if (proxyPorts is { } ofProxy)
        {
            var ports = sharedFolderPort is > 0 and var shared ? [.. ofProxy, shared] : ofProxy;

            // The packet has no port, so the operator's own rules about the proxy's ports stay ahead of the exemption.
            var clients = new FirewallCheck(firewall, links).ProxyClients(ports).ToList();
            new Exemptions(host.Netfilter, firewall, kernel.Names.Table) { Protocol = NftExpressions.Tcp }.Reconcile(
                NftHook.Input,
                [.. clients.Select(packet => new Exemption(NftField.DestinationPort, $"{packet.Port}", packet with { Port = null }))],
                (table, error) => failure = $"table {table}: {error.Message}");
            refusal ??= await zones.ReconcileProxyAsync(firewall, clients, stop);
        }

        if (vrrpGroups is { } groups)
        {
            new Exemptions(host.Netfilter, firewall, FloatingTable) { NamesLinks = true }.Reconcile(
                NftHook.Input, [.. groups.Select(vrrp => new Exemption(NftField.DestinationAddress, $"{vrrp.Group}", vrrp.Advertisement))],
                (table, error) => failure = $"table {table}: {error.Message}");
            refusal ??= await zones.ReconcileGroupsAsync(firewall, groups, stop);
        }

        return refusal is null ? failure : $"firewalld: {refusal}";
    }

    private TimeSpan? Report(ImmutableArray<BlockedTraffic> blocked, string? failure)
    {
        if (failure is not null && failure != lastFailure)
            log.FirewallNotChanged(failure);
        lastFailure = failure;
        var now = time.GetTimestamp();
        droppedSince = blocked.ToImmutableDictionary(one => one.Subject, one => droppedSince.GetValueOrDefault(one.Subject, now));
        var confirmed = blocked.Where(one => time.GetElapsedTime(droppedSince[one.Subject], now) >= ConfirmDelay).ToList();
        options.Conditions.SetAll(
            ConditionTypes.FirewallBlocks,
            confirmed.Select(one => (one.Subject, $"the host's firewall drops {one.What}; to fix it: {one.Command}")));
        return confirmed.Count < blocked.Length ? ConfirmDelay : blocked.IsEmpty && failure is null ? null : RetryDelay;
    }

    /// <summary>A socket stays in the network namespace of the thread that has opened it.</summary>
    private Session Open() => new(
        NetlinkSocket.Open(NetlinkFamily.Netfilter), NetlinkSocket.Open(NetlinkFamily.Route), kernel.Tunnels.Table,
        kernel.Bridges.Foreign.Named);

    private sealed record Session(NetlinkSocket Netfilter, NetlinkSocket Route, TunnelTable Tunnels, ImmutableArray<string> Named)
        : IDisposable
    {
        public void Dispose()
        {
            Netfilter.Dispose();
            Route.Dispose();
        }
    }
}
