using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Listening;

/// <summary>The header with which a load balancer begins a connection: versions 1 and 2 of HAProxy's PROXY protocol.</summary>
internal static class ProxyProtocol
{
    /// <summary>A header of version 2 can have extensions, which are skipped.</summary>
    internal const int MaxHeaderBytes = 4 << 10;

    private const int MaxLineBytes = 107;
    private const int FixedBytes = 16;

    private static ReadOnlySpan<byte> TextSignature => "PROXY "u8;

    private static ReadOnlySpan<byte> BinarySignature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Returns the header's length, or zero if more bytes are needed.</summary>
    /// <param name="client">Null: the header names none.</param>
    /// <exception cref="InvalidDataException">The bytes do not begin with a valid header.</exception>
    internal static int Parse(ReadOnlySpan<byte> bytes, out IPAddress? client)
    {
        client = null;
        return bytes.StartsWith(TextSignature) ? ParseText(bytes, ref client)
            : bytes.StartsWith(BinarySignature) ? ParseBinary(bytes, ref client)
            : TextSignature.StartsWith(bytes) || BinarySignature.StartsWith(bytes) ? 0
            : throw Invalid();
    }

    private static int ParseText(ReadOnlySpan<byte> bytes, ref IPAddress? client)
    {
        var end = bytes[..Math.Min(bytes.Length, MaxLineBytes)].IndexOf("\r\n"u8);
        if (end < 0)
            return bytes.Length < MaxLineBytes ? 0 : throw Invalid();
        client = Encoding.Latin1.GetString(bytes[..end]).Split(' ') switch
        {
            [_, "UNKNOWN", ..] => null,
            [_, ("TCP4" or "TCP6") and var family, var source, var destination, var sourcePort, var destinationPort]
                when IsPort(sourcePort) && IsPort(destinationPort) && Read(destination, family) is not null =>
                Read(source, family) ?? throw Invalid(),
            _ => throw Invalid(),
        };
        return end + 2;
    }

    private static int ParseBinary(ReadOnlySpan<byte> bytes, ref IPAddress? client)
    {
        if (bytes.Length < FixedBytes)
            return 0;
        var (command, family, length) = (bytes[12], bytes[13] >> 4, FixedBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[14..]));
        var isProxied = command == 0x21; // 0x20 is LOCAL
        var addressBytes = !isProxied ? 0 : family switch { 1 => 4, 2 => 16, 0 or 3 => 0, _ => throw Invalid() };
        if (command is not (0x20 or 0x21) || length > MaxHeaderBytes || (addressBytes > 0 && length < FixedBytes + (2 * addressBytes) + 4))
            throw Invalid();
        if (bytes.Length < length)
            return 0;
        if (addressBytes > 0)
            client = new(bytes.Slice(FixedBytes, addressBytes));
        return length;
    }

    private static IPAddress? Read(string text, string family) =>
        AddressText.TryRead(text, out var address) && (address.AddressFamily == AddressFamily.InterNetwork) == (family == "TCP4")
            ? address
            : null;

    private static bool IsPort(string text) => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static InvalidDataException Invalid() => new("the connection does not begin with a valid PROXY protocol header");
}
