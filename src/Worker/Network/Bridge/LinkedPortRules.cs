using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The part of <see cref="RuleSet"/> that admits connections between linked containers. Links have only IPv4.</summary>
internal static class LinkedPortRules
{
    /// <summary>Each network that separates its containers jumps to it.</summary>
    internal const string Chain = "linked";

    internal static NetlinkBatch Replace(LinkNames names, ImmutableArray<LinkedPort> ports)
    {
        var batch = new NftBatch(names.Table, AddressFamily.InterNetwork);
        batch.FlushChain(Chain);
        foreach (var (_, client, server, port) in ports)
        {
            batch.AddRule(Chain, NftVerdict.Accept, rule =>
            {
                rule.SourceIn(new IPNetwork(client.Address, AddressFamily.InterNetwork.Bits()));
                rule.DestinationIn(new IPNetwork(server.Address, AddressFamily.InterNetwork.Bits()));
                rule.Protocol((byte)port.Protocol);
                rule.DestinationPort(port.Port);
            });
        }

        return batch.Finish();
    }
}
