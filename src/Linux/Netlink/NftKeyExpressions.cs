using System.Diagnostics;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>The expressions of filters: they look a packet up in an <see cref="NftKeySet"/>, classify it, and count it.</summary>
public static class NftKeyExpressions
{
    private const uint Register = 1, FirstWord = 8, VerdictRegister = 0;
    private const uint LinkHeader = 0, NetworkHeader = 1, TransportHeader = 2;

    extension(NftExpressions rule)
    {
        /// <summary>Continues if the packet is in the set. In a map of verdicts, it follows the verdict.</summary>
        /// <param name="key">Empty: the set's own. Else other properties of the same types.</param>
        public void In(NftKeySet set, params ReadOnlySpan<NftKey> key)
        {
            Load(rule, set, key);
            Lookup(rule, set, isInverted: false);
        }

        public void NotIn(NftKeySet set, params ReadOnlySpan<NftKey> key)
        {
            Load(rule, set, key);
            Lookup(rule, set, isInverted: true);
        }

        /// <summary>The first bits of the source address are in the set, whose elements end in zeros.</summary>
        public void SourcePrefixIn(NftKeySet set, int bits)
        {
            Load(rule, set, []);
            var mask = Enumerable.Range(0, set.Family.Bits() / 8).Select(at => (byte)(0xff00 >> Math.Clamp(bits - (8 * at), 0, 8)));
            if (bits < set.Family.Bits())
                rule.Bitwise([.. mask]);
            Lookup(rule, set, isInverted: false);
        }

        /// <summary>Adds the packet to a set with a timeout, or begins its time again.</summary>
        public void Remember(NftKeySet set, params ReadOnlySpan<NftKey> key)
        {
            Load(rule, set, key);
            using (rule.Expression("dynset"))
            {
                rule.Batch.Attribute(1, set.Name);
                rule.Batch.AttributeBig32(3, 1);
                rule.Batch.AttributeBig32(4, Register);
            }
        }

        /// <summary>For rules of a bridge, which sees all frames.</summary>
        public void Carries(AddressFamily family) => EtherType(rule, family == AddressFamily.InterNetworkV6 ? [0x86, 0xdd] : [8, 0]);

        public void CarriesArp() => EtherType(rule, [8, 6]);

        /// <param name="op"><see cref="NftExpressions.Equal"/> or <see cref="NftExpressions.NotEqual"/>.</param>
        public void IcmpType(AddressFamily family, uint op, byte type)
        {
            rule.Protocol(family.Icmp());
            rule.Payload(TransportHeader, 0, 1, Register);
            rule.Compare(op, [type]);
        }

        /// <summary>For a neighbour advertisement: its target begins with these bytes.</summary>
        public void Advertises(byte[] target)
        {
            rule.Payload(TransportHeader, 8, (uint)target.Length, Register);
            rule.Compare(NftExpressions.Equal, target);
        }

        public void ToPort(byte protocol, int port)
        {
            rule.Protocol(protocol);
            rule.DestinationPort(port);
        }

        /// <summary>The flags of a TCP segment, after the mask, compare so with the value.</summary>
        public void MaskedTcpFlags(byte mask, uint op, byte value)
        {
            rule.Protocol(NftExpressions.Tcp);
            rule.Payload(TransportHeader, 13, 1, Register);
            rule.Bitwise([mask]);
            rule.Compare(op, [value]);
        }

        /// <summary>A fragment other than the first, which has no ports.</summary>
        public void IsLaterFragment(AddressFamily family)
        {
            const byte fragmentHeader = 44;
            if (family == AddressFamily.InterNetwork)
            {
                rule.Payload(NetworkHeader, 6, 2, Register);
            }
            else
            {
                using (rule.Expression("exthdr"))
                {
                    rule.Batch.AttributeBig32(1, Register);
                    rule.Batch.Attribute8(2, fragmentHeader);
                    rule.Batch.AttributeBig32(3, 2);
                    rule.Batch.AttributeBig32(4, 2);
                }
            }

            rule.Bitwise(family == AddressFamily.InterNetwork ? [0x1f, 0xff] : [0xff, 0xf8]);
            rule.Compare(NftExpressions.NotEqual, [0, 0]);
        }

        /// <summary>The packet goes to the side that has opened its connection.</summary>
        public void IsReply()
        {
            rule.Conntrack(1);
            rule.Compare(NftExpressions.Equal, [1]);
        }

        /// <summary>See <see cref="NftCounters"/>.</summary>
        public void Count()
        {
            using (rule.Expression("counter"))
            {
            }
        }
    }

    private static void EtherType(NftExpressions rule, byte[] type)
    {
        rule.Meta(1, Register);
        rule.Compare(NftExpressions.Equal, type);
    }

    private static void Lookup(NftExpressions rule, NftKeySet set, bool isInverted)
    {
        using (rule.Expression("lookup"))
        {
            rule.Batch.Attribute(1, set.Name);
            rule.Batch.AttributeBig32(2, Register);
            if (set.IsVerdictMap)
                rule.Batch.AttributeBig32(3, VerdictRegister);
            if (isInverted)
                rule.Batch.AttributeBig32(5, 1);
        }
    }

    private static void Load(NftExpressions rule, NftKeySet set, ReadOnlySpan<NftKey> key)
    {
        var register = FirstWord;
        foreach (var part in key.IsEmpty ? set.Key.AsSpan() : key)
        {
            var length = part.Length(set.Family);
            if (part is NftKey.InputName or NftKey.OutputName or NftKey.Protocol)
            {
                rule.Meta(part switch { NftKey.InputName => 6, NftKey.OutputName => 7, _ => 16 }, register);
            }
            else
            {
                var (header, offset) = Locate(part, set.Family == AddressFamily.InterNetworkV6);
                rule.Payload(header, offset, (uint)length, register);
            }

            register += (uint)NftKeys.Padded(length) / 4;
        }
    }

    private static (uint Header, uint Offset) Locate(NftKey part, bool isIpv6) => part switch
    {
        NftKey.SourceMac => (LinkHeader, 6),
        NftKey.SourceAddress => (NetworkHeader, isIpv6 ? 8u : 12u),
        NftKey.DestinationAddress => (NetworkHeader, isIpv6 ? 24u : 16u),
        NftKey.SourcePort => (TransportHeader, 0),
        NftKey.DestinationPort => (TransportHeader, 2),
        NftKey.ArpSender => (NetworkHeader, 14),
        _ => throw new UnreachableException(),
    };
}
