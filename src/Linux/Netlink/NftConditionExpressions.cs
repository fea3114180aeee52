using System.Buffers.Binary;
using System.Diagnostics;

namespace Orchestrator.Linux.Netlink;

/// <summary>Expressions that repeat the conditions of other programs' rules, or that stand among those rules.</summary>
public static class NftConditionExpressions
{
    private const uint Register = 1;

    /// <summary>
    /// The condition holds for the packet as its client has sent it, before its destination was rewritten. The table must be of one family.
    /// </summary>
    /// <param name="condition">Without a mask and a set. It has one range, unless it is negated.</param>
    public static void OriginalMatches(this NftExpressions rule, NftCondition condition)
    {
        foreach (var range in condition.Ranges)
        {
            LoadOriginal(rule, condition.Field);
            CompareRange(rule, condition.Negated ? NftExpressions.NotEqual : NftExpressions.Equal, range);
        }
    }

    /// <summary>The connection's destination was not rewritten.</summary>
    /// <param name="forIptables">Uses iptables' own match, because iptables refuses a table with an expression that it lacks.</param>
    public static void DestinationWasKept(this NftExpressions rule, bool forIptables)
    {
        if (!forIptables)
        {
            rule.Conntrack(2);
            rule.Bitwise(BitConverter.GetBytes(XtMatchReader.StatusRewritten));
            rule.Compare(NftExpressions.Equal, [0, 0, 0, 0]);
            return;
        }

        const int matchFlags = 146, invertFlags = 148, states = 150, byState = 1;
        var info = new byte[168]; // struct xt_conntrack_mtinfo3
        (info[matchFlags], info[invertFlags]) = (byState, byState);
        BinaryPrimitives.WriteUInt16LittleEndian(info.AsSpan(states), XtMatchReader.StateRewritten);
        rule.IptablesMatch("conntrack", info, revision: 3);
    }

    private static void LoadOriginal(NftExpressions rule, NftField field)
    {
        switch (field)
        {
            case NftField.InputIndex: rule.Meta(4, Register); break;
            case NftField.InputName: rule.Meta(6, Register); break;
            case NftField.Protocol: rule.Meta(16, Register); break;
            case NftField.SourceAddress: rule.LoadSourceAddress(); break;
            case NftField.DestinationAddress: rule.LoadOriginalAddress(); break;
            case NftField.DestinationPort: rule.Original(12, Register); break;
            default: throw new UnreachableException();
        }
    }

    private static void CompareRange(NftExpressions rule, uint op, NftRange range)
    {
        if (range.First.SequenceEqual(range.Last))
        {
            rule.Compare(op, range.First.AsSpan());
            return;
        }

        using (rule.Expression("range"))
        {
            rule.Batch.AttributeBig32(1, Register);
            rule.Batch.AttributeBig32(2, op);
            using (rule.Batch.Open(3, flagged: true))
                rule.Batch.Attribute(1, range.First.AsSpan());
            using (rule.Batch.Open(4, flagged: true))
                rule.Batch.Attribute(1, range.Last.AsSpan());
        }
    }
}
