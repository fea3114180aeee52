using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>The ports that the kernel forwards to containers and services. Only the network thread uses this object.</summary>
/// <param name="whenLost">Called when connections may wait for a backend that is gone.</param>
internal sealed class PortForwarding(HostState state, HostKernel kernel, NetworkStore store, Action whenLost)
{
    private readonly List<LostBackends> lost = [];
    private readonly LinkedNeighbours neighbours = new(state, kernel);

    /// <summary>The tables that exist. That of IPv6, and IPv6 forwarding, exist only while the host uses them.</summary>
    private readonly Dictionary<AddressFamily, RuleTable> tables = new() { [AddressFamily.InterNetwork] = new() };
    private readonly Dictionary<HeldPort, (uint Inode, string Text)> holders = [];

    /// <summary>The families for which the host has rules.</summary>
    internal IReadOnlyCollection<AddressFamily> Families => tables.Keys;

    internal bool HasIpv6 => tables.ContainsKey(AddressFamily.InterNetworkV6);

    internal int Count => tables[AddressFamily.InterNetwork].Ports.Count;

    private bool NeedsIpv6 => state.UsesIpv6 && NetSysctl.HasIpv6;

    /// <summary>Writes the whole nf_tables tables again from the known state.</summary>
    internal void Rebuild()
    {
        Rebuild(AddressFamily.InterNetwork);
        if (NeedsIpv6)
            Rebuild(AddressFamily.InterNetworkV6);
        else
            RemoveIpv6();
    }

    /// <summary>The same after another program has changed a table. UDP flows that began without the rules get a backend.</summary>
    internal void Restore()
    {
        Rebuild();
        foreach (var (family, table) in tables)
            kernel.Bridges.FlushUdpFlows([.. table.Ports.Keys.Select(port => new LostBackends(port, []))], family);
    }

    /// <summary>Changes the rules of the networks to match the state.</summary>
    internal void FollowNetworks()
    {
        if (HasIpv6 && !NeedsIpv6)
            RemoveIpv6();
        foreach (var family in Families.ToList())
            Change(RuleSet.ReplaceNetworks(kernel.Names, family, state.RuledNetworks));
        if (!HasIpv6 && NeedsIpv6)
            Rebuild(AddressFamily.InterNetworkV6);
    }

    /// <summary>Lets the host forward its containers' packets, and no others than before.</summary>
    internal void EnableForwarding()
    {
        foreach (var (family, table) in tables.ToList())
        {
            var foreign = EnableForwarding(family);
            if (foreign == table.Foreign)
                continue;
            Change(RuleSet.ReplaceForeign(kernel.Names, family, foreign));
            table.Foreign = foreign;
        }
    }

    /// <summary>Changes the kernel's rules to match the state.</summary>
    internal void Apply()
    {
        foreach (var (family, table) in tables.ToList())
        {
            Apply(family, table);
            ApplyDirect(family, table);
        }

        // IPv6 stays on after its last backend, whose connections may still be open, until a network changes.
        if (!HasIpv6 && NeedsIpv6)
            Rebuild(AddressFamily.InterNetworkV6);
        if (lost.Count > 0)
            whenLost();
    }

    /// <summary>Opens and closes the ports between linked containers to match the state.</summary>
    internal void ApplyLinks()
    {
        var (desired, table) = (state.WantedLinkedPorts(), tables[AddressFamily.InterNetwork]);
        if (!desired.SequenceEqual(table.Linked))
            Change(LinkedPortRules.Replace(kernel.Names, desired));
        table.Linked = desired;
        neighbours.Follow(desired);
    }

    internal void FollowPublicAddress()
    {
        var (table, key) = (tables[AddressFamily.InterNetwork], kernel.PublicAddress.Key);
        if (key != table.PublicAddress)
            kernel.Bridges.Apply(kernel.PublicAddress.Replace(kernel.Names));
        table.PublicAddress = key;
    }

    /// <summary>Repairs the neighbour entries of linked containers after their interfaces or their bridge have changed.</summary>
    internal void RestoreLinks() => neighbours.Restore(state.WantedLinkedPorts());

    /// <summary>Deletes the conntrack entries of connections that a removed backend never replied to.</summary>
    internal void FlushUnreplied()
    {
        foreach (var (family, table) in tables)
        {
            var gone = lost.GroupBy(port => port.Port).ToImmutableDictionary(
                port => port.Key.Port, port => port.SelectMany(one => one.Backends).Where(backend => backend.AddressFamily == family)
                    .Except(PortForwardingPlan.Backends(table.Ports, port.Key)).ToImmutableHashSet());
            if (gone.Values.Any(backends => !backends.IsEmpty))
                kernel.Bridges.FlushUnreplied(gone, family);
        }

        lost.Clear();
    }

    /// <summary>Forgets the rules of IPv4, which were deleted.</summary>
    internal void Clear() => tables[AddressFamily.InterNetwork] = new();

    /// <summary>Switches IPv6 forwarding off and deletes the rules of IPv6, also those of an earlier daemon.</summary>
    internal void RemoveIpv6()
    {
        if (!tables.Remove(AddressFamily.InterNetworkV6) && !kernel.Ipv6Forwarding.IsEnabled)
            return;
        kernel.Ipv6Forwarding.Disable(); // first: without the rules it would connect the host's other links
        kernel.Bridges.Apply(RuleSet.Delete(kernel.Names, AddressFamily.InterNetworkV6));
        kernel.Outliers[AddressFamily.InterNetworkV6].Delete();
        kernel.Bridges.Foreign.WithdrawIpv6();
    }

    /// <summary>Decides which ports of the table to publish; null: a newer table is in force.</summary>
    internal ServicePortPlan? Plan(ServiceTable table) =>
        table.Version >= state.Services.Version ? ServicePortPlan.Build(table, state.Services.Ports, state.Sandboxes.Values) : null;

    /// <summary>Puts the table into force. Returns the ports that are no longer published.</summary>
    internal ImmutableArray<HeldPort> Publish(ServiceTable table, IReadOnlySet<HeldPort> refused)
    {
        var before = state.Services.Ports;
        state.Services = refused.Count == 0 ? table : table with { Ports = ServicePortPlan.Accept(table, before, refused) };
        kernel.Access.FollowPorts(state, [.. before, .. state.Services.Ports]); // a rule comes before its port, and goes after it
        Apply();
        kernel.Access.FollowPorts(state, state.Services.Ports);
        store.SaveServices(state.Services);
        return ServicePortPlan.Closed(before, state.Services.Ports);
    }

    /// <summary>Returns those of the ports that are already in use on this host, with the reason.</summary>
    internal IReadOnlyList<PortInUse> FindInUse(ImmutableArray<PortRequest> wanted)
    {
        var bound = SocketTable.Read();
        return [.. wanted.Where(port => port.HostPort != 0)
            .Select(port => (Port: port, Reason: state.PublishedBy(port.Protocol, port.HostIp, port.HostPort)
                ?? bound.DescribeHolder(port.Protocol, port.HostIp, port.HostPort)))
            .Where(found => found.Reason is not null)
            .Select(found => new PortInUse(found.Port.Protocol, found.Port.HostIp, found.Port.HostPort, found.Reason!))];
    }

    /// <summary>Says why a port could not be reserved.</summary>
    internal string Explain(HeldPort port)
        => state.PublishedBy(port.Protocol, port.HostIp, port.Port) ?? ExplainForeign(port);

    /// <summary>Says which other program has a port. Each change of the services asks again, so a known socket needs no search.</summary>
    internal string ExplainForeign(HeldPort port)
    {
        var sockets = SocketTable.Read();
        var name = new HostPort(port.Protocol, port.Port);
        if (sockets.Find(port.Protocol, port.HostIp, port.Port) is not { } socket)
        {
            return port.HostIp is { } ip && !IPAddress.Any.Equals(ip)
                ? $"port {name} cannot be published on {ip}: it is in use, or the host does not have that address"
                : $"port {name} is already in use by another process";
        }

        if (!holders.TryGetValue(port, out var known) || known.Inode != socket.Inode)
            holders[port] = known = (socket.Inode, sockets.DescribeHolder(port.Protocol, port.HostIp, port.Port)!);
        return known.Text;
    }

    private void Rebuild(AddressFamily family)
    {
        var (desired, direct) = (state.WantedPorts(PortTable.Empty, family).Table, state.WantedDirectPorts(family));
        var foreign = EnableForwarding(family);
        kernel.Bridges.Apply(RuleSet.Rebuild(kernel.Names, family, state.RuledNetworks, foreign, desired));
        if (!direct.IsEmpty)
            kernel.Bridges.Apply(DirectAccessRules.Replace(kernel.Names, family, direct));
        var linked = family == AddressFamily.InterNetwork ? state.WantedLinkedPorts() : [];
        if (!linked.IsEmpty)
            kernel.Bridges.Apply(LinkedPortRules.Replace(kernel.Names, linked));
        kernel.Outliers[family].Create(desired);
        if (tables.TryAdd(family, new()))
        {
            kernel.Monitor.FollowIpv6();
            kernel.Bridges.Foreign.HasIpv6 = true;
        }

        var table = tables[family];
        (table.Forwarded, table.Foreign, table.Direct, table.Linked, table.PublicAddress) = (desired, foreign, direct, linked, "");
    }

    private void ApplyDirect(AddressFamily family, RuleTable table)
    {
        var desired = state.WantedDirectPorts(family);
        if (desired.SequenceEqual(table.Direct) || !tables.ContainsKey(family))
            return;
        Change(DirectAccessRules.Replace(kernel.Names, family, desired));
        table.Direct = desired;
    }

    private void Apply(AddressFamily family, RuleTable table)
    {
        var (desired, plan) = state.WantedPorts(table.Forwarded, family);
        if (plan.IsEmpty || !tables.ContainsKey(family))
        {
            table.Forwarded = desired;
            return;
        }

        var gone = plan.Lost(table.Ports, desired.Ports);
        kernel.Outliers[family].FollowPorts(desired.Ports); // first, so that it sees a new port's first connection
        Change(RuleSet.Change(kernel.Names, family, plan, table.Forwarded, desired));
        kernel.Outliers[family].SetBalancedPorts(desired.Balanced);
        kernel.Bridges.FlushUdpFlows(gone, family);
        table.Forwarded = desired;
        lost.AddRange(
            gone.Where(port => port.Port.Protocol == PortProtocol.Tcp
                && port.Backends.Any(backend => state.Ejected.Contains(backend) || kernel.Tunnels.LeadTo(backend))));
    }

    /// <summary>Changes a part of a table. If the kernel refuses because another program has changed it, writes all of it.</summary>
    private void Change(NetlinkBatch part)
    {
        try
        {
            kernel.Bridges.Apply(part);
        }
        catch (LinuxException damaged) when (damaged.Errno is Errno.ENOENT or Errno.EEXIST or Errno.EBUSY)
        {
            Restore();
        }
    }

    private ForeignLinks EnableForwarding(AddressFamily family) => family == AddressFamily.InterNetworkV6
        ? kernel.Ipv6Forwarding.Enable(state.NamedBridges, kernel.Bridges.Links)
        : kernel.Forwarding.Enable(state.NamedBridges, kernel.Bridges.Links);

    /// <summary>The contents of one family's table in the kernel.</summary>
    private sealed class RuleTable
    {
        internal PortTable Forwarded { get; set; } = PortTable.Empty;

        internal ForwardedPorts Ports => Forwarded.Ports;

        internal ImmutableArray<DirectPort> Direct { get; set; } = [];

        internal ImmutableArray<LinkedPort> Linked { get; set; } = [];

        internal ForeignLinks Foreign { get; set; } = ForeignLinks.Routed;

        /// <summary>See <see cref="Bridge.PublicAddress.Key"/>.</summary>
        internal string PublicAddress { get; set; } = "";
    }
}
