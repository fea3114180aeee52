using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>Expressions that check where a packet comes from and where it goes, and that pass it to another link.</summary>
public readonly partial struct NftExpressions
{
    private const uint MacLength = 6;

    private bool IsIpv6 => family == AddressFamily.InterNetworkV6;

    private uint AddressLength => family.Bits() / 8u;

    /// <summary>The word that follows an address in the first register.</summary>
    private uint AfterAddress => SecondWord - 1 + (AddressLength / 4);

    private byte PortUnreachable => IsIpv6 ? (byte)4 : (byte)3;

    /// <summary>The same rule for packets of one family, in a table that sees both. It does not check the packet's family.</summary>
    public NftExpressions WithFamily(AddressFamily addresses) => new(batch, addresses);

    /// <summary>
    /// As <see cref="Protocol"/>, for chains that every packet passes, in a table of one family. The kernel compares a field of the IPv4
    /// header without calling a function. In IPv6, other headers may come first.
    /// </summary>
    public void HeaderProtocol(byte protocol)
    {
        if (IsIpv6)
            Meta(16, Register);
        else
            Payload(NetworkHeader, 9, 1, Register);
        Compare(Equal, [protocol]);
    }

    public void SourceIn(IPNetwork network) => AddressIn(Equal, network, isSource: true);

    public void SourceNotIn(IPNetwork network) => AddressIn(NotEqual, network, isSource: true);

    public void DestinationIn(IPNetwork network) => AddressIn(Equal, network, isSource: false);

    /// <summary>In a table that sees both families, the rule first checks that of the packet.</summary>
    public void ToAddress(IPAddress address, NftFamily table)
    {
        if (table == NftFamily.Inet)
        {
            Meta(15, Register);
            Compare(Equal, [(byte)address.AddressFamily.ToNft()]);
        }

        DestinationIn(new IPNetwork(address, address.AddressFamily.Bits()));
    }

    /// <summary>The source is not in the set of addresses.</summary>
    public void SourceNotIn(string set)
    {
        LoadSourceAddress();
        using (Expression("lookup"))
        {
            batch.Attribute(1, set);
            batch.AttributeBig32(2, Register);
            batch.AttributeBig32(5, 1);
        }
    }

    /// <summary>The destination is in the set of addresses.</summary>
    public void DestinationAddressIn(string set)
    {
        LoadDestinationAddress();
        Lookup(set);
    }

    public void DestinationIsNot(IPAddress address)
    {
        WithFamily(address.AddressFamily).LoadDestinationAddress();
        Compare(NotEqual, address.GetAddressBytes());
    }

    /// <summary>The datagram has a VXLAN header with this network identifier (RFC 7348, section 5).</summary>
    public void VxlanId(int id)
    {
        Payload(TransportHeader, 12, 3, Register);
        Compare(Equal, [(byte)(id >> 16), (byte)(id >> 8), (byte)id]);
    }

    /// <summary>Lowers the option "maximum segment size" of a TCP packet that has a larger one.</summary>
    public void LimitSegmentSize(int size)
    {
        const byte maxSegmentSize = 2;
        const uint tcpOption = 1;
        Protocol(Tcp);
        Immediate(Register, [(byte)(size >> 8), (byte)size]);
        using (Expression("exthdr"))
        {
            batch.Attribute8(2, maxSegmentSize);
            batch.AttributeBig32(3, 2);
            batch.AttributeBig32(4, 2);
            batch.AttributeBig32(6, tcpOption);
            batch.AttributeBig32(7, Register);
        }
    }

    /// <summary>The frame has an IPv4 packet that is longer than this and has the flag "don't fragment".</summary>
    public void IsUnfragmentableAbove(int length)
    {
        const uint greater = 4;
        Meta(1, Register);
        Compare(Equal, [8, 0]);
        Payload(NetworkHeader, 6, 2, Register);
        Compare(Equal, [0x40, 0]);
        Payload(NetworkHeader, 2, 2, Register);
        Compare(greater, [(byte)(length >> 8), (byte)length]);
    }

    /// <summary>Clears the flags of an IPv4 packet that is not a fragment, and corrects the header's checksum.</summary>
    public void AllowFragmentation()
    {
        const uint internetChecksum = 1;
        Immediate(Register, [0, 0]);
        using (Expression("payload"))
        {
            batch.AttributeBig32(2, NetworkHeader);
            batch.AttributeBig32(3, 6);
            batch.AttributeBig32(4, 2);
            batch.AttributeBig32(5, Register);
            batch.AttributeBig32(6, internetChecksum);
            batch.AttributeBig32(7, 10);
        }
    }

    /// <summary>The packet came in by a bridge.</summary>
    public void InputIsBridge() => Name(26, Equal, "bridge");

    /// <summary>The route to the source does not use the link by which the packet came: the strict reverse path filter fails.</summary>
    public void SourceIsSpoofed()
    {
        const uint outputLink = 1, bySource = 1, onInputLink = 8;
        using (Expression("fib"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, outputLink);
            batch.AttributeBig32(3, bySource | onInputLink);
        }

        Compare(Equal, [0, 0, 0, 0]);
    }

    /// <summary>
    /// The packet leaves by the link by which it came. nf_tables cannot compare two registers, so the rule puts the pair (input, input)
    /// into the set, and looks up the pair (input, output). See <see cref="NftBatch.AddDynamicLinkPairSet"/>.
    /// </summary>
    public void OutputIsInput(string set)
    {
        const uint input = 4, output = 5;
        Meta(input, Register);
        Meta(input, SecondWord);
        Change(set, SetUpdate);
        Meta(input, Register);
        Meta(output, SecondWord);
        Lookup(set);
    }

    /// <summary>The packet was not decrypted by IPsec. Needs a kernel with IPsec.</summary>
    public void ArrivedUnencrypted()
    {
        Meta(25, Register);
        Compare(Equal, [0]);
    }

    /// <summary>The packet is a decrypted UDP datagram to the port.</summary>
    public void DecryptedToPort(int port)
    {
        Protocol(Udp);
        DestinationPort(port);
        Meta(25, Register);
        Compare(Equal, [1]);
    }

    /// <summary>
    /// The same with iptables' own matches, because iptables refuses a table with an expression that it does not know. The batch needs
    /// <see cref="NftBatch.IptablesProtocol"/>.
    /// </summary>
    public void DecryptedToPortForIptables(int port)
    {
        Protocol(Udp);
        IptablesPort("udp", port);
        var policy = new byte[XtMatchReader.PolicyFlags + 8]; // struct xt_policy_info with one element that matches every association
        policy[XtMatchReader.PolicyFlags] = XtMatchReader.PolicyInbound;
        policy[XtMatchReader.PolicyFlags + 2] = 1;
        IptablesMatch("policy", policy);
    }

    /// <param name="forIptables">As in <see cref="DecryptedToPortForIptables"/>.</param>
    public void ToTcpPort(int port, bool forIptables)
    {
        Protocol(Tcp);
        if (forIptables)
            IptablesPort("tcp", port);
        else
            DestinationPort(port);
    }

    private void IptablesPort(string protocol, int port)
    {
        var info = new byte[16]; // struct xt_udp and struct xt_tcp begin with the ranges of source and destination ports
        BinaryPrimitives.WriteUInt16LittleEndian(info.AsSpan(2), ushort.MaxValue);
        BinaryPrimitives.WriteUInt16LittleEndian(info.AsSpan(4), (ushort)port);
        BinaryPrimitives.WriteUInt16LittleEndian(info.AsSpan(6), (ushort)port);
        IptablesMatch(protocol, info);
    }

    /// <summary>No IPsec policy applies to the packet. Needs a kernel with IPsec.</summary>
    public void LeavesUnencrypted()
    {
        using (Expression("rt"))
        {
            batch.AttributeBig32(1, Register);
            batch.AttributeBig32(2, 4);
        }

        Compare(Equal, [0]);
    }

    /// <summary>Continues in the chain, and returns here.</summary>
    public void Jump(string chain)
    {
        using (Expression("immediate"))
        {
            batch.AttributeBig32(1, VerdictRegister);
            using (batch.Open(2, flagged: true))
            using (batch.Open(2, flagged: true))
            {
                batch.AttributeBig32(1, unchecked((uint)(int)NftVerdict.Jump));
                batch.Attribute(2, chain);
            }
        }
    }

    internal void IptablesMatch(string name, ReadOnlySpan<byte> info, uint revision = 0)
    {
        using (Expression("match"))
        {
            batch.Attribute(1, name);
            batch.AttributeBig32(2, revision);
            batch.Attribute(3, info);
        }
    }

    internal void LoadSourceAddress() => Payload(NetworkHeader, IsIpv6 ? 8u : 12u, AddressLength, Register);

    private void LoadDestinationAddress() => Payload(NetworkHeader, IsIpv6 ? 24u : 16u, AddressLength, Register);

    private void AddressIn(uint op, IPNetwork network, bool isSource)
    {
        var packet = WithFamily(network.BaseAddress.AddressFamily);
        if (isSource)
            packet.LoadSourceAddress();
        else
            packet.LoadDestinationAddress();
        var address = network.BaseAddress.GetAddressBytes();
        if (network.PrefixLength < address.Length * 8)
        {
            var mask = new byte[address.Length];
            for (var bit = 0; bit < network.PrefixLength; bit++)
                mask[bit / 8] |= (byte)(0x80 >> (bit % 8));
            Bitwise(mask);
        }

        Compare(op, address);
    }

    // For chains of NftBatch.AddIngressChain.

    /// <summary>A TCP segment over either family that is not part of a handshake.</summary>
    public void IsTcpWithoutSyn()
    {
        Protocol(Tcp);
        Payload(TransportHeader, 13, 1, Register);
        Bitwise([Syn]);
        Compare(Equal, [0]);
    }

    public void SourceMacIs(PhysicalAddress mac)
    {
        Payload(LinkHeader, MacLength, MacLength, Register);
        Compare(Equal, mac.GetAddressBytes());
    }

    public void SourceMacIsNot(PhysicalAddress mac)
    {
        Payload(LinkHeader, MacLength, MacLength, Register);
        Compare(NotEqual, mac.GetAddressBytes());
    }

    /// <summary>The frame is an ARP packet whose sender claims another address (RFC 826).</summary>
    public void ArpSenderIsNot(IPAddress address)
    {
        Meta(1, Register);
        Compare(Equal, [8, 6]);
        Payload(NetworkHeader, 14, 4, Register);
        Compare(NotEqual, address.GetAddressBytes());
    }

    /// <summary>The frame carries an IPv4 packet whose source is a key of the map.</summary>
    public void Ipv4SourceIn(string map)
    {
        Meta(1, Register);
        Compare(Equal, [8, 0]);
        Payload(NetworkHeader, 12, 4, Register);
        Lookup(map, Register);
    }

    /// <summary>Gives the frame the destination MAC that the map has for its IPv4 destination.</summary>
    public void SetDestinationMac(string macs)
    {
        Payload(NetworkHeader, 16, 4, Register);
        Lookup(macs, Register);
        StoreDestinationMac();
    }

    public void SetDestinationMac(PhysicalAddress mac)
    {
        Immediate(Register, mac.GetAddressBytes());
        StoreDestinationMac();
    }

    /// <summary>Sends the frame out of the link that the map has for its destination MAC.</summary>
    public void ForwardByMac(string links)
    {
        Payload(LinkHeader, 0, MacLength, Register);
        Lookup(links, Register);
        using (Expression("fwd"))
            batch.AttributeBig32(1, Register);
    }

    /// <summary>Sends an IPv4 packet out of the link, to the neighbour that the map has for the frame's destination MAC.</summary>
    public void RouteByMac(string nextHops, int link)
    {
        Payload(LinkHeader, 0, MacLength, Register);
        Lookup(nextHops, Register);
        Immediate(SecondWord, BitConverter.GetBytes(link));
        using (Expression("fwd"))
        {
            batch.AttributeBig32(1, SecondWord);
            batch.AttributeBig32(2, Register);
            batch.AttributeBig32(3, (uint)NftFamily.Ipv4);
        }
    }

    private void StoreDestinationMac()
    {
        using (Expression("payload"))
        {
            batch.AttributeBig32(5, Register);
            batch.AttributeBig32(2, LinkHeader);
            batch.AttributeBig32(3, 0);
            batch.AttributeBig32(4, MacLength);
        }
    }
}
