using System.Buffers.Binary;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>Cuts a stream into records. GlusterFS sends each as one fragment.</summary>
internal sealed class RecordReader(Action<RpcRecord> take)
{
    private const int MaxRecordBytes = 16 << 20;

    private readonly byte[] mark = new byte[RpcRecord.MarkBytes];
    private RpcRecord? record;
    private int filled;

    /// <exception cref="IOException">The bytes are not those of GlusterFS.</exception>
    internal void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var rest = (record is null ? mark : record.Bytes.Span)[filled..];
            var taken = Math.Min(rest.Length, bytes.Length);
            bytes[..taken].CopyTo(rest);
            bytes = bytes[taken..];
            filled += taken;
            if (taken < rest.Length)
                return;
            if (record is null)
                record = new(RpcRecord.MarkBytes + ReadLength());
            else
                Complete(record);
        }
    }

    private int ReadLength() =>
        (BinaryPrimitives.ReadUInt32BigEndian(mark) ^ RpcRecord.LastFragment) is > 0 and <= MaxRecordBytes and var length
            ? (int)length
            : throw new IOException($"a record has the mark {Convert.ToHexString(mark)}");

    private void Complete(RpcRecord complete)
    {
        (record, filled) = (null, 0);
        try
        {
            take(complete);
        }
        catch (ArgumentOutOfRangeException beyond)
        {
            throw new IOException("a record is shorter than its content", beyond);
        }
    }
}
