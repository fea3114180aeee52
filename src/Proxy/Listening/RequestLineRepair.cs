using System.Buffers;
using System.Globalization;
using System.Text;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// Repairs two harmless mistakes of clients that Kestrel refuses: bytes beyond ASCII in the target, and no length in HTTP/1.0.
/// </summary>
internal static class RequestLineRepair
{
    /// <summary>The length of the request line, with its end and any empty lines before it; zero if it is incomplete.</summary>
    internal static long FindLine(ReadOnlySequence<byte> request)
    {
        var reader = new SequenceReader<byte>(request);
        reader.AdvancePastAny((byte)'\r', (byte)'\n');
        return reader.TryAdvanceTo((byte)'\n') ? reader.Consumed : 0;
    }

    /// <summary>The bytes that replace the line; null if it needs no repair, or is too long.</summary>
    internal static byte[]? Repair(ReadOnlySequence<byte> request, long length)
    {
        if (length > HttpFrontend.MaxRequestLineBytes)
            return null;
        var line = request.Slice(0, length) is { IsSingleSegment: true } single ? single.FirstSpan : request.Slice(0, length).ToArray();
        var lacksLength = line.EndsWith(" HTTP/1.0\r\n"u8) && (line.StartsWith("POST "u8) || line.StartsWith("PUT "u8))
            && LacksLength(request.Slice(length - 2));
        if (!lacksLength && Ascii.IsValid(line))
            return null;
        var text = new StringBuilder();
        foreach (var value in line)
        {
            if (value < 0x80)
                text.Append((char)value);
            else
                text.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
        }

        return Encoding.ASCII.GetBytes(text.Append(lacksLength ? "Content-Length: 0\r\n" : "").ToString());
    }

    /// <summary>Only a complete head shows that.</summary>
    private static bool LacksLength(ReadOnlySequence<byte> headers) =>
        new SequenceReader<byte>(headers).TryReadTo(out ReadOnlySequence<byte> head, "\r\n\r\n"u8)
        && Encoding.Latin1.GetString(head) is var text && !text.Contains("Content-Length", StringComparison.OrdinalIgnoreCase)
        && !text.Contains("Transfer-Encoding", StringComparison.OrdinalIgnoreCase);
}
