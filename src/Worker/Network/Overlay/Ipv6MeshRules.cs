using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The <see cref="TunnelRules"/> for IPv6 packets inside the tunnel between the hosts.</summary>
/// <remarks>
/// The two differ for a client on the backend's host that asks another host. That one does not know its peers' IPv6 addresses, so it cannot
/// rewrite such a source. The backend's host would route the response to itself, before any routing rule. So it passes the response
/// directly to the host that forwarded the request.
/// </remarks>
internal static class Ipv6MeshRules
{
    private const string OwnClients = "own-clients";

    internal static string Table(LinkNames names) => names.Table + "-mesh";

    /// <summary>Replaces the table, whether or not it exists. <see cref="SetPeers"/> completes it.</summary>
    /// <param name="local">This host's number.</param>
    internal static NetlinkBatch Rebuild(LinkNames names, IPAddress local)
    {
        var batch = new NftBatch(Table(names), AddressFamily.InterNetworkV6);
        batch.AddTable();
        batch.DeleteTable();
        batch.AddTable();
        batch.AddBaseChain("input", "filter", NftHook.Input, -1);
        TunnelRules.WriteMarks(batch, names);
        TunnelRules.WriteOwnSources(batch, names, Ipv6MeshPlan.AddressOf(local));
        batch.AddChain(OwnClients);
        batch.AddRule("prerouting", rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, names.BridgePrefix);
            rule.MarkByConnection();
            rule.DestinationIsLocal();
            rule.Jump(OwnClients);
        });
        return batch.Finish();
    }

    internal static NetlinkBatch SetPeers(LinkNames names, IEnumerable<IPAddress> peers)
    {
        var batch = new NftBatch(Table(names), AddressFamily.InterNetworkV6);
        batch.FlushChain(OwnClients);
        foreach (var peer in peers)
        {
            batch.AddRule(OwnClients, NftVerdict.Drop, rule =>
            {
                rule.ConnectionMarkIs(TunnelRouting.Mark(peer));
                rule.DuplicateTo(Ipv6MeshPlan.AddressOf(peer));
            });
        }

        return batch.Finish();
    }

    internal static NetlinkBatch Delete(LinkNames names)
    {
        var batch = new NftBatch(Table(names), AddressFamily.InterNetworkV6);
        batch.DeleteTable();
        return batch.Finish();
    }
}
