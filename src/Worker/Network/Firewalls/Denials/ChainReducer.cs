using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>
/// Reduces a base chain to the rules that deny certain ports or clients, and to the rules before them that make exceptions. The drops
/// that are the firewall's default are left out, in whichever form it has them.
/// </summary>
/// <param name="packet">Has the properties that all connections of the result share, such as their protocol.</param>
internal sealed class ChainReducer(Firewall firewall, FirstPacket packet)
{
    private readonly ConditionReducer conditions = new(firewall, packet);

    /// <summary>A jump for the packet's protocol.</summary>
    internal DenialRule Build(NftChainInfo chain) =>
        new([new(NftField.Protocol, Negated: false, new NftRange([packet.Protocol]))], NftVerdict.Jump)
        {
            Below = UpToLastDenial(Reduce([chain], isMeant: false)),
        };

    private static ImmutableArray<DenialRule> UpToLastDenial(IEnumerable<DenialRule> rules) =>
        rules.Reverse().SkipWhile(rule => !rule.Denies).Reverse().ToList() is [.. var earlier, var last]
            ? [.. earlier, last with { Below = UpToLastDenial(last.Below) }]
            : [];

    private static bool Names(ImmutableArray<NftCondition> found, NftField field) =>
        found.Any(condition => condition.Field == field && !condition.Negated);

    /// <summary>firewalld has its rich rules in these chains. Its other drops are zones' defaults, even with a source.</summary>
    private static bool HasRichRules(NftChainInfo chain) => chain.Name.Split('_')[^1] is "pre" or "deny" or "post";

    /// <param name="path">The chains that lead to the one to reduce, which is the last.</param>
    /// <param name="isMeant">A jump on the path has chosen the ports or the clients, so every drop below it is a denial.</param>
    private List<DenialRule> Reduce(ImmutableArray<NftChainInfo> path, bool isMeant)
    {
        List<DenialRule> reduced = [];
        var rules = firewall.Rules(path[^1]).Where(rule => !Firewall.IsOwn(rule.Comment));
        foreach (var rule in rules.SelectMany(rule => conditions.Reduce(path[^1], rule)).SelectMany(rule => Reduce(path, rule, isMeant)))
        {
            reduced.Add(rule);
            if (rule is { Conditions.IsEmpty: true, Verdict: not NftVerdict.Jump })
                break;
        }

        while (reduced is [.., { Verdict: NftVerdict.Return }])
            reduced.RemoveAt(reduced.Count - 1);
        return reduced;
    }

    private List<DenialRule> Reduce(ImmutableArray<NftChainInfo> path, NftRuleInfo rule, bool isMeant) => rule.Verdict switch
    {
        NftVerdict.Drop when isMeant || IsDenial(path[^1], rule) => [Deny(path, rule)],

        // The rules of other zones follow, which are not for this client. Elsewhere a user may have appended a denial to the default.
        NftVerdict.Drop => path[^1].Table == Firewall.FirewalldTable ? [new(rule.Conditions, NftVerdict.Accept)] : [],
        NftVerdict.Jump => Enter(path, rule, isMeant),
        NftVerdict.Goto => [.. Enter(path, rule, isMeant), new(rule.Conditions, NftVerdict.Return)],
        NftVerdict.Accept or NftVerdict.Return => [new(rule.Conditions, rule.Verdict.Value)],
        _ => [],
    };

    private List<DenialRule> Enter(ImmutableArray<NftChainInfo> path, NftRuleInfo jump, bool isMeant)
    {
        // ufw sends some ports, such as Samba's, straight to its default, to keep them out of its log.
        var target = firewall.Beside(path[^1], jump.Target);
        if (target is null || path.Length > ChainEvaluation.MaxDepth || Firewall.IsOfUfw(target, "skip-to-policy-"))
            return [];
        var namesClients = Names(jump.Conditions, NftField.SourceAddress);
        if (namesClients && target is { Table: Firewall.FirewalldTable, Name: "filter_IN_drop" or "filter_IN_block" })
            return [.. Jump(jump, Reduce(path.Add(target), isMeant: true)), Deny(path, jump)];
        var blocksClients = namesClients && firewall.Rules(target).All(rule => rule.Verdict is null or NftVerdict.Drop);
        return Jump(jump, Reduce(path.Add(target), isMeant || blocksClients || Names(jump.Conditions, NftField.DestinationPort)));
    }

    private static List<DenialRule> Jump(NftRuleInfo jump, List<DenialRule> below)
    {
        var needsChain = below.Count > 0 && (!jump.Conditions.IsEmpty || below.Exists(rule => rule.Verdict == NftVerdict.Return));
        return needsChain ? [new(jump.Conditions, NftVerdict.Jump) { Below = [.. below] }] : below;
    }

    private static bool IsDenial(NftChainInfo chain, NftRuleInfo drop)
    {
        var isSpecific = Names(drop.Conditions, NftField.DestinationPort) || Names(drop.Conditions, NftField.SourceAddress);
        return chain.Table == Firewall.FirewalldTable ? HasRichRules(chain) : isSpecific || Firewall.IsOfUfw(chain, "user-");
    }

    private static DenialRule Deny(ImmutableArray<NftChainInfo> path, NftRuleInfo rule) =>
        new(rule.Conditions, NftVerdict.Drop) { Origin = new(path[^1], rule.Handle) { IsSure = true, Path = path } };
}
