using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The rules that let only the cluster's hosts send into the tunnels. VXLAN has no authentication, so each host checks both sides: a
/// container's datagram leaves with its host's address, and the receiver cannot tell it from the host's own.
/// <code>
/// input    a datagram to a tunnel port must come from a member, go to this host's tunnel address, and not come from a container that
///          forges its source. Else "refuse" drops it, if it is for one of this instance's tunnels
/// forward  drops datagrams to a member's tunnel port, unless this host only routes them for another member
/// output   drops packets of encrypted networks while another program has removed the IPsec policy
/// </code>
/// </summary>
internal static class TunnelGuardRules
{
    private const string Members = "members";
    private const string Ends = "ends";
    private const string Receiving = "receiving";
    private const string Forwarding = "forwarding";
    private const string Refuse = "refuse";

    internal static void Write(NftBatch batch, TunnelGuard guard)
    {
        var encryptedPort = TunnelTable.EncryptedPortAfter(guard.Port);
        batch.AddAddressSet(Members);
        batch.AddAddressSet(Ends);
        ChangePeers(batch, guard with { Senders = [], Ends = [] }, guard);
        batch.AddBaseChain("input", "filter", NftHook.Input, -1);
        batch.AddBaseChain("forward", "filter", NftHook.Forward, -1);
        batch.AddChain(Refuse);
        foreach (var id in guard.Ids)
            batch.AddRule(Refuse, NftVerdict.Drop, rule => rule.VxlanId(id));
        WriteReceiving(batch, guard);
        WriteForwarding(batch, guard);
        foreach (var port in (int[])[guard.Port, encryptedPort])
        {
            AddJump(batch, "input", Receiving, rule => ToPort(rule, port));
            AddJump(batch, "forward", Forwarding, rule => ToNode(rule, port));
        }

        if (guard.IsWireGuardEnforced)
        {
            AddJump(batch, "input", Refuse, rule =>
            {
                ToPort(rule, guard.Port);
                IsOutsideWireGuard(batch, rule);
            });
        }

        if (!guard.IsEncrypted)
            return;
        AddJump(batch, "input", Refuse, rule =>
        {
            ToPort(rule, encryptedPort);
            rule.ArrivedUnencrypted();
        });
        batch.AddBaseChain("output", "filter", NftHook.Output, -1);
        batch.AddRule("output", NftVerdict.Drop, rule =>
        {
            ToNode(rule, encryptedPort);
            rule.LeavesUnencrypted();
        });
    }

    internal static void ChangePeers(NftBatch batch, TunnelGuard before, TunnelGuard guard)
    {
        ChangeSet(batch, Members, before.Senders, guard.Senders);
        ChangeSet(batch, Ends, before.Ends, guard.Ends);
    }

    /// <summary>One message for each address: a netlink attribute has space for only 4,095 of them.</summary>
    private static void ChangeSet(NftBatch batch, string set, IReadOnlyList<IPAddress> before, IReadOnlyList<IPAddress> now)
    {
        foreach (var added in InFamily(batch, now.Except(before)))
            batch.AddAddressElement(set, added, goTo: null);
        foreach (var removed in InFamily(batch, before.Except(now)))
            batch.DeleteAddressElement(set, removed);
    }

    private static IEnumerable<IPAddress> InFamily(NftBatch batch, IEnumerable<IPAddress> addresses) =>
        addresses.Where(address => address.AddressFamily == batch.Addresses);

    private static void WriteReceiving(NftBatch batch, TunnelGuard guard)
    {
        batch.AddChain(Receiving);
        AddJump(batch, Receiving, Refuse, rule => rule.SourceNotIn(Members));
        AddJump(batch, Receiving, Refuse, rule =>
        {
            foreach (var end in InFamily(batch, guard.OwnEnds))
                rule.DestinationIsNot(end);
        });
        // Only on bridges: between hosts with several links, a packet may well come by another link than its response takes.
        AddJump(batch, Receiving, Refuse, rule =>
        {
            rule.InputIsBridge();
            rule.SourceIsSpoofed();
        });
    }

    private static void WriteForwarding(NftBatch batch, TunnelGuard guard)
    {
        batch.AddChain(Forwarding);
        batch.AddRule(Forwarding, NftVerdict.Drop, rule => rule.SourceNotIn(Members));
        batch.AddRule(Forwarding, NftVerdict.Drop, rule =>
        {
            rule.InputNamePrefix(NftExpressions.Equal, LinkNames.Common);
            // While keys are rotated, a relay gets packets on the link that has no route. WireGuard has authenticated their source.
            IsOutsideWireGuard(batch, rule);
            rule.SourceIsSpoofed();
        });
        foreach (var bridge in guard.NamedBridges)
        {
            batch.AddRule(Forwarding, NftVerdict.Drop, rule =>
            {
                rule.InputName(NftExpressions.Equal, bridge);
                rule.SourceIsSpoofed();
            });
        }
    }

    /// <summary>The tunnels inside WireGuard use only IPv4.</summary>
    private static void IsOutsideWireGuard(NftBatch batch, NftExpressions rule)
    {
        if (batch.Addresses == TunnelTable.WireGuardRange.BaseAddress.AddressFamily)
            rule.SourceNotIn(TunnelTable.WireGuardRange);
    }

    private static void ToPort(NftExpressions rule, int port)
    {
        rule.HeaderProtocol(NftExpressions.Udp);
        rule.DestinationPort(port);
    }

    private static void ToNode(NftExpressions rule, int port)
    {
        ToPort(rule, port);
        rule.DestinationAddressIn(Ends);
    }

    private static void AddJump(NftBatch batch, string chain, string target, Action<NftExpressions> match) => batch.AddRule(chain, rule =>
    {
        match(rule);
        rule.Jump(target);
    });
}
