using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Identity;

/// <summary>
/// Follows a worker's own addresses: a host that comes back may have got another one, for example from DHCP. An address that the host never
/// had, such as that of a router in front of it, stays as it was set. A manager's address is known to the other managers and does not
/// change here.
/// </summary>
internal static class OwnAddressPlan
{
    /// <param name="addresses">This host's addresses by interface.</param>
    /// <param name="toward">The address that this host uses to reach the managers; null: there is no route.</param>
    internal static NodeIdentity Follow(
        NodeIdentity own, IReadOnlyList<(string Interface, IPAddress Address)> addresses, Func<IPAddress?> toward)
    {
        if (!own.Worker)
            return own;
        own = own with
        {
            AddressLink = own.AddressLink.Length > 0 ? own.AddressLink : LinkOf(own.Address),
            DataPathLink = own.DataPathLink.Length > 0 ? own.DataPathLink : LinkOf(own.DataPathAddr),
        };
        // A link that the operator named may be the private one, and may come up after the daemon. No other link replaces it.
        if ((OnLink(own.AddressLink, own.Address) ?? (own.IsAddressNamed ? null : Substitute())) is { } address)
            own = Moved(own, address);
        return OnLink(own.DataPathLink, own.DataPathAddr) is { } path ? own with { DataPathAddr = path.ToString() } : own;

        string LinkOf(string known) => addresses.Where(a => a.Address.ToString() == known).Select(a => a.Interface).FirstOrDefault() ?? "";

        // The link's address that takes the place of the known one; null if the link has none, or still has the known one.
        IPAddress? OnLink(string link, string known)
        {
            var there = addresses.Where(a => a.Interface == link && IsSameFamily(a.Address, known)).Select(a => a.Address).ToList();
            return there.Count == 0 || there.Exists(a => a.ToString() == known) ? null
                : toward() is { } used && there.Contains(used) ? used : there[0];
        }

        IPAddress? Substitute() =>
            own.AddressLink.Length > 0 && LinkOf(own.Address).Length == 0 && toward() is { } used && !IPAddress.IsLoopback(used)
            && IsSameFamily(used, own.Address)
                ? used
                : null;
    }

    private static bool IsSameFamily(IPAddress address, string known) => InetAddress.Parse(known)?.Family == address.AddressFamily;

    private static NodeIdentity Moved(NodeIdentity own, IPAddress now)
    {
        return own with { Address = now.ToString(), ClusterAddr = Replace(own.ClusterAddr), ListenAddr = Replace(own.ListenAddr) };

        string Replace(string endpoint) =>
            AddressText.TryReadEndPoint(endpoint, out var former) && former.Address.ToString() == own.Address
                ? new IPEndPoint(now, former.Port).ToString()
                : endpoint;
    }
}
