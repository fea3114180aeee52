using System.Buffers.Binary;
using System.Diagnostics;

namespace Orchestrator.Linux.Netlink;

/// <summary>Expressions that repeat the conditions of other programs' rules, or that stand among those rules.</summary>
public readonly partial struct NftExpressions
{
    /// <summary>
    /// The condition holds for the packet as its client has sent it, before its destination was rewritten. The table must be of one family.
    /// </summary>
    /// <param name="condition">Without a mask and a set. It has one range, unless it is negated.</param>
    public void OriginalMatches(NftCondition condition)
    {
        foreach (var range in condition.Ranges)
        {
            LoadOriginal(condition.Field);
            CompareRange(condition.Negated ? NotEqual : Equal, range);
        }
    }

    /// <summary>The connection's destination was not rewritten.</summary>
    /// <param name="forIptables">Uses iptables' own match, because iptables refuses a table with an expression that it lacks.</param>
    public void DestinationWasKept(bool forIptables)
    {
        if (!forIptables)
        {
            Conntrack(2);
            Mask(XtMatchReader.StatusRewritten);
            Compare(Equal, [0, 0, 0, 0]);
            return;
        }

        const int matchFlags = 146, invertFlags = 148, states = 150, byState = 1;
        var info = new byte[168]; // struct xt_conntrack_mtinfo3
        (info[matchFlags], info[invertFlags]) = (byState, byState);
        BinaryPrimitives.WriteUInt16LittleEndian(info.AsSpan(states), XtMatchReader.StateRewritten);
        IptablesMatch("conntrack", info, revision: 3);
    }

    /// <summary>Counts the packets that get this far in the rule.</summary>
    public void CountPackets()
    {
        using (Expression("counter"))
        {
        }
    }

    private void LoadOriginal(NftField field)
    {
        switch (field)
        {
            case NftField.InputIndex: Meta(4, Register); break;
            case NftField.InputName: Meta(6, Register); break;
            case NftField.Protocol: Meta(16, Register); break;
            case NftField.SourceAddress: LoadSourceAddress(); break;
            case NftField.DestinationAddress: Original(IsIpv6 ? 22u : 20u, Register); break;
            case NftField.DestinationPort: Original(12, Register); break;
            default: throw new UnreachableException();
        }
    }

    private void CompareRange(uint op, NftRange range)
    {
        if (range.First.SequenceEqual(range.Last))
        {
            Compare(op, range.First.AsSpan());
            return;
        }

        using (Expression("range"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, op);
            using (batch.Open(3, flagged: true))
                batch.Attribute(1, range.First.AsSpan());
            using (batch.Open(4, flagged: true))
                batch.Attribute(1, range.Last.AsSpan());
        }
    }
}
