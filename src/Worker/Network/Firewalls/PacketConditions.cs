using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>Evaluates the conditions of a firewall's rules for one packet.</summary>
internal sealed class PacketConditions(Firewall firewall, FirstPacket packet)
{
    /// <summary>The beginning of the names of sets that are written inside a rule.</summary>
    private const string Anonymous = "__";

    /// <summary>A named set of clients that a rule drops can have a million addresses, and is not worth reading.</summary>
    internal static bool IsBlockList(NftRuleInfo rule, NftCondition condition) => rule.Verdict == NftVerdict.Drop
        && condition is { Field: NftField.SourceAddress, Negated: false, Set: { } name }
        && !name.StartsWith(Anonymous, StringComparison.Ordinal);

    /// <summary>Null: no condition fails, and one cannot be evaluated.</summary>
    internal bool? Matches(NftChainInfo chain, NftRuleInfo rule)
    {
        bool? all = true;
        foreach (var condition in rule.Conditions)
        {
            var holds = IsBlockList(rule, condition) ? null : Holds(chain, condition);
            if (holds is null)
                all = null;
            else if (holds == false)
                return false;
        }

        return all;
    }

    /// <summary>Null: it cannot be evaluated.</summary>
    internal bool? Holds(NftChainInfo chain, NftCondition condition) => Contains(chain, condition) ^ condition.Negated;

    /// <summary>The value that the condition compares; null if it is not known.</summary>
    internal byte[]? Load(NftCondition condition)
    {
        var value = packet.Load(condition.Field);
        for (var i = 0; value is not null && i < Math.Min(value.Length, condition.Mask.Length); i++)
            value[i] &= condition.Mask[i];
        return value;
    }

    private bool? Contains(NftChainInfo chain, NftCondition condition)
    {
        // Clients and tunnels send from ports above 1023, so a rule for a server's replies, such as NTP's, is not for them.
        if (condition is { Field: NftField.SourcePort, Set: null, Mask.IsEmpty: true } && condition.Ranges.All(range => range.Last[0] < 4))
            return false;
        if (Load(condition) is not { } value)
            return null;
        if (condition.Set is null)
            return condition.Ranges.Any(range => range.Contains(value));
        return firewall.Set(chain, condition.Set) is { } set ? set.Lookup(value) is not null : null;
    }
}
