using System.Buffers.Binary;

namespace Orchestrator.Linux.Netlink;

/// <summary>Matches for the datagrams that IPsec has decrypted.</summary>
public readonly partial struct NftExpressions
{
    public const byte Esp = 50;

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
        var udp = new byte[16]; // struct xt_udp: the ranges of source and destination ports
        BinaryPrimitives.WriteUInt16LittleEndian(udp.AsSpan(2), ushort.MaxValue);
        BinaryPrimitives.WriteUInt16LittleEndian(udp.AsSpan(4), (ushort)port);
        BinaryPrimitives.WriteUInt16LittleEndian(udp.AsSpan(6), (ushort)port);
        IptablesMatch("udp", udp);
        var policy = new byte[XtMatchReader.PolicyFlags + 8]; // struct xt_policy_info with one element that matches every association
        policy[XtMatchReader.PolicyFlags] = XtMatchReader.PolicyInbound;
        policy[XtMatchReader.PolicyFlags + 2] = 1;
        IptablesMatch("policy", policy);
    }

    private void IptablesMatch(string name, ReadOnlySpan<byte> info)
    {
        using (Expression("match"))
        {
            batch.Attribute(1, name);
            batch.AttributeBig32(2, 0);
            batch.Attribute(3, info);
        }
    }
}
