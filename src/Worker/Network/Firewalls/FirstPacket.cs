using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The packet that begins a connection, as firewalls see it. A property that is null can have any value.</summary>
/// <param name="Input">The interface by which it comes.</param>
/// <param name="Output">The interface by which it leaves; empty: it is for this host.</param>
internal sealed record FirstPacket(string Input, string Output, byte Protocol)
{
    private const int NameLength = 16;
    private const uint NewConnection = 8;
    private const uint DestinationRewritten = 1 << 5;
    private const uint UnicastAddress = 1;
    private const uint LocalAddress = 2;
    private const uint MulticastAddress = 5;

    internal AddressFamily Family { get; init; } = AddressFamily.InterNetwork;

    internal int? InputIndex { get; init; }

    internal IPAddress? Source { get; init; }

    internal IPAddress? Destination { get; init; }

    /// <summary>The destination port.</summary>
    internal int? Port { get; init; }

    /// <summary>Its destination was rewritten, as for a published port.</summary>
    internal bool IsRewritten { get; init; }

    internal bool IsDecrypted { get; init; }

    /// <summary>The packet of a container to another host.</summary>
    internal static FirstPacket Outbound(string bridge, string uplink) => new(bridge, uplink, NftExpressions.Tcp);

    /// <summary>The packet of a client to a published port.</summary>
    internal static FirstPacket Published(string bridge, string uplink) => new(uplink, bridge, NftExpressions.Tcp) { IsRewritten = true };

    /// <summary>The bytes that the kernel loads into a register for the field; null if they are not known.</summary>
    internal byte[]? Load(NftField field) => field switch
    {
        NftField.InputName => Name(Input),
        NftField.InputIndex when InputIndex is { } index => BitConverter.GetBytes(index),
        NftField.OutputName => Name(Output),
        NftField.Family => [(byte)Family.ToNft()],
        NftField.Protocol => [Protocol],
        NftField.SourceAddress => Source?.GetAddressBytes(),
        NftField.DestinationAddress => Destination?.GetAddressBytes(),
        NftField.DestinationType when Protocol == VrrpGroup.ProtocolNumber => BitConverter.GetBytes(MulticastAddress),
        NftField.DestinationType => BitConverter.GetBytes(Output.Length == 0 ? LocalAddress : UnicastAddress),
        NftField.DestinationPort when Port is { } port => [(byte)(port >> 8), (byte)port],
        NftField.TcpFlags when Protocol == NftExpressions.Tcp => [NftExpressions.Syn],
        NftField.ConnectionState => BitConverter.GetBytes(NewConnection),
        NftField.ConnectionStatus => BitConverter.GetBytes(IsRewritten ? DestinationRewritten : 0),
        NftField.IpsecPath => [IsDecrypted ? (byte)1 : (byte)0],
        _ => null,
    };

    private static byte[] Name(string link)
    {
        var bytes = Encoding.UTF8.GetBytes(link);
        Array.Resize(ref bytes, NameLength);
        return bytes;
    }
}
