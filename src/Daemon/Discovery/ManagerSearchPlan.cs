using System.Net;
using Orchestrator.Daemon.Identity;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Discovery;

/// <summary>The response of a node of this cluster.</summary>
/// <param name="Called">The address that was called, or the host name, with the port.</param>
/// <param name="Node">From the certificate.</param>
internal sealed record LocateResponse(string Called, NodeId Node, NodeContact Contact)
{
    /// <summary>From the certificate too.</summary>
    internal bool IsFromManager { get; init; }

    /// <summary>The node is there, and says that the caller was removed.</summary>
    internal bool IsDisowned { get; init; }
}

/// <summary>Decides where a node looks for managers, and which responses it believes.</summary>
internal static class ManagerSearchPlan
{
    /// <summary>The limit of each source of addresses, so that a search costs the same in a cluster of any size.</summary>
    internal const int MaxAddresses = 16;

    /// <summary>The addresses and names at which managers may be that do not respond at their own address.</summary>
    /// <param name="nodes">The cluster ports of other nodes, if this node has the cluster's state.</param>
    internal static IEnumerable<string> Candidates(NodeIdentity own, IReadOnlyList<ManagerPeer> missing, IEnumerable<string> nodes) =>
        from manager in missing
        let port = PortOf(manager.Address)
        from address in own.Peers.Prepend(manager.Hostname).Append(AddressText.HostOf(own.FormerAddr ?? ""))
            .Where(host => host is { Length: > 0 }).Select(host => AddressText.WithPort(host!, port)).Concat(nodes.Take(MaxAddresses))
        select address;

    /// <summary>The addresses that responses name for these managers. They count only when the manager has responded there.</summary>
    internal static IEnumerable<string> Referrals(IReadOnlyList<ManagerPeer> missing, IEnumerable<LocateResponse> responses) =>
        from response in responses
        from named in response.Contact.Managers.Prepend(new() { NodeId = response.Node, Address = response.Contact.Address })
        where missing.Any(manager => manager.NodeId == named.NodeId)
        select named.Address;

    /// <summary>
    /// The addresses at which the manager has responded, and which it advertises. The member number tells its journal from a restored
    /// backup, to which only an operator may send a node. More than one address means that the manager has a clone.
    /// </summary>
    internal static List<string> Confirm(ManagerPeer manager, IEnumerable<LocateResponse> responses) =>
    [
        .. responses.Where(one => one.Node == manager.NodeId && one.Contact.Member == manager.Member && one.Contact.Address == one.Called)
            .Select(one => one.Called).Distinct(StringComparer.Ordinal),
    ];

    /// <summary>Whether the node says that it has taken over from the managers that this worker knows.</summary>
    internal static bool ClaimsSuccession(NodeContact contact, SearchView view) =>
        view is { Own.Worker: true, Managers.Count: > 0 } && view.Managers.All(one => contact.Predecessors.Contains(MemberNumber.Of(one)));

    /// <summary>The manager that this worker has to follow. A worker's claim counts for nothing.</summary>
    internal static ManagerPeer? FindSuccessor(SearchView view, IEnumerable<LocateResponse> responses) =>
        (from one in responses
         where one.IsFromManager && ClaimsSuccession(one.Contact, view)
         select new ManagerPeer { NodeId = one.Node, Address = one.Called, Member = one.Contact.Member }).FirstOrDefault();

    /// <summary>False for a host that has only responded to the query on the link, which may be a drill's.</summary>
    internal static bool IsFromKnownHost(SearchView view, LocateResponse response) => view.Own.Peers
        .Concat(view.Managers.Select(manager => AddressText.HostOf(manager.Address))).Contains(AddressText.HostOf(response.Called));

    /// <summary>The peers to store. Those that are gone stay at the end, because all nodes may be shutting down.</summary>
    internal static IReadOnlyList<string> Remember(IReadOnlyList<string> stored, OverlayTable table)
    {
        var present = table.Peers.Take(MaxAddresses)
            .Select(number => table.Paths.FirstOrDefault(path => path.Peer == number)?.Endpoint ?? number).ToList();
        return present.TrueForAll(stored.Contains) ? stored : [.. present.Union(stored, StringComparer.Ordinal).Take(MaxAddresses)];
    }

    internal static int PortOf(string address) =>
        ClusterEndpoints.Parse(address) is IPEndPoint endpoint ? endpoint.Port : ClusterEndpoints.DefaultPort;
}
