using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The rules for packets between hosts, in a table beside the instance's own. It also holds the <see cref="TunnelGuardRules"/>.
/// <code>
/// prerouting  marks a connection with the host that forwarded it. The responses go back to that host, which has rewritten the destination
///             and has to undo that. So the container sees the client's own address. See <see cref="TunnelRouting"/>
/// routed      clears the mark of a request once it is routed: other programs' rules give marks their own meanings
/// unmark      clears the mark of a response, by which the tunnel's own packet would be routed
/// postrouting rewrites the source to this host where responses could not come back through it: for this host itself, its containers, and
///             a client on the backend's host. A connection of another host's proxy gets the address of the task's gateway, as one of this
///             host's proxy has: applications trust their proxy by a private address
/// </code>
/// </summary>
internal static class TunnelRules
{
    internal static NetlinkBatch Rebuild(LinkNames names, TunnelGuard guard)
    {
        var batch = new NftBatch(Table(names));
        batch.AddTable();
        batch.DeleteTable();
        batch.AddTable();
        TunnelGuardRules.Write(batch, guard);
        WriteMarks(batch, names);
        WritePostrouting(batch, names, guard);
        return batch.Finish();
    }

    /// <summary>The chains and the rules that are the same in both families. The table must have the chain "input".</summary>
    internal static void WriteMarks(NftBatch batch, LinkNames names)
    {
        var mesh = names.Tunnel(TunnelEntries.MeshId);
        batch.AddBaseChain("prerouting", "filter", NftHook.PreRouting, -150);
        batch.AddBaseChain("routed", "filter", NftHook.Forward, -160);
        batch.AddBaseChain("unmark", "filter", NftHook.PostRouting, 0);
        batch.AddBaseChain("postrouting", "nat", NftHook.PostRouting, 99);
        batch.AddRule("input", NftVerdict.Drop, rule =>
        {
            // The mesh carries connections to tasks only. Under firewalld it is in a zone that would admit those to the host's own ports.
            rule.InputName(NftExpressions.Equal, mesh);
            rule.IsNew();
        });
        batch.AddRule("prerouting", NftVerdict.Accept, rule => rule.InputNamePrefix(NftExpressions.NotEqual, names.Prefix));
        batch.AddRule("prerouting", rule =>
        {
            rule.InputName(NftExpressions.Equal, mesh);
            rule.IsNew();
            rule.MarkConnectionBySender();
        });
        batch.AddRule("prerouting", rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, names.BridgePrefix);
            rule.MarkByConnection();
        });
        batch.AddRule("prerouting", rule =>
        {
            rule.InputName(NftExpressions.Equal, mesh);
            rule.MarkByConnection();
        });
        batch.AddRule("routed", rule =>
        {
            rule.InputName(NftExpressions.Equal, mesh);
            rule.ClearMark();
        });
        batch.AddRule("unmark", rule =>
        {
            rule.OutputName(NftExpressions.Equal, mesh);
            rule.ClearMark();
        });
    }

    /// <summary>Changes rules that differ only in their peers. A new peer adds its rules; a lost one has one chain written again.</summary>
    internal static NetlinkBatch ChangePeers(LinkNames names, TunnelGuard before, TunnelGuard guard)
    {
        var batch = new NftBatch(Table(names));
        var (added, removed) = (guard.Peers.Except(before.Peers).ToList(), before.Peers.Except(guard.Peers).ToList());
        batch.AddTable(); // a transaction must not be empty
        TunnelGuardRules.ChangePeers(batch, before, guard);
        if (removed.Count == 0)
        {
            WritePeers(batch, names, guard.Local, added);
            return batch.Finish();
        }

        batch.FlushChain("postrouting");
        WritePostrouting(batch, names, guard);
        return batch.Finish();
    }

    /// <summary>The table for tunnels that run over IPv6. It has only the <see cref="TunnelGuardRules"/>.</summary>
    internal static NetlinkBatch RebuildIpv6(LinkNames names, TunnelGuard guard)
    {
        var batch = new NftBatch(Table(names), AddressFamily.InterNetworkV6);
        batch.AddTable();
        batch.DeleteTable();
        batch.AddTable();
        TunnelGuardRules.Write(batch, guard with { IsEncrypted = false });
        return batch.Finish();
    }

    internal static NetlinkBatch ChangeIpv6Peers(LinkNames names, TunnelGuard before, TunnelGuard guard)
    {
        var batch = new NftBatch(Table(names), AddressFamily.InterNetworkV6);
        batch.AddTable(); // a transaction must not be empty
        TunnelGuardRules.ChangePeers(batch, before, guard);
        return batch.Finish();
    }

    internal static NetlinkBatch Delete(LinkNames names, AddressFamily family)
    {
        var batch = new NftBatch(Table(names), family);
        batch.DeleteTable();
        return batch.Finish();
    }

    internal static string Table(LinkNames names) => names.Table + "-tunnels";

    /// <summary>Rewrites the source of connections from this host and its containers.</summary>
    internal static void WriteOwnSources(NftBatch batch, LinkNames names, IPAddress local)
    {
        var mesh = names.Tunnel(TunnelEntries.MeshId);
        batch.AddRule("postrouting", rule =>
        {
            rule.OutputName(NftExpressions.Equal, mesh);
            rule.SourceIsLocal();
            rule.RewriteSourceTo(local);
        });
        batch.AddRule("postrouting", rule =>
        {
            rule.OutputName(NftExpressions.Equal, mesh);
            rule.InputNamePrefix(NftExpressions.Equal, names.BridgePrefix);
            rule.RewriteSourceTo(local);
        });
    }

    private static void WritePostrouting(NftBatch batch, LinkNames names, TunnelGuard guard)
    {
        WriteOwnSources(batch, names, guard.Local);
        WritePeers(batch, names, guard.Local, guard.Peers);
    }

    private static void WritePeers(NftBatch batch, LinkNames names, IPAddress local, IEnumerable<PeerAddress> peers)
    {
        var mesh = names.Tunnel(TunnelEntries.MeshId);
        foreach (var (peer, address) in peers)
        {
            batch.AddRule("postrouting", rule =>
            {
                rule.OutputName(NftExpressions.Equal, mesh);
                rule.SourceIn(new IPNetwork(address, 32));
                rule.NextHopIs(peer);
                rule.RewriteSourceTo(local);
            });

            // A client of a published port keeps its own address, so it gains nothing by the DSCP.
            batch.AddRule("postrouting", rule =>
            {
                rule.SourceIn(new IPNetwork(peer, 32));
                rule.DscpIs(RoutePorts.ProxyDscp);
                rule.InputName(NftExpressions.Equal, mesh);
                rule.Masquerade();
            });
        }
    }
}
