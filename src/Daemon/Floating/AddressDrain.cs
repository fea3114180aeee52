using System.Net;
using Orchestrator.Daemon.Routes;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Daemon.Floating;

/// <summary>
/// Lets the TCP connections to a floating address end before it moves, because the next holder would reset them. Meanwhile the first packet
/// of a new connection is dropped. Its client sends it again, and so reaches the next holder.
/// </summary>
/// <param name="table">The name of the nf_tables table that exists during a drain.</param>
internal sealed class AddressDrain(string table, ProxySupervisor proxy, TimeProvider time)
{
    private const string Chain = "prerouting";

    /// <summary>Before conntrack, which would count a dropped packet as a connection.</summary>
    private const int RawPriority = -300;

    /// <summary>The drain lasts two of these at most, so a client's attempt after 3 s finds the next holder.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <param name="move">Gives the address up.</param>
    internal async Task RunAsync(IPAddress address, Func<Task> move, CancellationToken stop)
    {
        using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        using var sockets = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
        var batch = new NftBatch(table, address.AddressFamily);
        batch.AddTable();
        batch.AddBaseChain(Chain, "filter", NftHook.PreRouting, RawPriority);
        batch.AddRule(Chain, NftVerdict.Drop, rule =>
        {
            rule.DestinationIn(new IPNetwork(address, address.AddressFamily.Bits()));
            rule.Protocol(NftExpressions.Tcp);
            rule.TcpFlags(NftExpressions.Syn);
        });
        netfilter.Execute(batch.Finish());
        try
        {
            for (var step = 0; step < 2; step++)
            {
                await proxy.CloseConnectionsAsync(address.ToString(), stop);
                for (var began = time.GetTimestamp(); HasConnections() && time.GetElapsedTime(began) < StepTimeout;)
                    await Task.Delay(PollInterval, time, stop);
            }

            await move();
        }
        finally
        {
            Clear(address);
        }

        bool HasConnections() => TcpFlows.ListSockets(sockets).Exists(flow => flow.Source.Address.Equals(address))
            || TcpFlows.ListTracked(netfilter, address.AddressFamily).Exists(flow => flow.Destination.Address.Equals(address));
    }

    /// <summary>Admits new connections again, also after a daemon has died during a drain.</summary>
    internal void Clear(IPAddress address)
    {
        using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        var batch = new NftBatch(table, address.AddressFamily);
        batch.AddTable(); // prevents an error if it does not exist
        batch.DeleteTable();
        netfilter.Execute(batch.Finish());
    }
}
