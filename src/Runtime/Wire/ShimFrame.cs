using System.Buffers.Binary;
using System.Text;

namespace Orchestrator.Runtime.Wire;

/// <summary>The role of a frame in a call to the shim: the call, its cancellation, an item of the reply, its end or its failure.</summary>
public enum FrameKind : byte
{
    Call = 1,
    Cancel = 2,
    Item = 3,
    End = 4,
    Failed = 5,
}

/// <summary>
/// One message on the shim's socket: the length of what follows (u32), the kind in the lower four bits and the number of accompanying open
/// files in the upper four (u8), the request's id (u32), and the payload. Numbers are little-endian. A call's payload is the name of the
/// service, the name of the operation, each after a byte with its length, and the request.
/// </summary>
public static class ShimFrame
{
    public const int HeaderSize = 9;
    private const int LengthSize = 4;
    private const int MaxLength = 64 << 20;
    private const int FirstBuffer = 1 << 20;

    private const int FilesShift = 4;
    private const int KindMask = 0xf;

    public static byte[] Encode(FrameKind kind, uint id, ReadOnlySpan<byte> payload, int files = 0)
    {
        var frame = new byte[HeaderSize + payload.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, frame.Length - LengthSize);
        frame[LengthSize] = (byte)((int)kind | (files << FilesShift));
        BinaryPrimitives.WriteUInt32LittleEndian(frame.AsSpan(LengthSize + 1), id);
        payload.CopyTo(frame.AsSpan(HeaderSize));
        return frame;
    }

    public static byte[] EncodeCall(uint id, string service, string operation, ReadOnlySpan<byte> request, int files)
    {
        byte[] payload = [checked((byte)service.Length), .. Encoding.ASCII.GetBytes(service), checked((byte)operation.Length),
            .. Encoding.ASCII.GetBytes(operation), .. request];
        return Encode(FrameKind.Call, id, payload, files);
    }

    public static (string Service, string Operation, ReadOnlyMemory<byte> Request) DecodeCall(ReadOnlyMemory<byte> payload)
    {
        var service = Name(ref payload);
        var operation = Name(ref payload);
        return (service, operation, payload);
    }

    /// <summary>Reads frames until the stream ends, and blocks the calling thread. The receiver owns each message.</summary>
    public static IEnumerable<(FrameKind Kind, uint Id, ShimMessage Message)> ReadAll(ShimStream stream)
    {
        var header = new byte[HeaderSize];
        while (stream.ReadAtLeast(header, HeaderSize, throwOnEndOfStream: false) == HeaderSize)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(header) - (HeaderSize - LengthSize);
            if (length is < 0 or > MaxLength)
                throw new InvalidDataException($"The shim's socket delivered a frame with an invalid length of {length} bytes.");
            var payload = ReadPayload(stream, length);
            var files = stream.TakeFiles(header[LengthSize] >> FilesShift);
            yield return (
                (FrameKind)(header[LengthSize] & KindMask), BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(LengthSize + 1)),
                new ShimMessage(payload, files));
        }
    }

    /// <summary>The buffer of a long payload grows as the bytes arrive, so that a wrong length alone takes little memory.</summary>
    private static byte[] ReadPayload(Stream stream, int length)
    {
        var payload = new byte[Math.Min(length, FirstBuffer)];
        for (var read = 0; read < length; read = payload.Length)
        {
            if (read > 0)
                Array.Resize(ref payload, Math.Min(length, 4 * read));
            if (stream.ReadAtLeast(payload.AsSpan(read), payload.Length - read, throwOnEndOfStream: false) < payload.Length - read)
                throw new EndOfStreamException($"The shim's socket was closed in the middle of a frame of {length} bytes.");
        }

        return payload;
    }

    private static string Name(ref ReadOnlyMemory<byte> payload)
    {
        if (payload.IsEmpty || payload.Span[0] >= payload.Length)
            throw new InvalidDataException("A call on the shim's socket ends in the name of its service or operation.");
        var length = payload.Span[0];
        var name = Encoding.ASCII.GetString(payload.Span.Slice(1, length));
        payload = payload[(length + 1)..];
        return name;
    }
}
