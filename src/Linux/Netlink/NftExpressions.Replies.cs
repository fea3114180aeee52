using System.Net;

namespace Orchestrator.Linux.Netlink;

/// <summary>Expressions that track whether a backend replies to TCP connections, and that direct its replies.</summary>
public readonly partial struct NftExpressions
{
    public const byte Syn = 2;
    public const byte Reset = 4;
    public const byte Ack = 16;

    private const uint SetAdd = 0;
    private const uint SetUpdate = 1;
    private const uint SetDelete = 2;

    /// <summary>The frame carries a packet of the family with a TCP segment. For rules of a bridge, which sees all frames.</summary>
    public void IsTcpFrame()
    {
        Meta(1, Register);
        Compare(Equal, IsIpv6 ? [0x86, 0xdd] : [8, 0]);
        Payload(NetworkHeader, IsIpv6 ? 6u : 9u, 1, Register);
        Compare(Equal, [Tcp]);
    }

    /// <summary>For IPv4.</summary>
    public void DscpIs(byte value)
    {
        Payload(NetworkHeader, 1, 1, Register);
        Bitwise([0xfc]);
        Compare(Equal, [(byte)(value << 2)]);
    }

    public void ConnectionMarkIs(uint mark)
    {
        Conntrack(ConnectionMark);
        Compare(Equal, BitConverter.GetBytes(mark));
    }

    /// <summary>Sends an untracked copy of the packet to a neighbour, whatever the route of its destination is.</summary>
    public void DuplicateTo(IPAddress neighbour)
    {
        Immediate(Register, neighbour.GetAddressBytes());
        using (Expression("dup"))
            batch.AttributeBig32(1, Register);
    }

    /// <summary>
    /// Exactly these of the TCP flags are set: <see cref="Syn"/>, <see cref="Ack"/>, <see cref="Reset"/>. Those of congestion control do
    /// not matter.
    /// </summary>
    public void TcpFlags(byte flags)
    {
        Payload(TransportHeader, 13, 1, Register);
        Bitwise([0x3f]);
        Compare(Equal, [flags]);
    }

    /// <summary>
    /// A reset that answers the first segment of a connection: nobody listens there. Only such a reset has the sequence number 0 (RFC 9293,
    /// section 3.10.7.1).
    /// </summary>
    public void RefusesConnection()
    {
        TcpFlags(Reset | Ack);
        Payload(TransportHeader, 4, 4, Register);
        Compare(Equal, [0, 0, 0, 0]);
    }

    /// <summary>The protocol and the connection's original destination port are in the set.</summary>
    public void OriginalPortIn(string set)
    {
        Meta(16, Register);
        Original(12, SecondWord);
        Lookup(set);
    }

    /// <summary>The connection's original destination address is in the set.</summary>
    public void OriginalAddressIn(string set)
    {
        LoadOriginalAddress();
        Lookup(set);
    }

    /// <summary>The destination's address and port are in the set.</summary>
    public void DestinationIn(string set)
    {
        LoadDestination();
        Lookup(set);
    }

    /// <summary>Adds the destination's address and port to the set. An element that exists keeps its time.</summary>
    public void RememberDestination(string set)
    {
        LoadDestination();
        Change(set, SetAdd);
    }

    /// <summary>Adds the destination's address to the set. An element that exists keeps its time.</summary>
    public void RememberDestinationAddress(string set)
    {
        LoadDestinationAddress();
        Change(set, SetAdd);
    }

    /// <summary>Removes the source's address from the set.</summary>
    public void ForgetSourceAddress(string set)
    {
        LoadSourceAddress();
        Change(set, SetDelete);
    }

    /// <summary>The packet's addresses and ports are in the set. See <see cref="NftBatch.AddConnectionSet"/>.</summary>
    public void ConnectionIn(string set)
    {
        LoadConnection();
        Lookup(set);
    }

    public void ForgetConnection(string set)
    {
        LoadConnection();
        Change(set, SetDelete);
    }

    /// <summary>Gives a new connection the timeouts of this object. See <see cref="NftBatch.AddTimeouts"/>.</summary>
    public void UseTimeouts(string name)
    {
        using (Expression("objref"))
        {
            batch.AttributeBig32(1, NftBatch.TimeoutObject);
            batch.Attribute(2, name);
        }
    }

    private void LoadDestination()
    {
        LoadDestinationAddress();
        Payload(TransportHeader, 2, 2, AfterAddress);
    }

    private void LoadConnection()
    {
        LoadSourceAddress();
        Payload(TransportHeader, 0, 2, AfterAddress);
        Payload(NetworkHeader, IsIpv6 ? 24u : 16u, AddressLength, AfterAddress + 1);
        Payload(TransportHeader, 2, 2, AfterAddress + 1 + (AddressLength / 4));
    }

    private void Change(string set, uint operation)
    {
        using (Expression("dynset"))
        {
            batch.Attribute(1, set);
            batch.AttributeBig32(3, operation);
            batch.AttributeBig32(4, Register);
        }
    }

    internal void LoadOriginalAddress() => Original(IsIpv6 ? 22u : 20u, Register);

    /// <summary>Loads a value of the connection as its client sees it.</summary>
    internal void Original(uint key, uint register)
    {
        using (Expression("ct"))
        {
            batch.AttributeBig32(1, register);
            batch.AttributeBig32(2, key);
            batch.Attribute8(3, 0);
        }
    }
}
