using System.Buffers.Binary;
using System.Collections.Immutable;

namespace Orchestrator.Linux.Netlink;

/// <summary>
/// Reads the matches that iptables-nft leaves to iptables' extensions. Their structures, <c>linux/netfilter/xt_*.h</c>, are in host order.
/// </summary>
internal static class XtMatchReader
{
    /// <summary>The offset of the flags in struct xt_policy_info, after four elements.</summary>
    internal const int PolicyFlags = 304;

    /// <summary>XT_POLICY_MATCH_IN.</summary>
    internal const byte PolicyInbound = 1;

    /// <summary>A rewritten destination, among the states of iptables and in the status of nf_tables.</summary>
    internal const int StateRewritten = 1 << 7, StatusRewritten = 1 << 5;

    /// <summary>The flag of a conntrack match that was written as <c>-m state</c>.</summary>
    private const int StateAlias = 1 << 13;

    private const int PolicyNone = 4;
    private const int StateNew = 8;

    internal static ImmutableArray<NftCondition> Read(string name, uint revision, ReadOnlySpan<byte> info) => (name, revision) switch
    {
        ("tcp", 0) when info.Length >= 12 => [.. Ports(info, inverted: info[11]), .. TcpHeader(info)],
        ("udp", 0) when info.Length >= 9 => Ports(info, inverted: info[8]),
        ("multiport", 1) when info.Length >= 48 && info[0] == 1 => [DestinationPorts(info)],
        ("state", 0) when info.Length >= 4 => [State(Word(info, 0), negated: false)],
        ("conntrack", 2 or 3) when info.Length >= 152 && (Word(info, 146) & ~StateAlias) == 1 =>
            [State(Word(info, 150), negated: Word(info, 148) == 1)],
        ("addrtype", 1) when info.Length >= 8 && Word(info, 0) == 0 && Word(info, 4) is 0 or 2 =>
            [DestinationTypes(Word(info, 2), negated: Word(info, 4) == 2)],
        ("policy", 0) when info.Length >= PolicyFlags + 4 && (info[PolicyFlags] & PolicyInbound) != 0 => Policy(info),
        ("limit" or "hashlimit" or "connlimit" or "recent", _) => [NftCondition.Limit],
        _ => [NftCondition.Unknown],
    };

    /// <summary>struct xt_tcp and struct xt_udp begin with the ranges of source and destination ports.</summary>
    private static ImmutableArray<NftCondition> Ports(ReadOnlySpan<byte> info, byte inverted)
    {
        var destination = new NftCondition(NftField.DestinationPort, (inverted & 2) != 0, PortRange(Word(info, 4), Word(info, 6)));
        var hasSource = Word(info, 0) != 0 || Word(info, 2) != ushort.MaxValue;
        return hasSource
            ? [destination, new(NftField.SourcePort, (inverted & 1) != 0, PortRange(Word(info, 0), Word(info, 2)))]
            : [destination];
    }

    /// <summary>struct xt_tcp goes on with an option, a mask of flags, and the flags that must be set.</summary>
    private static ImmutableArray<NftCondition> TcpHeader(ReadOnlySpan<byte> info) => (info[8], info[9]) switch
    {
        (0, 0) => [],
        (0, var mask) => [new(NftField.TcpFlags, (info[11] & 4) != 0, new NftRange([info[10]])) { Mask = [mask] }],
        _ => [NftCondition.Unknown],
    };

    /// <summary>struct xt_multiport_v1: a port with a flag begins a range, which the next port ends.</summary>
    private static NftCondition DestinationPorts(ReadOnlySpan<byte> info)
    {
        const int ports = 2, flags = 32, invert = 47, maxPorts = 15;
        var ranges = ImmutableArray.CreateBuilder<NftRange>();
        var next = 0;
        while (next < Math.Min((int)info[1], maxPorts))
        {
            var last = next + (info[flags + next] == 0 ? 0 : 1);
            ranges.Add(PortRange(Word(info, ports + (2 * next)), Word(info, ports + (2 * last))));
            next = last + 1;
        }

        return new(NftField.DestinationPort, info[invert] != 0, ranges.ToImmutable());
    }

    /// <summary>iptables counts a rewritten destination among the states; nf_tables has it in the status.</summary>
    private static NftCondition State(int states, bool negated)
    {
        var (field, bits) = (states & (StateNew | StateRewritten)) == StateRewritten
            ? (NftField.ConnectionStatus, StatusRewritten)
            : (NftField.ConnectionState, states);
        return new(field, !negated, new NftRange([0, 0, 0, 0])) { Mask = [(byte)bits, 0, 0, 0] };
    }

    /// <param name="types">A bit for each RTN_* number.</param>
    private static NftCondition DestinationTypes(int types, bool negated) => new(
        NftField.DestinationType, negated,
        [.. Enumerable.Range(0, 16).Where(type => (types >> type & 1) != 0).Select(type => new NftRange([(byte)type, 0, 0, 0]))]);

    private static ImmutableArray<NftCondition> Policy(ReadOnlySpan<byte> info)
    {
        var decrypted = new NftCondition(NftField.IpsecPath, (info[PolicyFlags] & PolicyNone) != 0, new NftRange([1]));
        return info[..PolicyFlags].ContainsAnyExcept((byte)0) ? [decrypted, NftCondition.Unknown] : [decrypted];
    }

    private static NftRange PortRange(int first, int last) => new([(byte)(first >> 8), (byte)first], [(byte)(last >> 8), (byte)last]);

    private static int Word(ReadOnlySpan<byte> info, int offset) => BinaryPrimitives.ReadUInt16LittleEndian(info[offset..]);
}
