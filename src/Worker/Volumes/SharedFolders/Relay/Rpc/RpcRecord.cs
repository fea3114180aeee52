using System.Buffers;
using System.Buffers.Binary;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>One message of ONC RPC (RFC 5531), which begins with its record mark. Positions count from that mark.</summary>
internal sealed class RpcRecord
{
    internal const int MarkBytes = sizeof(uint);
    internal const uint LastFragment = 0x8000_0000;

    private const int XidAt = 4, TypeAt = 8;

    /// <summary>Reads and writes of files have so many bytes. They would fill the heap of large objects.</summary>
    private const int PooledFrom = 16 << 10;

    private readonly byte[] buffer;
    private readonly int length;

    /// <param name="length">With the mark. The caller fills in the rest.</param>
    internal RpcRecord(int length)
    {
        (buffer, this.length) = (length < PooledFrom ? new byte[length] : ArrayPool<byte>.Shared.Rent(length), length);
        BinaryPrimitives.WriteUInt32BigEndian(buffer, LastFragment | (uint)(length - MarkBytes));
    }

    internal Memory<byte> Bytes => buffer.AsMemory(0, length);

    internal int Xid
    {
        get => ReadInt(XidAt);
        set => WriteInt(XidAt, value);
    }

    internal bool IsCall => ReadInt(TypeAt) == 0;

    internal int ReadInt(int at) => BinaryPrimitives.ReadInt32BigEndian(Bytes.Span[at..]);

    internal long ReadLong(int at) => BinaryPrimitives.ReadInt64BigEndian(Bytes.Span[at..]);

    internal Guid ReadId(int at) => new(Bytes.Span.Slice(at, GlusterRpc.IdBytes), bigEndian: true);

    internal ReadOnlySpan<byte> ReadOpaque(int at) => Bytes.Span.Slice(at + sizeof(int), ReadInt(at));

    /// <summary>The position after a string or opaque data, which is padded to whole words.</summary>
    internal int SkipOpaque(int at) => at + sizeof(int) + ((ReadOpaque(at).Length + 3) & ~3);

    internal void WriteInt(int at, int value) => BinaryPrimitives.WriteInt32BigEndian(Bytes.Span[at..], value);

    internal void WriteLong(int at, long value) => BinaryPrimitives.WriteInt64BigEndian(Bytes.Span[at..], value);

    /// <summary>Called when the record has been sent. A large one cannot be used afterwards.</summary>
    internal void Recycle()
    {
        if (length >= PooledFrom)
            ArrayPool<byte>.Shared.Return(buffer);
    }
}
