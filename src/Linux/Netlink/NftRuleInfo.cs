using System.Collections.Immutable;

namespace Orchestrator.Linux.Netlink;

/// <summary>The property of a packet that a condition compares. <see cref="Other"/>: one that this program does not read.</summary>
public enum NftField
{
    Other,
    InputName,
    InputIndex,
    OutputName,
    Family,
    Protocol,
    SourceAddress,
    DestinationAddress,

    /// <summary>The kind of the destination address, RTN_* of <c>linux/rtnetlink.h</c>.</summary>
    DestinationType,
    SourcePort,
    DestinationPort,

    /// <summary>The source port and the destination port in one value.</summary>
    BothPorts,
    TcpFlags,
    ConnectionState,
    ConnectionStatus,

    /// <summary>One byte: 1 if IPsec has decrypted the packet.</summary>
    IpsecPath,

    /// <summary>A limit on the packets or connections, of all clients or of each. It has no value.</summary>
    Rate,
}

/// <summary>A range of register values, both ends included. The kernel compares them byte by byte.</summary>
public sealed record NftRange(ImmutableArray<byte> First, ImmutableArray<byte> Last)
{
    public NftRange(ImmutableArray<byte> only)
        : this(only, only)
    {
    }

    /// <summary>Compares the beginning of a longer value, as rules do for prefixes of names and addresses.</summary>
    public bool Contains(ReadOnlySpan<byte> value) => value.Length >= First.Length
        && value[..First.Length].SequenceCompareTo(First.AsSpan()) >= 0 && value[..First.Length].SequenceCompareTo(Last.AsSpan()) <= 0;
}

/// <summary>A condition of a rule: the field, after the mask, is in one of the ranges or in the set.</summary>
public sealed record NftCondition(NftField Field, bool Negated, params ImmutableArray<NftRange> Ranges)
{
    /// <summary>A condition that this program cannot evaluate.</summary>
    public static NftCondition Unknown { get; } = new(NftField.Other, Negated: false);

    /// <summary>A limit, which depends on earlier packets.</summary>
    public static NftCondition Limit { get; } = new(NftField.Rate, Negated: false);

    /// <summary>Empty: all bits count.</summary>
    public ImmutableArray<byte> Mask { get; init; } = [];

    /// <summary>The name of a set in the rule's table, in place of ranges.</summary>
    public string? Set { get; init; }
}

/// <summary>A rule. Its conditions must all hold.</summary>
/// <param name="Comment">The text by which its owner recognises it.</param>
/// <param name="Verdict">Null: the packet goes on to the next rule, unless <see cref="VerdictMap"/> has a verdict for it.</param>
/// <param name="Target">The chain of a jump or goto.</param>
public sealed record NftRuleInfo(ulong Handle, string Comment, ImmutableArray<NftCondition> Conditions, NftVerdict? Verdict, string Target)
{
    /// <summary>The field and the map in which the rule looks up its verdict.</summary>
    public NftCondition? VerdictMap { get; init; }

    /// <summary>Whether the rule writes the packet to a log.</summary>
    public bool Logs { get; init; }
}
