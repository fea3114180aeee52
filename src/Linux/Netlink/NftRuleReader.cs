using System.Collections.Immutable;
using static Orchestrator.Linux.Netlink.NftAttributes;

namespace Orchestrator.Linux.Netlink;

/// <summary>Reads the expressions of a rule, <c>linux/netfilter/nf_tables.h</c>.</summary>
internal sealed class NftRuleReader
{
    private const uint VerdictRegister = 0;
    private const uint Inverted = 1;

    private readonly ImmutableArray<NftCondition>.Builder conditions = ImmutableArray.CreateBuilder<NftCondition>();
    private NftRuleInfo rule = new(0, "", [], null, "");

    /// <summary>The last field that was loaded, and its register. A key of several fields begins in an earlier register.</summary>
    private (NftField Field, uint? Register, ImmutableArray<byte> Mask) loaded = (NftField.Other, null, []);

    /// <summary>The table has only IPv6 packets, or the rule has selected them.</summary>
    private bool isIpv6;

    /// <summary>Returns the rule without its handle, and without a comment in its user data.</summary>
    internal static NftRuleInfo Read(ReadOnlySpan<byte> expressions, NftFamily family = NftFamily.Ipv4)
    {
        var reader = new NftRuleReader { isIpv6 = family == NftFamily.Ipv6 };
        var list = new NetlinkReader(expressions);
        while (list.NextAttribute(out _, out var expression))
            reader.Take(Text(expression, 1), NetlinkReader.Find(expression, 2));
        return reader.rule with { Conditions = reader.conditions.ToImmutable() };
    }

    private void Take(string name, ReadOnlySpan<byte> data)
    {
        switch (name)
        {
            case "counter" or "notrack" or "last":
                break;
            case "meta" or "ct" or "payload" or "fib":
                // Without a destination register the expression changes the packet, for example its mark.
                if (Number(data, 1) is { } register)
                    loaded = (FieldOf(name, data), register, []);
                break;
            case "bitwise":
                var isMask = Number(data, 6) is null or 0 && !Value(data, 5).ContainsAnyExcept((byte)0) && loaded.Mask.IsEmpty;
                loaded = (isMask ? FieldIn(Number(data, 1)) : NftField.Other, Number(data, 2), [.. Value(data, 4)]);
                break;
            case "cmp":
                Compare(Number(data, 1), Number(data, 2), [.. Value(data, 3)]);
                break;
            case "range":
                conditions.Add(
                    Condition(Number(data, 1), Number(data, 2) == Inverted, new NftRange([.. Value(data, 3)], [.. Value(data, 4)])));
                break;
            case "lookup":
                Lookup(data);
                break;
            case "immediate" when Number(data, 1) == VerdictRegister:
                var (verdict, target) = Verdict(data, 2);
                rule = rule with { Verdict = verdict, Target = target };
                break;
            case "immediate":
                loaded = (NftField.Other, null, []);
                break;
            case "match" when Text(data, 1) == "comment":
                // iptables-restore writes the comment that iptables-save has printed as a match.
                var text = NetlinkReader.Find(data, 3);
                rule = rule with { Comment = NetlinkReader.Text(text.IndexOf((byte)0) is >= 0 and var end ? text[..(end + 1)] : text) };
                break;
            case "match":
                conditions.AddRange(XtMatchReader.Read(Text(data, 1), Number(data, 2) ?? 0, NetlinkReader.Find(data, 3)));
                break;
            case "log" or "reject" or "queue":
                Act(name);
                break;
            case "target":
                Act(Text(data, 1));
                break;
            default:
                loaded = (NftField.Other, null, []);
                conditions.Add(name is "limit" or "connlimit" or "dynset" ? NftCondition.Limit : NftCondition.Unknown);
                break;
        }
    }

    private NftField FieldOf(string name, ReadOnlySpan<byte> data) =>
        (name, Number(data, 2), Number(data, 3), Number(data, 4)) switch
    {
        ("meta", 4, _, _) => NftField.InputIndex,
        ("meta", 6, _, _) => NftField.InputName,
        ("meta", 7, _, _) => NftField.OutputName,
        ("meta", 15, _, _) => NftField.Family,
        ("meta", 16, _, _) => NftField.Protocol,
        ("meta", 25, _, _) => NftField.IpsecPath,
        ("ct", 0, _, _) => NftField.ConnectionState,
        ("ct", 2, _, _) => NftField.ConnectionStatus,
        ("fib", 3, 2, _) => NftField.DestinationType,

        // Header, offset and length.
        ("payload", 1, 6, 1) when isIpv6 => NftField.Protocol,
        ("payload", 1, 8, <= 16) when isIpv6 => NftField.SourceAddress,
        ("payload", 1, 24, <= 16) when isIpv6 => NftField.DestinationAddress,
        ("payload", 1, _, _) when isIpv6 => NftField.Other,
        ("payload", 1, 9, 1) => NftField.Protocol,
        ("payload", 1, 12, <= 4) => NftField.SourceAddress,
        ("payload", 1, 16, <= 4) => NftField.DestinationAddress,
        ("payload", 2, 0, 4) => NftField.BothPorts,
        ("payload", 2, 0, 2) => NftField.SourcePort,
        ("payload", 2, 2, 2) => NftField.DestinationPort,
        ("payload", 2, 13, 1) => NftField.TcpFlags,
        _ => NftField.Other,
    };

    /// <summary>Takes a statement of nf_tables, or a target of iptables.</summary>
    private void Act(string action)
    {
        if (action is "log" or "LOG" or "NFLOG")
        {
            rule = rule with { Logs = true };
        }
        else if (action is "reject" or "REJECT")
        {
            rule = rule with { Verdict = NftVerdict.Drop };
        }
        else if (action is "queue" or "NFQUEUE")
        {
            // A program decides, and it may accept.
            conditions.Add(NftCondition.Unknown);
            rule = rule with { Verdict = NftVerdict.Accept };
        }
    }

    /// <param name="operation">enum nft_cmp_ops: ==, !=, &lt;, &lt;=, &gt;, &gt;=.</param>
    private void Compare(uint? register, uint? operation, ImmutableArray<byte> value)
    {
        isIpv6 |= FieldIn(register) == NftField.Family && operation == 0 && value is [(byte)NftFamily.Ipv6];
        // iptables and nft compare two ports at once, as in ufw's rule for DHCP. The destination alone can rule a packet out.
        if (FieldIn(register) == NftField.BothPorts && operation == 0 && loaded.Mask.IsEmpty && value.Length == 4)
            conditions.Add(new NftCondition(NftField.DestinationPort, Negated: false, new NftRange([value[2], value[3]])));
        NftRange range = operation switch
        {
            2 or 5 => new(value, [.. value.Select(_ => byte.MaxValue)]),
            3 or 4 => new([.. value.Select(_ => byte.MinValue)], value),
            _ => new(value),
        };
        conditions.Add(Condition(register, negated: operation is 1 or 2 or 4, range));
    }

    private void Lookup(ReadOnlySpan<byte> data)
    {
        var lookup = Condition(Number(data, 2), Number(data, 5) == Inverted) with { Set = Text(data, 1) };
        var destination = Number(data, 3);
        if (destination == VerdictRegister)
        {
            rule = rule with { VerdictMap = lookup };
            return;
        }

        conditions.Add(lookup);
        if (destination is not null)
            loaded = (NftField.Other, null, []);
    }

    private NftCondition Condition(uint? register, bool negated, params ImmutableArray<NftRange> ranges) =>
        new(FieldIn(register), negated, ranges) { Mask = loaded.Mask };

    private NftField FieldIn(uint? register) => register == loaded.Register ? loaded.Field : NftField.Other;
}
