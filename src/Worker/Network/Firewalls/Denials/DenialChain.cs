using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>The rules of one base chain of a firewall that deny connections of one family, with the exceptions before them.</summary>
/// <param name="Rules">A jump for each protocol that has a denial.</param>
internal sealed record DenialChain(NftChainInfo Base, AddressFamily Family, ImmutableArray<DenialRule> Rules)
{
    internal static ImmutableArray<byte> Protocols { get; } = [NftExpressions.Tcp, NftExpressions.Udp];

    internal IEnumerable<DenialRule> AllRules => Rules.SelectMany(rule => rule.All);

    /// <inheritdoc cref="DenialRule.Key"/>
    internal string Key => $"{Family} {Base.Table} {string.Join(';', Rules.Select(rule => rule.Key))}";

    /// <summary>The chains that would deny connections to the host itself. Most firewalls have none.</summary>
    internal static ImmutableArray<DenialChain> OfInput(Firewall firewall) =>
        List(firewall, NftHook.Input, new("", "", NftExpressions.Tcp));

    /// <param name="packet">Says by which interface the connections leave, and whether they were rewritten.</param>
    internal static ImmutableArray<DenialChain> List(Firewall firewall, NftHook hook, FirstPacket packet) =>
    [
        .. from family in IpFamilies.Both
           from chain in firewall.BaseChains(hook, family)
           let rules = Protocols.Select(protocol => new ChainReducer(firewall, packet with { Protocol = protocol, Family = family }))
               .Select(reducer => reducer.Build(chain)).Where(rule => rule.Denies).ToImmutableArray()
           where !rules.IsEmpty
           select new DenialChain(chain, family, rules),
    ];

    /// <summary>The firewall's rule that denies the connection; null if it passes.</summary>
    internal FirewallDrop? Find(FirstPacket packet) => packet.Family == Family ? DenialRule.Decide(Rules, packet)?.Origin : null;
}
