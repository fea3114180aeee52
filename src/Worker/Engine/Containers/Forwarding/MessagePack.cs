using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>Writes the types of MessagePack (github.com/msgpack/msgpack/blob/master/spec.md) that log messages need.</summary>
internal static class MessagePack
{
    private const int MaxInByte = 31;

    /// <param name="into">Where the array begins. Its elements follow.</param>
    /// <param name="count">At most 15.</param>
    internal static void WriteArray(this ArrayBufferWriter<byte> into, int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, 15);
        into.GetSpan(1)[0] = (byte)(0x90 | count);
        into.Advance(1);
    }

    /// <summary>Begins a map. Its names and values follow.</summary>
    internal static void WriteMap(this ArrayBufferWriter<byte> into, int count)
    {
        var head = into.GetSpan(3);
        if (count <= 15)
        {
            head[0] = (byte)(0x80 | count);
            into.Advance(1);
        }
        else
        {
            head[0] = 0xde;
            BinaryPrimitives.WriteUInt16BigEndian(head[1..], checked((ushort)count));
            into.Advance(3);
        }
    }

    internal static void WriteText(this ArrayBufferWriter<byte> into, string text) => into.WriteText(Encoding.UTF8.GetBytes(text));

    /// <param name="into">Where the text goes.</param>
    /// <param name="text">Bytes that are meant to be UTF-8. A container's output may be something else, and is sent as it is.</param>
    internal static void WriteText(this ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text)
    {
        var head = into.GetSpan(5);
        switch (text.Length)
        {
            case <= MaxInByte:
                head[0] = (byte)(0xa0 | text.Length);
                into.Advance(1);
                break;
            case <= byte.MaxValue:
                (head[0], head[1]) = (0xd9, (byte)text.Length);
                into.Advance(2);
                break;
            case <= ushort.MaxValue:
                head[0] = 0xda;
                BinaryPrimitives.WriteUInt16BigEndian(head[1..], (ushort)text.Length);
                into.Advance(3);
                break;
            default:
                head[0] = 0xdb;
                BinaryPrimitives.WriteUInt32BigEndian(head[1..], (uint)text.Length);
                into.Advance(5);
                break;
        }

        into.Write(text);
    }

    internal static void WriteNumber(this ArrayBufferWriter<byte> into, long number)
    {
        var bytes = into.GetSpan(9);
        bytes[0] = 0xd3;
        BinaryPrimitives.WriteInt64BigEndian(bytes[1..], number);
        into.Advance(9);
    }

    /// <summary>Writes the extension type 0 of Fluentd: seconds and nanoseconds of the Unix time.</summary>
    internal static void WriteEventTime(this ArrayBufferWriter<byte> into, DateTimeOffset time)
    {
        var since = time.UtcTicks - DateTimeOffset.UnixEpoch.Ticks;
        var bytes = into.GetSpan(10);
        (bytes[0], bytes[1]) = (0xd7, 0);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[2..], (uint)(since / TimeSpan.TicksPerSecond));
        BinaryPrimitives.WriteUInt32BigEndian(bytes[6..], (uint)(since % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick));
        into.Advance(10);
    }
}
