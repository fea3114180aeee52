using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Resets;

/// <summary>
/// The table that responds to each segment of the listed connections with a reset. A SYN takes its connection off the list: it begins
/// a new one, perhaps to a task with the same address.
/// </summary>
internal static class ResetRules
{
    private const string Connections = "connections";

    /// <summary>After conntrack and before NAT, which is not undone for a reset that br_netfilter sends to a bridge's port.</summary>
    private const int Priority = -160;

    private const int ConnectionsPerBatch = 10_000;

    /// <summary>The table ends with the socket, also if the daemon is killed.</summary>
    /// <param name="table">A name that no other table has.</param>
    internal static void Create(NetlinkSocket netfilter, string table, AddressFamily family)
    {
        var batch = new NftBatch(table, family);
        batch.AddOwnedTable();
        batch.AddConnectionSet(Connections);
        foreach (var (chain, hook) in (ReadOnlySpan<(string, NftHook)>)[("output", NftHook.Output), ("prerouting", NftHook.PreRouting)])
        {
            batch.AddBaseChain(chain, "filter", hook, Priority);
            batch.AddRule(chain, NftVerdict.Accept, rule =>
            {
                rule.Protocol(NftExpressions.Tcp);
                rule.TcpFlags(NftExpressions.Syn);
                rule.ForgetConnection(Connections);
            });
            batch.AddRule(chain, rule =>
            {
                rule.Protocol(NftExpressions.Tcp);
                rule.ConnectionIn(Connections);
                rule.Reject(NftExpressions.Tcp);
            });
        }

        netfilter.Execute(batch.Finish());
    }

    internal static void Add(NetlinkSocket netfilter, string table, AddressFamily family, IEnumerable<TcpFlow> flows)
    {
        foreach (var some in flows.Chunk(ConnectionsPerBatch))
        {
            var elements = new NftBatch(table, family);
            foreach (var flow in some)
                elements.AddConnectionElement(Connections, flow.Source, flow.Destination);
            netfilter.Execute(elements.Finish());
        }
    }
}
