using Google.Protobuf;

namespace Orchestrator.Manager.Gossip;

/// <summary>Reads the claimed sender from a handshake frame of Akka.Remote (see Akka's <c>WireFormats.proto</c>).</summary>
/// <remarks>Akka trusts the handshake, not the connection. Without this check one manager could pose as another.</remarks>
internal static class HandshakeOrigin
{
    // The field numbers in AkkaProtocolMessage, AkkaControlMessage, AkkaHandshakeInfo and AddressData.
    private static readonly int[] Path = [2, 2, 1, 2];

    /// <returns>The host in the frame's handshake; null if the frame has none.</returns>
    /// <exception cref="InvalidProtocolBufferException">The bytes are not a frame.</exception>
    internal static string? Read(ReadOnlyMemory<byte> frame)
    {
        string? claim = null;
        Descend(new CodedInputStream(frame.ToArray()), 0, ref claim);
        return claim;
    }

    private static void Descend(CodedInputStream message, int depth, ref string? claim)
    {
        uint tag;
        while ((tag = message.ReadTag()) != 0)
        {
            if (WireFormat.GetTagFieldNumber(tag) != Path[depth] || WireFormat.GetTagWireType(tag) != WireFormat.WireType.LengthDelimited)
                message.SkipLastField();
            else if (depth == Path.Length - 1)
                claim = message.ReadString();
            else
                Descend(message.ReadBytes().CreateCodedInput(), depth + 1, ref claim);
        }
    }
}
