using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>
/// The expressions of one rule, in the order the kernel evaluates them, <c>linux/netfilter/nf_tables.h</c>.
/// Values pass through registers: 1 is 16 bytes wide, 8 and 9 are its first two words.
/// </summary>
public readonly partial struct NftExpressions(NetlinkBatch batch, AddressFamily family)
{
    private const uint Register = 1;
    private const uint SecondWord = 9;
    private const uint VerdictRegister = 0;
    private const uint LinkHeader = 0;
    private const uint NetworkHeader = 1;
    private const uint TransportHeader = 2;
    private const uint ConnectionMark = 3;
    private const int NameLength = 16;

    public const uint Equal = 0;
    public const uint NotEqual = 1;
    public const byte Icmp = 1;
    public const byte Tcp = 6;
    public const byte Udp = 17;
    public const byte Esp = 50;
    public const byte Icmp6 = 58;

    internal NetlinkBatch Batch => batch;

    public void InputName(uint op, string name) => Name(6, op, name);

    public void OutputName(uint op, string name) => Name(7, op, name);

    /// <summary>All interfaces whose name begins with the prefix.</summary>
    public void InputNamePrefix(uint op, string prefix) => NamePrefix(6, op, prefix);

    public void OutputNamePrefix(uint op, string prefix) => NamePrefix(7, op, prefix);

    public void Protocol(byte protocol)
    {
        Meta(16, Register);
        Compare(Equal, [protocol]);
    }

    public void DestinationPort(int port)
    {
        Payload(TransportHeader, 2, 2, Register);
        Compare(Equal, [(byte)(port >> 8), (byte)port]);
    }

    /// <summary>The destination is one of this host's own addresses.</summary>
    public void DestinationIsLocal() => IsLocal(2);

    /// <summary>The source is one of this host's own addresses.</summary>
    public void SourceIsLocal() => IsLocal(1);

    /// <summary>The address is the packet's next hop.</summary>
    public void NextHopIs(IPAddress address)
    {
        using (Expression("rt"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, address.AddressFamily == AddressFamily.InterNetworkV6 ? 2u : 1u);
        }

        Compare(Equal, address.GetAddressBytes());
    }

    /// <summary>Established or related.</summary>
    public void Established()
    {
        Conntrack(0);
        Mask(2 | 4);
        Compare(NotEqual, [0, 0, 0, 0]);
    }

    /// <summary>The connection's first packet.</summary>
    public void IsNew()
    {
        Conntrack(0);
        Mask(8);
        Compare(NotEqual, [0, 0, 0, 0]);
    }

    /// <summary>Marks the connection with the last four bytes of the MAC that the frame came from.</summary>
    public void MarkConnectionBySender()
    {
        Payload(LinkHeader, 8, 4, Register);
        using (Expression("ct"))
        {
            batch.AttributeBig32(2, ConnectionMark);
            batch.AttributeBig32(4, Register);
        }
    }

    /// <summary>Gives the packet its connection's mark, if there is one.</summary>
    public void MarkByConnection()
    {
        Conntrack(ConnectionMark);
        Compare(NotEqual, [0, 0, 0, 0]);
        SetMark();
    }

    public void ClearMark()
    {
        Immediate(Register, [0, 0, 0, 0]);
        SetMark();
    }

    /// <summary>The connection's destination was rewritten, as it is for published ports.</summary>
    public void DestinationWasRewritten()
    {
        Conntrack(2);
        Mask(1 << 5);
        Compare(NotEqual, [0, 0, 0, 0]);
    }

    /// <summary>Looks up protocol and destination port in the map and follows the verdict found there.</summary>
    public void ProtocolAndPortVerdict(string map)
    {
        Meta(16, Register);
        Payload(TransportHeader, 2, 2, SecondWord);
        Lookup(map, VerdictRegister);
    }

    /// <summary>Looks up the destination's address in the map and follows the verdict found there.</summary>
    public void DestinationVerdict(string map)
    {
        LoadDestinationAddress();
        Lookup(map, VerdictRegister);
    }

    /// <summary>Continues only if protocol and destination port are in the set.</summary>
    public void ProtocolAndPortIn(string set)
    {
        Meta(16, Register);
        Payload(TransportHeader, 2, 2, SecondWord);
        Lookup(set);
    }

    /// <summary>Continues only if destination address, protocol and destination port are in the set.</summary>
    public void DestinationProtocolAndPortIn(string set)
    {
        LoadDestinationAddress();
        Meta(16, AfterAddress);
        Payload(TransportHeader, 2, 2, AfterAddress + 1);
        Lookup(set);
    }

    public void Reject(byte protocol)
    {
        using (Expression("reject"))
        {
            batch.AttributeBig32(1, protocol == Tcp ? 1u : 0u);
            batch.Attribute8(2, protocol == Tcp ? (byte)0 : PortUnreachable);
        }
    }

    public void Masquerade()
    {
        using (Expression("masq"))
        {
        }
    }

    public void Verdict(NftVerdict verdict)
    {
        using (Expression("immediate"))
        {
            batch.AttributeBig32(1, VerdictRegister);
            using (batch.Open(2, flagged: true))
            using (batch.Open(2, flagged: true))
                batch.AttributeBig32(1, (uint)verdict);
        }
    }

    /// <summary>Sends the connection to the map's next address in turn.</summary>
    /// <param name="mapId">The id of an anonymous map in the same batch.</param>
    /// <param name="port">Null: unchanged.</param>
    public void BalanceTo(string map, uint? mapId, int count, int? port)
    {
        TakeNext(map, mapId, count);
        DestinationNat(port);
    }

    /// <summary>As <see cref="BalanceTo"/>, over a map whose values are an address and a port.</summary>
    public void BalanceToEndpoints(string map, uint mapId, int count)
    {
        TakeNext(map, mapId, count);
        DestinationNatFromRegister(hasPort: true);
    }

    /// <param name="address">The new destination.</param>
    /// <param name="port">Null: unchanged.</param>
    public void RewriteTo(IPAddress address, int? port)
    {
        Immediate(Register, address.GetAddressBytes());
        WithFamily(address.AddressFamily).DestinationNat(port);
    }

    /// <summary>Rewrites the destination to the address that the map has for it. See <see cref="NftBatch.AddRewriteMap"/>.</summary>
    public void RewriteByMap(string map)
    {
        LoadDestinationAddress();
        Lookup(map, Register);
        DestinationNat(port: null);
    }

    public void RewriteSourceTo(IPAddress address)
    {
        Immediate(Register, address.GetAddressBytes());
        using (Expression("nat"))
        {
            batch.AttributeBig32(1, 0);
            batch.AttributeBig32(2, address.AddressFamily.Number());
            batch.AttributeBig32(3, Register);
        }
    }

    /// <summary>
    /// Continues only if the register's value is in the set. With a map, the value found there goes into the other register.
    /// </summary>
    private void Lookup(string set, uint? into = null)
    {
        using (Expression("lookup"))
        {
            batch.Attribute(1, set);
            batch.AttributeBig32(2, Register);
            if (into is { } register)
                batch.AttributeBig32(3, register);
        }
    }

    private void IsLocal(uint side)
    {
        using (Expression("fib"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, 3);
            batch.AttributeBig32(3, side);
        }

        Compare(Equal, BitConverter.GetBytes(2u));
    }

    private void SetMark()
    {
        using (Expression("meta"))
        {
            batch.AttributeBig32(2, 3);
            batch.AttributeBig32(3, Register);
        }
    }

    private void TakeNext(string map, uint? mapId, int count)
    {
        using (Expression("numgen"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, (uint)count);
            batch.AttributeBig32(3, 0);
            batch.AttributeBig32(4, 0);
        }

        using (Expression("lookup"))
        {
            batch.Attribute(1, map);
            batch.AttributeBig32(2, Register);
            batch.AttributeBig32(3, Register);
            if (mapId is { } id)
                batch.AttributeBig32(4, id);
        }
    }

    private void DestinationNat(int? port)
    {
        if (port is { } number)
            Immediate(AfterAddress, [(byte)(number >> 8), (byte)number]);
        DestinationNatFromRegister(hasPort: port is not null);
    }

    private void DestinationNatFromRegister(bool hasPort)
    {
        using (Expression("nat"))
        {
            batch.AttributeBig32(1, 1);
            batch.AttributeBig32(2, family.Number());
            batch.AttributeBig32(3, Register);
            if (hasPort)
                batch.AttributeBig32(5, AfterAddress);
        }
    }

    private void Immediate(uint register, ReadOnlySpan<byte> value)
    {
        using (Expression("immediate"))
        {
            batch.AttributeBig32(1, register);
            using (batch.Open(2, flagged: true))
                batch.Attribute(1, value);
        }
    }

    internal void Bitwise(ReadOnlySpan<byte> mask)
    {
        using (Expression("bitwise"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, Register);
            batch.AttributeBig32(3, (uint)mask.Length);
            using (batch.Open(4, flagged: true))
                batch.Attribute(1, mask);
            using (batch.Open(5, flagged: true))
                batch.Attribute(1, new byte[mask.Length]);
        }
    }

    // conntrack's values are in host byte order.
    private void Mask(uint hostOrder) => Bitwise(BitConverter.GetBytes(hostOrder));

    private void Name(uint key, uint op, string name)
    {
        Span<byte> bytes = stackalloc byte[NameLength];
        bytes.Clear();
        System.Text.Encoding.ASCII.GetBytes(name, bytes);
        Meta(key, Register);
        Compare(op, bytes);
    }

    private void NamePrefix(uint key, uint op, string prefix)
    {
        Meta(key, Register);
        Compare(op, System.Text.Encoding.ASCII.GetBytes(prefix));
    }

    internal void Meta(uint key, uint register)
    {
        using (Expression("meta"))
        {
            batch.AttributeBig32(1, register);
            batch.AttributeBig32(2, key);
        }
    }

    internal void Conntrack(uint key)
    {
        using (Expression("ct"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, key);
        }
    }

    internal void Payload(uint header, uint offset, uint length, uint register)
    {
        using (Expression("payload"))
        {
            batch.AttributeBig32(1, register);
            batch.AttributeBig32(2, header);
            batch.AttributeBig32(3, offset);
            batch.AttributeBig32(4, length);
        }
    }

    internal void Compare(uint op, ReadOnlySpan<byte> value)
    {
        using (Expression("cmp"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, op);
            using (batch.Open(3, flagged: true))
                batch.Attribute(1, value);
        }
    }

    internal ExpressionScope Expression(string name)
    {
        var element = batch.Open(1, flagged: true);
        batch.Attribute(1, name);
        return new ExpressionScope(batch.Open(2, flagged: true), element);
    }

    internal readonly struct ExpressionScope(NetlinkBatch.NestedScope data, NetlinkBatch.NestedScope element) : IDisposable
    {
        public void Dispose()
        {
            data.Dispose();
            element.Dispose();
        }
    }
}
