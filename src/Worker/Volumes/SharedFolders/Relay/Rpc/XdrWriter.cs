using System.Buffers;
using System.Buffers.Binary;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>Writes the values of XDR (RFC 4506).</summary>
internal sealed class XdrWriter
{
    private readonly ArrayBufferWriter<byte> bytes = new();

    internal ReadOnlySpan<byte> Written => bytes.WrittenSpan;

    internal XdrWriter Ints(params ReadOnlySpan<int> values)
    {
        foreach (var value in values)
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes.GetSpan(sizeof(int)), value);
            bytes.Advance(sizeof(int));
        }

        return this;
    }

    internal XdrWriter Hyper(long value) => Ints((int)(value >> 32), (int)value);

    internal XdrWriter Id(Guid id) => Raw(id.ToByteArray(bigEndian: true));

    internal XdrWriter Opaque(ReadOnlySpan<byte> value) => Ints(value.Length).Raw(value).Raw(new byte[-value.Length & 3]);

    internal XdrWriter Raw(ReadOnlySpan<byte> value)
    {
        bytes.Write(value);
        return this;
    }

    internal RpcRecord ToRecord()
    {
        var record = new RpcRecord(RpcRecord.MarkBytes + Written.Length);
        Written.CopyTo(record.Bytes.Span[RpcRecord.MarkBytes..]);
        return record;
    }
}
