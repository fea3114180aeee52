using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The part of <see cref="RuleSet"/> that admits packets which other machines route to a container's own address.</summary>
internal static class DirectAccessRules
{
    /// <summary>Accepts packets to published ports. Each network that allows direct access jumps to it.</summary>
    internal const string Chain = "direct";

    /// <summary>Replaces the open ports of a family.</summary>
    internal static NetlinkBatch Replace(LinkNames names, AddressFamily family, ImmutableArray<DirectPort> ports)
    {
        var batch = new NftBatch(names.Table, family);
        batch.FlushChain(Chain);
        foreach (var (address, port) in ports)
        {
            batch.AddRule(Chain, NftVerdict.Accept, rule =>
            {
                rule.DestinationIn(new IPNetwork(address, family.Bits()));
                rule.Protocol((byte)port.Protocol);
                rule.DestinationPort(port.Port);
            });
        }

        return batch.Finish();
    }

    /// <summary>Appends the networks' rules to the chain <c>forward</c>, ahead of those that close the bridges.</summary>
    internal static void Write(NftBatch batch, IReadOnlyList<RuledNetwork> networks)
    {
        foreach (var network in networks)
        {
            var mode = network.Settings.ModeOf(batch.Addresses);
            if (mode == GatewayMode.NatUnprotected)
            {
                AddInbound(batch, network, rule => AcceptFromOutside(rule, networks));
            }
            else if (mode == GatewayMode.Routed || network.AllowsDirectRouting)
            {
                AddInbound(batch, network, rule => rule.Jump(Chain));
            }
            else
            {
                foreach (var link in network.Settings.TrustedLinks?.Split(':') ?? [])
                {
                    AddInbound(batch, network, rule =>
                    {
                        rule.InputName(NftExpressions.Equal, link);
                        rule.Jump(Chain);
                    });
                }
            }

            if (mode == GatewayMode.Routed)
            {
                AddInbound(batch, network, rule =>
                {
                    rule.Protocol(batch.Addresses.Icmp());
                    AcceptFromOutside(rule, networks);
                });
            }
        }
    }

    internal static void AddInbound(NftBatch batch, RuledNetwork network, Action<NftExpressions> rest) => batch.AddRule("forward", rule =>
    {
        rule.OutputName(NftExpressions.Equal, network.Bridge);
        rule.InputName(NftExpressions.NotEqual, network.Bridge);
        rest(rule);
    });

    /// <summary>The host's networks stay closed to each other.</summary>
    private static void AcceptFromOutside(NftExpressions rule, IReadOnlyList<RuledNetwork> networks)
    {
        rule.InputNamePrefix(NftExpressions.NotEqual, LinkNames.Common);
        foreach (var named in networks.Where(other => other.Settings.Name is not null))
            rule.InputName(NftExpressions.NotEqual, named.Bridge);
        rule.Verdict(NftVerdict.Accept);
    }
}
