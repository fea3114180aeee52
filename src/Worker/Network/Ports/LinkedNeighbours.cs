using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>
/// The static neighbour entries by which linked containers send to each other through the host. Their bridge ports stay isolated, so only
/// <see cref="LinkedPortRules"/> decide what passes, and a lost entry opens nothing. Only the network thread uses this object.
/// </summary>
internal sealed class LinkedNeighbours(HostState state, HostKernel kernel)
{
    private HashSet<Entry> written = [];

    /// <summary>Writes the entries that differ from the last ones.</summary>
    internal void Follow(ImmutableArray<LinkedPort> ports)
    {
        var wanted = Entries(ports);
        foreach (var gone in written.Except(wanted))
            Change(gone.Owner, ns => ns.DeleteNeighbour(gone.Owner.Interface, gone.Address));
        Write(wanted.Except(written));
        written = wanted;
    }

    /// <summary>Writes all entries again: an interface that was made again has lost them.</summary>
    internal void Restore(ImmutableArray<LinkedPort> ports)
    {
        Write(written.Intersect(Entries(ports)));
        Follow(ports);
    }

    /// <summary>The MAC is read each time, because that of another program's bridge changes with its ports.</summary>
    private HashSet<Entry> Entries(ImmutableArray<LinkedPort> ports) =>
    [
        .. from bridge in ports.GroupBy(port => port.Bridge, StringComparer.Ordinal)
           let mac = kernel.Bridges.FindLink(bridge.Key)?.Mac
           where mac is not null
           from port in bridge
           from entry in new Entry[] { new(port.Client, port.Server.Address, mac), new(port.Server, port.Client.Address, mac) }
           select entry,
    ];

    private void Write(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries)
            Change(entry.Owner, ns => ns.SetNeighbour(entry.Owner.Interface, entry.Address, entry.Mac));
    }

    private void Change(LinkEnd owner, Action<SandboxNamespace> change)
    {
        if (!state.Sandboxes.TryGetValue(owner.Sandbox, out var file))
            return;
        using var ns = SandboxNamespace.Open(file.Sandbox.NetnsPath, file.DnsPort);
        change(ns);
    }

    private readonly record struct Entry(LinkEnd Owner, IPAddress Address, PhysicalAddress Mac);
}
