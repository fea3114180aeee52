using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Identity;

/// <summary>
/// Follows a node's own addresses: a host may get another one, for example from DHCP. An address that the host never had, such as that of a
/// router in front of it, stays as it was set.
/// </summary>
internal static class OwnAddressPlan
{
    /// <summary>A DHCP client may take such an address until it has a lease (RFC 3927).</summary>
    private static readonly IPNetwork LinkLocal = IPNetwork.Parse("169.254.0.0/16");

    /// <param name="addresses">This host's addresses by interface.</param>
    /// <param name="toward">The address that this host uses to reach the managers; null: there is no route.</param>
    internal static NodeIdentity Follow(
        NodeIdentity own, IReadOnlyList<(string Interface, IPAddress Address)> addresses, Func<IPAddress?> toward)
    {
        own = own with
        {
            AddressLink = own.AddressLink.Length > 0 ? own.AddressLink : LinkOf(own.Address),
            DataPathLink = own.DataPathLink.Length > 0 ? own.DataPathLink : LinkOf(own.DataPathAddr),
        };
        // The link of a named address, or of a manager's, may be the private one and come up after the daemon. No other link replaces it.
        var next = own is { Worker: true, IsAddressNamed: false }
            ? OnLink(own.AddressLink, own.Address) ?? Substitute()
            : Find(own.NamedAddress) ?? Find(own.Address) ?? OnLink(own.AddressLink, own.Address);
        if (next is { } address && address.ToString() != own.Address)
            own = Moved(own, address);
        return (Find(own.DataPathAddr) ?? OnLink(own.DataPathLink, own.DataPathAddr)) is { } path
            ? own with { DataPathAddr = path.ToString() }
            : own;

        IPAddress? Find(string? known) => addresses.Select(a => a.Address).FirstOrDefault(a => a.ToString() == known);

        string LinkOf(string known) => addresses.Where(a => a.Address.ToString() == known).Select(a => a.Interface).FirstOrDefault() ?? "";

        // The link's address that takes the place of the known one; null if the link has none, or still has the known one.
        IPAddress? OnLink(string link, string known)
        {
            var there = addresses.Where(a => a.Interface == link && IsSameFamily(a.Address, known)).Select(a => a.Address).ToList();
            if (there.Exists(a => a.ToString() == known))
                return null;
            there.RemoveAll(LinkLocal.Contains);
            return there.Count > 1 && toward() is { } used && there.Contains(used) ? used : there.FirstOrDefault();
        }

        IPAddress? Substitute() =>
            own.AddressLink.Length > 0 && LinkOf(own.Address).Length == 0 && toward() is { } used && !IPAddress.IsLoopback(used)
            && !LinkLocal.Contains(used) && IsSameFamily(used, own.Address)
                ? used
                : null;
    }

    private static bool IsSameFamily(IPAddress address, string known) => InetAddress.Parse(known)?.Family == address.AddressFamily;

    private static NodeIdentity Moved(NodeIdentity own, IPAddress now)
    {
        var named = own.NamedAddress ?? own.Address;
        return own with
        {
            Address = now.ToString(), ClusterAddr = Replace(own.ClusterAddr), ListenAddr = Replace(own.ListenAddr),
            FormerAddr = own.ClusterAddr, NamedAddress = own.IsAddressNamed && named != now.ToString() ? named : null,
        };

        string Replace(string endpoint) =>
            AddressText.TryReadEndPoint(endpoint, out var former) && former.Address.ToString() == own.Address
                ? new IPEndPoint(now, former.Port).ToString()
                : endpoint;
    }
}
