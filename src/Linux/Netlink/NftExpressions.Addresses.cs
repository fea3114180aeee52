using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>The addresses of a packet, whose place and length depend on the family.</summary>
public readonly partial struct NftExpressions
{
    private bool IsIpv6 => family == AddressFamily.InterNetworkV6;

    private uint AddressLength => family.Bits() / 8u;

    /// <summary>The word that follows an address in the first register.</summary>
    private uint AfterAddress => SecondWord - 1 + (AddressLength / 4);

    private byte PortUnreachable => IsIpv6 ? (byte)4 : (byte)3;

    /// <summary>The same rule for packets of one family, in a table that sees both. It does not check the packet's family.</summary>
    public NftExpressions Of(AddressFamily addresses) => new(batch, addresses);

    public void SourceIn(IPNetwork network) => AddressIn(Equal, network, isSource: true);

    public void SourceNotIn(IPNetwork network) => AddressIn(NotEqual, network, isSource: true);

    public void DestinationIn(IPNetwork network) => AddressIn(Equal, network, isSource: false);

    public void DestinationNotIn(IPNetwork network) => AddressIn(NotEqual, network, isSource: false);

    private void LoadSourceAddress() => Payload(NetworkHeader, IsIpv6 ? 8u : 12u, AddressLength, Register);

    private void LoadDestinationAddress() => Payload(NetworkHeader, IsIpv6 ? 24u : 16u, AddressLength, Register);

    private void AddressIn(uint op, IPNetwork network, bool isSource)
    {
        var packet = Of(network.BaseAddress.AddressFamily);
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
}
