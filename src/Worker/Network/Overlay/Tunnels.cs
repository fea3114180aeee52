using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The tunnels to containers on other hosts. They are in the kernel and work while the daemon is down. Only the network thread uses this
/// object.
/// </summary>
internal sealed class Tunnels(LinkNames names, TunnelKernel kernel, TunnelEncryption encryption, NodeConditions conditions, ILogger log)
{
    private readonly Ipv6Mesh ipv6 = new(kernel.Ipv6);

    /// <summary>The kernel's entries; null: they must be read.</summary>
    private TunnelEntries? present;

    /// <summary>The peers whose routing rules may exist.</summary>
    private ImmutableHashSet<IPAddress> formerPeers = [];

    /// <summary>The source of the packet rules. Null means that no rules exist, if <see cref="areRulesKnown"/> is true.</summary>
    private TunnelGuard? guard;
    private bool areRulesKnown;
    private string? failure;
    private string? ipv6Failure;

    /// <summary>The source address of the devices, if <see cref="present"/> is known.</summary>
    private IPAddress? source;

    /// <summary>The other hosts and their containers. <see cref="Follow"/> applies it.</summary>
    internal TunnelTable Table { get; private set; } = TunnelTable.None;

    /// <summary>Whether the kernel's entries do not match the table, or the link between the hosts is not usable.</summary>
    internal bool IsFailing => failure is not null || ipv6Failure is not null;

    /// <summary>The size of the largest packet that fits; null while there are no other hosts.</summary>
    internal int? Mtu => Table.Local is null ? null : kernel.Mtu(new(Table));

    /// <summary>Called after every change or repair of the kernel's entries, also after one that failed.</summary>
    internal Action<TunnelTable>? Applied { get; set; }

    /// <summary>Takes over the table that an earlier daemon has applied.</summary>
    internal void Adopt(TunnelTable table)
    {
        Table = table;
        formerPeers = [.. table.Peers];
        ipv6.Adopt(table);
        encryption.Adopt(table);
    }

    /// <summary>Replaces the table and applies it.</summary>
    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    internal void Use(TunnelTable table, IReadOnlyDictionary<string, string> bridges)
    {
        if (Table.Local is not null
            && (!Table.Local.Equals(table.Local) || Table.Port != table.Port || !HasSameDevices(new(Table), new(table))))
        {
            // Every device contains this host's number, the port and the family, so all are created again.
            Table = TunnelTable.None;
            Follow(bridges);
        }

        Table = table;
        Follow(bridges);

        static bool HasSameDevices(PeerPathPlan a, PeerPathPlan b) => a.Family == b.Family && a.IsNumberOnMesh == b.IsNumberOnMesh;
    }

    /// <summary>The size of the largest packet that fits by this host's own link; null: no link has the tunnel address.</summary>
    internal int? LinkMtu(PeerPathPlan paths) => kernel.Underlay(paths.Bound)?.Mtu - paths.Overhead;

    /// <summary>Whether the address is on another host.</summary>
    internal bool LeadTo(IPAddress address) => Table.Endpoints.Any(endpoint => endpoint.Address.Equals(address));

    /// <summary>The size of the largest packet on the network; null: the network does not leave this host.</summary>
    internal int? MtuOf(string networkId) => Table.Networks.Any(n => n.NetworkId == networkId) ? Table.MtuOf(networkId, Mtu) : null;

    /// <summary>Changes the kernel's entries to match the table. A failure becomes a condition of the node.</summary>
    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    internal void Follow(IReadOnlyDictionary<string, string> bridges)
    {
        Attempt(() => Apply(bridges));
        FollowIpv6();
    }

    /// <summary>Reads the kernel's entries, and returns those that are missing or damaged.</summary>
    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    internal TunnelEntries ReadMissing(IReadOnlyDictionary<string, string> bridges)
    {
        if (Table.Peers.IsEmpty)
            return TunnelEntries.None;
        var table = encryption.Possible(Table);
        var intact = new TunnelDrift(names, table, kernel.Dump()).Classify(bridges, formerPeers).Intact;
        return TunnelPlan.Diff(intact, TunnelEntries.Desired(table, bridges, intact)).Add;
    }

    /// <summary>The next change writes the packet rules again, because another program has changed them.</summary>
    internal void InvalidateRules()
    {
        areRulesKnown = false;
        ipv6.InvalidateRules();
    }

    /// <summary>Reads the kernel's entries again and corrects them. Returns whether some were wrong.</summary>
    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    internal bool Reconcile(IReadOnlyDictionary<string, string> bridges)
    {
        if (present is { IsEmpty: true } && areRulesKnown && !IsFailing)
            return false; // a host without peers
        var isRepaired = false;
        Attempt(() =>
        {
            present = null;
            encryption.Invalidate();
            isRepaired = Apply(bridges);
            if (guard is null)
                return;
            kernel.AddBypass();
            var paths = new PeerPathPlan(Table);
            var underlay = kernel.Underlay(paths.Bound) ?? throw TunnelKernel.AddressMissing(paths.Bound);
            kernel.FitMtus(paths.MtuOver(underlay.Mtu), Table);
            if (!underlay.HasCarrier)
                throw new NetworkException($"the link {underlay.Name} with the tunnel address {paths.Bound} is down");
        });
        ipv6.Invalidate();
        return FollowIpv6() || isRepaired;
    }

    /// <summary>Corrects the devices' sysctls. Returns whether one was wrong.</summary>
    internal bool EnsureSettings() => guard is not null && (kernel.EnsureSettings() | ipv6.EnsureSettings());

    private static string? Try(Action change)
    {
        try
        {
            change();
            return null;
        }
        catch (Exception error) when (error is IOException or NetworkException)
        {
            return error.Message;
        }
    }

    /// <summary>Returns whether it has changed an entry.</summary>
    private bool FollowIpv6()
    {
        var isChanged = false;
        ipv6Failure = Try(Change) is null ? null : Try(Change);
        var reason = ipv6Failure ?? ipv6.Problem;
        conditions.Set(ConditionTypes.TunnelDown, "ipv6", reason is null ? null : $"the tunnels to other nodes carry no IPv6: {reason}");
        return isChanged;

        void Change() => isChanged = ipv6.Apply(Table);
    }

    private void Attempt(Action change)
    {
        // The first failure makes the second attempt read the entries, which another program may have changed.
        var error = Try(change) is null ? null : Try(change);
        var followed = Try(() => Applied?.Invoke(Table));
        error ??= followed;
        if (error is not null && error != failure)
            log.TunnelsFailed(error);
        failure = error;
        conditions.Set(ConditionTypes.TunnelDown, "", error is null ? null : $"the tunnels to other nodes are down: {error}");
        conditions.Set(ConditionTypes.TunnelDown, "encryption", encryption.Fault(Table));
    }

    /// <summary>Returns whether it has changed an entry.</summary>
    private bool Apply(IReadOnlyDictionary<string, string> bridges)
    {
        var table = encryption.Possible(Table);
        var (actual, damaged) = present is { } known
            ? (known, TunnelEntries.None)
            : new TunnelDrift(names, table, kernel.Dump()).Classify(bridges, formerPeers);
        var paths = new PeerPathPlan(table);
        var isSourceStale = present is null || !paths.Source.Equals(source);
        present = null;
        var desired = TunnelEntries.Desired(table, bridges, actual).WithFloods(table);
        var plan = TunnelPlan.Diff(actual, desired);
        formerPeers = formerPeers.Union(plan.Add.Peers.Select(peer => peer.Number));
        // The order matters: only members can send into a device from its start to its end, and no packet leaves it unencrypted.
        var wanted = TunnelGuard.For(table, bridges.Values.Where(bridge => !LinkNames.IsBridge(bridge)));
        if (wanted is not null && (!areRulesKnown || !wanted.Equals(guard)))
            SetRules(wanted);
        foreach (var gone in ((TunnelEntries[])[damaged, plan.Remove]).Where(entries => !entries.IsEmpty))
            kernel.Remove(gone);
        var hasChangedKeys = encryption.Apply(table);
        // Devices have no source of their own from before the first entry leads into an inner link until the last one has left it.
        var hasChangedSources = isSourceStale && PeerPathPlan.IsUnspecified(paths.Source) && FitSources();
        if (!plan.Add.IsEmpty && table.Local is { } local)
            kernel.Add(plan.Add, local, table, paths);
        hasChangedSources |= isSourceStale && !PeerPathPlan.IsUnspecified(paths.Source) && FitSources();
        if (wanted is null && (!areRulesKnown || guard is not null))
            SetRules(null);
        (present, source) = (desired, paths.Source);
        formerPeers = [.. desired.Peers.Select(peer => peer.Number)];
        return hasChangedKeys || hasChangedSources || !damaged.IsEmpty || !plan.Remove.IsEmpty || !plan.Add.IsEmpty;

        bool FitSources() => actual.Tunnels.Count > 0 && !desired.IsEmpty && kernel.FitSources(paths);
    }

    private void SetRules(TunnelGuard? wanted)
    {
        var known = areRulesKnown ? guard : null;
        areRulesKnown = false;
        if (known is not null && wanted is not null && wanted.DiffersOnlyInPeers(known))
            kernel.ChangePeers(known, wanted);
        else
            kernel.SetRules(wanted);
        (guard, areRulesKnown) = (wanted, true);
    }
}
