using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>
/// Reduces a rule's conditions to ranges of what differs between connections: the interface, the addresses and the port. A rule with a
/// condition that cannot be repeated is left out. So it denies nothing, and makes no exception from a later denial.
/// </summary>
/// <param name="packet">Decides all other conditions.</param>
internal sealed class ConditionReducer(Firewall firewall, FirstPacket packet)
{
    /// <summary>Each combination of ranges becomes a rule.</summary>
    private const int MaxCombinations = 1024;

    /// <summary>Each negated range takes two of a rule's 128 expressions (NFT_RULE_MAXEXPRS).</summary>
    private const int MaxNegatedRanges = 50;

    private readonly PacketConditions known = new(firewall, packet);

    /// <summary>The rule with such conditions; none if it matches no connection, and one for each verdict of a map.</summary>
    internal IEnumerable<NftRuleInfo> Reduce(NftChainInfo chain, NftRuleInfo rule)
    {
        var isForOthers = rule.Conditions.Any(condition => !Varies(condition) && known.Holds(chain, condition) == false);
        return isForOthers ? [] : WithoutMap(chain, rule).Select(one => WithRanges(chain, one)).OfType<NftRuleInfo>();
    }

    private static bool Varies(NftCondition condition) => condition.Field
        is NftField.InputName or NftField.InputIndex or NftField.SourceAddress or NftField.DestinationAddress or NftField.DestinationPort;

    /// <summary>iptables gives a match without ports this range.</summary>
    private static bool IsEveryPort(NftCondition condition) =>
        condition is { Field: NftField.DestinationPort, Negated: false, Ranges: [{ First: [0, 0], Last: [255, 255] }] };

    private static bool IsTooLong(List<NftCondition> ranged) =>
        ranged.Where(one => !one.Negated).Aggregate(1.0, (product, one) => product * one.Ranges.Length) > MaxCombinations
        || ranged.Where(one => one.Negated).Sum(one => one.Ranges.Length) > MaxNegatedRanges;

    private IEnumerable<NftRuleInfo> WithoutMap(NftChainInfo chain, NftRuleInfo rule)
    {
        if (rule.VerdictMap is not { Set: { } name } map)
            return rule.Verdict is null ? [] : [rule];
        return
            from entry in firewall.Set(chain, name)?.ListRanges() ?? []
            let key = map with { Set = null, Ranges = [entry.Range] }
            select rule with { Conditions = rule.Conditions.Add(key), Verdict = entry.Element.Verdict, Target = entry.Element.Target };
    }

    private NftRuleInfo? WithRanges(NftChainInfo chain, NftRuleInfo rule)
    {
        // A client is taken to be within its rate, or a limit for a public port would close that port.
        var admits = rule.Verdict is NftVerdict.Accept or NftVerdict.Return;
        var fixedOnes = rule.Conditions.Where(condition => !Varies(condition) && !(admits && condition.Field == NftField.Rate));
        if (fixedOnes.Any(condition => known.Holds(chain, condition) != true))
            return null;
        List<NftCondition> ranged = [];
        foreach (var condition in rule.Conditions.Where(condition => Varies(condition) && !IsEveryPort(condition)))
        {
            if (PacketConditions.IsBlockList(rule, condition) || ListRanges(chain, condition) is not { } ranges)
                return null;
            if (ranges.IsEmpty && !condition.Negated)
                return null;
            if (!ranges.IsEmpty)
                ranged.Add(new(condition.Field, condition.Negated, ranges));
        }

        // So long a list, such as a country's addresses, admits the public.
        if (admits && IsTooLong(ranged))
            ranged.RemoveAll(condition => condition.Field == NftField.SourceAddress);
        return IsTooLong(ranged) ? null : rule with { Conditions = [.. ranged] };
    }

    /// <summary>Null if they are not known.</summary>
    private ImmutableArray<NftRange>? ListRanges(NftChainInfo chain, NftCondition condition)
    {
        var stated = condition.Set is { } name ? firewall.Set(chain, name)?.ListRanges().Select(entry => entry.Range) : condition.Ranges;
        if (stated is null)
            return null;
        if (condition.Field is not (NftField.SourceAddress or NftField.DestinationAddress))
            return condition.Mask.IsEmpty ? [.. stated] : null;
        var mask = string.Concat(condition.Mask.Select(part => $"{part:b8}"));
        var isPrefix = !mask.Contains("01", StringComparison.Ordinal);
        return isPrefix ? [.. stated.Select(range => ToAddresses(range, condition.Mask))] : null;
    }

    /// <summary>A rule for a subnet compares the masked address, or only its first bytes.</summary>
    private NftRange ToAddresses(NftRange range, ImmutableArray<byte> mask)
    {
        var indexes = Enumerable.Range(0, packet.Family.Bits() / 8).ToList();
        return new(
            [.. indexes.Select(i => i < range.First.Length ? range.First[i] : byte.MinValue)],
            [.. indexes.Select(i => i < range.Last.Length ? (byte)(range.Last[i] | (i < mask.Length ? ~mask[i] : 0)) : byte.MaxValue)]);
    }
}
