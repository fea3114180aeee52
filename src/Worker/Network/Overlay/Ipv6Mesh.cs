using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// IPv6 inside the tunnel between the hosts, for published ports and for the host's own connections to tasks. It is applied after the
/// device and its IPv4 entries, so that its failure leaves those working. Only the network thread uses this object.
/// </summary>
internal sealed class Ipv6Mesh(Ipv6MeshKernel kernel)
{
    /// <summary>The kernel's entries; null: they must be read.</summary>
    private Ipv6MeshEntries? present;

    /// <summary>The index of the device that has <see cref="present"/>.</summary>
    private int? device;

    /// <summary>The peers whose routing rules may exist.</summary>
    private ImmutableHashSet<IPAddress> formerPeers = [];

    /// <summary>This host's number in the packet rules; null: they must be written.</summary>
    private IPAddress? ruledLocal;

    /// <summary>The peers in the packet rules.</summary>
    private ImmutableHashSet<IPAddress> ruledPeers = [];

    /// <summary>The reason why this host cannot carry the IPv6 packets of its table; null if it can, or has none.</summary>
    internal string? Problem { get; private set; }

    /// <summary>Whether the kernel has entries, or may have some.</summary>
    internal bool IsInUse => present is not { IsEmpty: true };

    internal void Adopt(TunnelTable table) => formerPeers = [.. table.Peers];

    /// <summary>The next change reads the kernel's entries again.</summary>
    internal void Invalidate() => present = IsInUse ? null : present;

    /// <summary>The next change writes the packet rules again.</summary>
    internal void InvalidateRules() => ruledLocal = null;

    /// <summary>Corrects the device's sysctls. Returns whether one was wrong.</summary>
    internal bool EnsureSettings() => present is { IsEmpty: false } && kernel.EnsureSettings();

    /// <summary>Changes the kernel's entries to match the table. Returns whether it has changed one.</summary>
    internal bool Apply(TunnelTable table)
    {
        var desired = Ipv6MeshPlan.Desired(table);
        Problem = null;
        if (desired.IsEmpty && !IsInUse)
            return false;
        if (!NetSysctl.HasIpv6)
        {
            present = Ipv6MeshEntries.None; // such a host has no clients with IPv6, and refuses networks with it
            return false;
        }

        var mesh = kernel.FindDevice();
        if (!desired.IsEmpty && mesh is { Mtu: < NetworkFamilies.MinIpv6Mtu })
        {
            Invalidate(); // the kernel removes IPv6 from such a device
            if (Ipv6Mtu.Raise(table, TunnelEntries.MeshId, mesh.Mtu) is var mtu && mtu > mesh.Mtu)
                kernel.SetMtu(mtu);
            else
                Problem = $"they carry packets of {mesh.Mtu} bytes, and IPv6 needs {NetworkFamilies.MinIpv6Mtu}: raise the MTU of the path";
        }

        return Change(mesh is null || Problem is not null ? Ipv6MeshEntries.None : desired, mesh?.Index, table.Local);
    }

    private bool Change(Ipv6MeshEntries desired, int? mesh, IPAddress? local)
    {
        var known = mesh == device ? present : null;
        present = null;
        formerPeers = formerPeers.Union(desired.Peers);
        var (intact, found) = known is not null ? (known, known) : kernel.Dump(mesh).Classify(local, formerPeers);
        var (gone, more) = (found.Except(desired), desired.Except(intact));
        if (!gone.IsEmpty)
            kernel.Remove(gone, mesh);
        if (desired.IsEmpty || mesh is not { } index || local is null)
        {
            if (known is not { IsEmpty: true })
                kernel.Disable(mesh);
            ruledLocal = null;
        }
        else
        {
            if (known is not { IsEmpty: false })
                kernel.Enable(index, local);
            if (!more.IsEmpty)
                kernel.Add(more, index, local);
            SetRules(local, desired.Peers);
        }

        (present, device, formerPeers) = (desired, mesh, desired.Peers);
        return !gone.IsEmpty || !more.IsEmpty;
    }

    private void SetRules(IPAddress local, ImmutableHashSet<IPAddress> peers)
    {
        var isKnown = local.Equals(ruledLocal);
        if (isKnown && peers.SetEquals(ruledPeers))
            return;
        ruledLocal = null;
        if (!isKnown)
            kernel.ReplaceRules(local);
        kernel.SetPeerRules(peers);
        (ruledLocal, ruledPeers) = (local, peers);
    }
}
