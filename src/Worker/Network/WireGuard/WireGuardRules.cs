using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>
/// The rules that keep the addresses inside WireGuard on its links. So a packet with such an address was authenticated by its sender's
/// key, and none leaves the host in the clear while a link is gone.
/// <code>
/// prerouting   drops packets from or to these addresses that come by another link, as those of containers do
/// input        admits from the links only the tunnels, ICMP, replies and, on a node that can only call out, the cluster port
/// postrouting  drops packets to these addresses that leave by another link
/// </code>
/// </summary>
internal static class WireGuardRules
{
    /// <param name="clusterPort">Null: no node connects to this one inside WireGuard.</param>
    internal static NetlinkBatch Rebuild(LinkNames names, int tunnelPort, int? clusterPort)
    {
        var batch = Deleting(names);
        batch.AddTable();
        batch.AddBaseChain("prerouting", "filter", NftHook.PreRouting, -310);
        batch.AddBaseChain("input", "filter", NftHook.Input, -1);
        batch.AddBaseChain("postrouting", "filter", NftHook.PostRouting, 0);
        Action<NftExpressions>[] inRange =
            [rule => rule.SourceIn(TunnelTable.WireGuardRange), rule => rule.DestinationIn(TunnelTable.WireGuardRange)];
        foreach (var match in inRange)
        {
            batch.AddRule("prerouting", NftVerdict.Drop, rule =>
            {
                match(rule);
                rule.InputNamePrefix(NftExpressions.NotEqual, names.WireGuardPrefix);
                rule.InputName(NftExpressions.NotEqual, "lo");
            });
        }

        batch.AddRule("postrouting", NftVerdict.Drop, rule =>
        {
            rule.DestinationIn(TunnelTable.WireGuardRange);
            rule.OutputNamePrefix(NftExpressions.NotEqual, names.WireGuardPrefix);
            rule.OutputName(NftExpressions.NotEqual, "lo");
        });
        batch.AddRule("input", NftVerdict.Accept, rule => rule.InputNamePrefix(NftExpressions.NotEqual, names.WireGuardPrefix));
        Admit(NftExpressions.Udp, tunnelPort);
        batch.AddRule("input", NftVerdict.Accept, rule => rule.Established());
        batch.AddRule("input", NftVerdict.Accept, rule => rule.Protocol(NftExpressions.Icmp));
        if (clusterPort is { } cluster)
        {
            Admit(NftExpressions.Tcp, cluster);
            Admit(NftExpressions.Tcp, cluster + SharedFolderMounts.PortOffset);
        }

        batch.AddRule("input", rule => rule.Verdict(NftVerdict.Drop));
        return batch.Finish();

        void Admit(byte protocol, int port) => batch.AddRule("input", NftVerdict.Accept, rule =>
        {
            rule.Protocol(protocol);
            rule.DestinationPort(port);
        });
    }

    internal static NetlinkBatch Delete(LinkNames names) => Deleting(names).Finish();

    /// <summary>
    /// The packets from the links that other programs' firewalls have to admit. An operator's rules may name only the hosts' own addresses.
    /// </summary>
    internal static IEnumerable<Exemption> Exemptions(LinkNames names, TunnelTable table)
    {
        if (table.WireGuard is not { } own)
            yield break;
        var packet = new FirstPacket(names.WireGuard(0), Output: "", NftExpressions.Udp)
        {
            Source = TunnelTable.WireGuardRange.BaseAddress, Port = table.Port,
        };
        yield return new(NftField.InputName, names.WireGuardPrefix + "+", packet);
        if (own.ClusterPort is { } port)
            yield return new(NftField.InputName, names.WireGuardPrefix + "+", packet with { Protocol = NftExpressions.Tcp, Port = port });
    }

    /// <summary>Adding the table first prevents an error if it does not exist.</summary>
    private static NftBatch Deleting(LinkNames names)
    {
        var batch = new NftBatch(names.WireGuardTable);
        batch.AddTable();
        batch.DeleteTable();
        return batch;
    }
}
