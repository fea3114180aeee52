using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace Orchestrator.Linux.Netlink;

/// <summary>Reads the messages of a datagram and the attributes of a message, netlink(7).</summary>
public ref struct NetlinkReader(ReadOnlySpan<byte> data)
{
    private const ushort TypeMask = 0x3fff;

    private ReadOnlySpan<byte> rest = data;

    /// <summary>A message: its type, flags, sequence number and what follows the header.</summary>
    public readonly ref struct Message
    {
        public ushort Type { get; init; }

        public ushort Flags { get; init; }

        public uint Sequence { get; init; }

        public ReadOnlySpan<byte> Body { get; init; }
    }

    public bool NextMessage(out Message message)
    {
        message = default;
        if (rest.Length < NetlinkBatch.HeaderLength)
            return false;
        var length = BinaryPrimitives.ReadInt32LittleEndian(rest);
        if (length < NetlinkBatch.HeaderLength || length > rest.Length)
            return false;
        message = new Message
        {
            Type = BinaryPrimitives.ReadUInt16LittleEndian(rest[4..]),
            Flags = BinaryPrimitives.ReadUInt16LittleEndian(rest[6..]),
            Sequence = BinaryPrimitives.ReadUInt32LittleEndian(rest[8..]),
            Body = rest[NetlinkBatch.HeaderLength..length],
        };
        rest = rest[Math.Min(Align(length), rest.Length)..];
        return true;
    }

    public bool NextAttribute(out ushort type, out ReadOnlySpan<byte> value)
    {
        type = 0;
        value = default;
        if (rest.Length < 4)
            return false;
        var length = BinaryPrimitives.ReadUInt16LittleEndian(rest);
        if (length < 4 || length > rest.Length)
            return false;
        type = (ushort)(BinaryPrimitives.ReadUInt16LittleEndian(rest[2..]) & TypeMask);
        value = rest[4..length];
        rest = rest[Math.Min(Align(length), rest.Length)..];
        return true;
    }

    /// <summary>A string attribute without the zero that ends it.</summary>
    public static string Text(ReadOnlySpan<byte> value)
    {
        var end = value.IndexOf((byte)0);
        return Encoding.UTF8.GetString(end < 0 ? value : value[..end]);
    }

    /// <summary>Returns the value of the first attribute of this type, or an empty span if no attribute has the type.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> attributes, ushort wanted)
    {
        var reader = new NetlinkReader(attributes);
        while (reader.NextAttribute(out var type, out var value))
        {
            if (type == wanted)
                return value;
        }

        return default;
    }

    /// <summary>A 32-bit attribute in the host's byte order; 0 if the value has another length.</summary>
    public static int Number(ReadOnlySpan<byte> value) => value.Length == 4 ? BinaryPrimitives.ReadInt32LittleEndian(value) : 0;

    /// <summary>An address of either family; null if the value has another length.</summary>
    public static IPAddress? Address(ReadOnlySpan<byte> value) => value.Length is 4 or 16 ? new IPAddress(value) : null;

    /// <summary>An address attribute; null if the value has another length.</summary>
    public static IPAddress? Ipv4(ReadOnlySpan<byte> value) => value.Length == 4 ? new IPAddress(value) : null;

    private static int Align(int length) => (length + 3) & ~3;
}
