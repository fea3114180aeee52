using System.Net;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Runtime.Network;

/// <summary>
/// The rules in a container's network namespace that redirect 127.0.0.11 port 53 to the resolver's port. The resolver cannot listen on port
/// 53 itself, because a program in the container could then not bind to 0.0.0.0:53.
/// </summary>
public static class DnsRules
{
    private const string Table = "orch-dns";

    /// <summary>The address of the embedded resolver in every container.</summary>
    public static IPAddress Address { get; } = new([127, 0, 0, 11]);

    /// <summary>
    /// The rules for a namespace that has none yet. They delete nothing, because a deletion ends with a grace period of 15 ms, and closing
    /// the netlink socket waits for it.
    /// </summary>
    public static NetlinkBatch Initial(int port)
    {
        var batch = new NftBatch(Table);
        Write(batch, port);
        return batch.Finish();
    }

    /// <summary>The rules that replace the existing redirect.</summary>
    private static NetlinkBatch Replacement(int port)
    {
        var batch = new NftBatch(Table);
        batch.AddTable();
        batch.DeleteTable();
        Write(batch, port);
        return batch.Finish();
    }

    /// <summary>Changes the redirect in the calling thread's network namespace to another port of the resolver.</summary>
    public static void Redirect(int port)
    {
        using var rules = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        rules.Execute(Replacement(port));
    }

    private static void Write(NftBatch batch, int port)
    {
        batch.AddTable();
        batch.AddBaseChain("output", "nat", NftHook.Output, -100);
        foreach (var protocol in (ReadOnlySpan<byte>)[NftExpressions.Udp, NftExpressions.Tcp])
        {
            batch.AddRule("output", rule =>
            {
                rule.DestinationIn(new IPNetwork(Address, 32));
                rule.Protocol(protocol);
                rule.DestinationPort(53);
                rule.RewriteTo(Address, port);
            });
        }
    }
}
