using System.Net.NetworkInformation;

namespace Orchestrator.Linux.Netlink;

/// <summary>Expressions that pass a frame from one link to another. For chains of <see cref="NftBatch.AddIngressChain"/>.</summary>
public readonly partial struct NftExpressions
{
    private const uint MacLength = 6;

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
        using (Expression("payload"))
        {
            batch.AttributeBig32(5, Register);
            batch.AttributeBig32(2, LinkHeader);
            batch.AttributeBig32(3, 0);
            batch.AttributeBig32(4, MacLength);
        }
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
}
