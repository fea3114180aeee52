using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The advertised address that a router translates to one of this host. Many routers lack hairpinning (RFC 4787), so the host
/// translates the address for its own processes and containers. It takes only its published ports and those of its proxy: the
/// router may send other ports to other machines. Any thread may set the parts.
/// </summary>
internal sealed class PublicAddress
{
    internal const string Chain = "public";

    private volatile Translation? translation;
    private volatile IReadOnlyList<int> proxyPorts = [];

    /// <summary>Differs whenever the rules do.</summary>
    internal string Key => translation is { } known ? $"{known.Advertised} {known.Bound} {string.Join(' ', proxyPorts)}" : "";

    /// <param name="bound">Null: the host has the advertised address itself.</param>
    internal void Use(string advertised, string? bound) =>
        translation = IPAddress.TryParse(advertised, out var outer) && IPAddress.TryParse(bound, out var inner) ? new(outer, inner) : null;

    internal void UseProxyPorts(IReadOnlyList<int> ports) => proxyPorts = ports;

    /// <summary>Replaces the chain in the IPv4 table of <see cref="RuleSet"/>.</summary>
    internal NetlinkBatch Replace(LinkNames names)
    {
        var batch = new NftBatch(names.Table);
        batch.FlushChain(Chain);
        if (translation is not { Advertised.AddressFamily: System.Net.Sockets.AddressFamily.InterNetwork } known)
            return batch.Finish();
        batch.AddRule(Chain, NftVerdict.Return, rule => rule.DestinationIsNot(known.Advertised));
        batch.AddRule(Chain, rule => rule.ProtocolAndPortVerdict(RuleSet.Ports));
        foreach (var port in proxyPorts)
        {
            batch.AddRule(Chain, rule =>
            {
                rule.Protocol(NftExpressions.Tcp);
                rule.DestinationPort(port);
                rule.RewriteTo(known.Bound, port: null);
            });
        }

        return batch.Finish();
    }

    private sealed record Translation(IPAddress Advertised, IPAddress Bound);
}
