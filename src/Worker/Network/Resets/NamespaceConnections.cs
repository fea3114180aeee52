using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Resets;

/// <summary>
/// The connections of one network namespace that have to end. They are chosen once, so later connections to the same addresses stay.
/// </summary>
/// <param name="virtualAddresses">Those that a container's rules rewrite; null for the host, which also forwards connections.</param>
/// <param name="families">Those in which the host's forwarded connections are searched.</param>
internal sealed class NamespaceConnections(IReadOnlySet<IPAddress>? virtualAddresses, IEnumerable<AddressFamily> families) : IDisposable
{
    // The sockets belong to the namespace of the thread that creates the object.
    private readonly NetlinkSocket diagnostics = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
    private readonly NetlinkSocket netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
    private readonly Dictionary<AddressFamily, Socket> senders = [];
    private readonly string table = $"orch-resets-{Guid.NewGuid():N}";
    private List<TcpFlow> open = [];
    private HashSet<IPAddress> local = [];

    internal int Count => open.Count;

    /// <summary>Finds the connections. The thread must be in the namespace.</summary>
    /// <param name="ends">It also gets the namespace's listening TCP ports.</param>
    internal void Choose(Func<TcpFlow, IReadOnlySet<int>, bool> ends)
    {
        var listening = SocketDiagnostics.ReadListening(diagnostics).Where(socket => socket.Protocol == NftExpressions.Tcp)
            .Select(socket => socket.Port).ToHashSet();
        open = List().FindAll(flow => ends(flow, listening));
        foreach (var family in open.Select(flow => flow.Source.AddressFamily).Distinct())
        {
            ResetRules.Create(netfilter, table, family);
            senders[family] = new(family, SocketType.Raw, ProtocolType.Raw) { Blocking = false };
        }
    }

    /// <summary>Makes each connection that is still open send a segment, to which the rules respond with a reset.</summary>
    internal void Challenge()
    {
        Refresh();

        // In each round, because a client that still connects repeats its SYN, which takes it off the list.
        foreach (var family in open.GroupBy(flow => flow.Source.AddressFamily))
            ResetRules.Add(netfilter, table, family.Key, family);
        foreach (var flow in open)
        {
            try
            {
                senders[flow.Source.AddressFamily].SendTo(ChallengeSegment.Build(flow), new IPEndPoint(NextHop(flow), 0));
            }
            catch (SocketException)
            {
                // No route, a firewall or a full queue: the connection stays open, so it is tried again and then reported.
            }
        }
    }

    /// <summary>
    /// Deletes the conntrack entries of the clients that have not responded. The next segment of such a client reaches another backend or
    /// a closed port, and gets its reset there.
    /// </summary>
    internal void ForgetRest()
    {
        Refresh();
        foreach (var flow in open.Where(flow => flow.IsTranslated))
            TcpFlows.DeleteTracked(netfilter, flow);
    }

    public void Dispose()
    {
        foreach (var sender in senders.Values)
            sender.Dispose();
        netfilter.Dispose();
        diagnostics.Dispose();
    }

    /// <summary>
    /// A socket of this namespace keeps the route of the challenge until its program closes it. For IPv6 that would block the deletion of
    /// the link that has its address.
    /// </summary>
    private IPAddress NextHop(TcpFlow flow) =>
        flow.Source.AddressFamily == AddressFamily.InterNetworkV6 && local.Contains(flow.Source.Address)
            ? IPAddress.IPv6Loopback
            : flow.ReplyDestination.Address;

    private void Refresh()
    {
        var chosen = open.Select(flow => (flow.Id, flow.Source)).ToHashSet();
        open = chosen.Count == 0 ? [] : List().FindAll(flow => chosen.Contains((flow.Id, flow.Source)));
    }

    /// <remarks>A search of conntrack takes 15 ms, so a container's entries are looked up by their sockets.</remarks>
    private List<TcpFlow> List()
    {
        var sockets = TcpFlows.ListSockets(diagnostics);
        local = [.. sockets.Select(socket => socket.Source.Address)];
        var tracked = virtualAddresses is null
            ? families.SelectMany(family => TcpFlows.ListTracked(netfilter, family))
            : sockets.Where(socket => virtualAddresses.Contains(socket.Destination.Address))
                .Select(socket => TcpFlows.FindTracked(netfilter, socket)).OfType<TcpFlow>();

        // The host's other entries are handshakes between containers, whose later segments take the fast path.
        return [.. tracked.Where(flow => flow.IsTranslated).Concat(sockets).DistinctBy(flow => (flow.Source, flow.Destination))];
    }
}
