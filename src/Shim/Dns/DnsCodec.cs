using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Shim.Dns;

/// <summary>The question of a query (RFC 1035, section 4.1), and the client's datagram size from EDNS(0) (RFC 6891).</summary>
internal readonly record struct DnsQuery
{
    internal required ushort Id { get; init; }

    internal required ushort Flags { get; init; }

    /// <summary>The labels joined by dots, as in the query, without the final dot.</summary>
    internal required string Name { get; init; }

    internal required ushort Type { get; init; }

    internal required ushort Class { get; init; }

    /// <summary>The offset at which the question section ends.</summary>
    internal required int QuestionEnd { get; init; }

    /// <summary>The largest datagram that the client accepts; null without EDNS.</summary>
    internal int? EdnsSize { get; init; }
}

/// <summary>The response code (RCODE) of a query, RFC 1035 section 4.1.1.</summary>
internal enum DnsResponseCode
{
    Ok = 0,
    FormatError = 1,
    ServerFailure = 2,
    NotImplemented = 4,
}

/// <summary>Reads queries and writes responses, RFC 1035.</summary>
internal static class DnsCodec
{
    internal const int HeaderLength = 12;
    internal const ushort TypeA = 1;
    internal const ushort TypePtr = 12;
    internal const ushort TypeAaaa = 28;
    internal const ushort TypeAny = 255;
    internal const ushort ClassInternet = 1;
    internal const int PlainDatagram = 512;

    private const ushort TypeOpt = 41;
    private const int OptLength = 11;
    private const int RecordHeaderLength = 12;
    private const ushort EdnsDatagram = 1232;
    private const ushort FlagResponse = 0x8000;
    private const ushort FlagTruncated = 0x0200;
    private const ushort FlagRecursionDesired = 0x0100;
    private const ushort FlagRecursionAvailable = 0x0080;
    private const ushort OpcodeMask = 0x7800;
    private const ushort PointerToQuestion = 0xC000 | HeaderLength;
    private const int MaxNameLength = 255;

    /// <summary>
    /// Reads a query. False if it is not a standard query with one question. Then <paramref name="problem"/> is the error to respond with;
    /// null: send no response.
    /// </summary>
    internal static bool TryReadQuery(ReadOnlySpan<byte> message, out DnsQuery query, out DnsResponseCode? problem)
    {
        query = default;
        problem = null;
        if (message.Length < HeaderLength)
            return false;
        var flags = BinaryPrimitives.ReadUInt16BigEndian(message[2..]);
        if ((flags & FlagResponse) != 0)
            return false;
        if ((flags & OpcodeMask) != 0)
        {
            problem = DnsResponseCode.NotImplemented;
            return false;
        }

        problem = DnsResponseCode.FormatError;
        if (BinaryPrimitives.ReadUInt16BigEndian(message[4..]) != 1 || !TryReadName(message, HeaderLength, out var name, out var end)
            || end + 4 > message.Length)
            return false;
        query = new DnsQuery
        {
            Id = BinaryPrimitives.ReadUInt16BigEndian(message),
            Flags = flags,
            Name = name,
            Type = BinaryPrimitives.ReadUInt16BigEndian(message[end..]),
            Class = BinaryPrimitives.ReadUInt16BigEndian(message[(end + 2)..]),
            QuestionEnd = end + 4,
            EdnsSize = ReadEdnsSize(message, end + 4),
        };
        problem = null;
        return true;
    }

    /// <summary>
    /// Reads an uncompressed name. The first name of a query cannot be compressed, because there is no earlier one to point to.
    /// </summary>
    internal static bool TryReadName(ReadOnlySpan<byte> message, int start, out string name, out int end)
    {
        name = "";
        end = start;
        var text = new StringBuilder();
        while (end < message.Length)
        {
            int length = message[end];
            end++;
            if (length == 0)
            {
                name = text.ToString();
                return true;
            }

            if (length > 63 || end + length > message.Length || end + length - start > MaxNameLength)
                return false;
            if (text.Length > 0)
                text.Append('.');
            text.Append(Encoding.Latin1.GetString(message.Slice(end, length)));
            end += length;
        }

        return false;
    }

    /// <summary>
    /// Writes a response with addresses. If <paramref name="limit"/> is too small for all of them, the response is marked as truncated.
    /// </summary>
    internal static int WriteAddresses(
        ReadOnlySpan<byte> request, in DnsQuery query, ReadOnlySpan<IPAddress> addresses, int limit, Span<byte> response)
    {
        var available = limit - query.QuestionEnd - (query.EdnsSize is null ? 0 : OptLength);
        var count = 0;
        while (count < addresses.Length && (available -= RecordHeaderLength + Record(addresses[count]).Length) >= 0)
            count++;
        var end = Start(request, query, DnsResponseCode.Ok, count, response);
        if (count < addresses.Length)
            response[2] |= FlagTruncated >> 8;
        for (var i = 0; i < count; i++)
        {
            var (type, length) = Record(addresses[i]);
            end = WriteRecordHeader(response, end, type, length);
            addresses[i].TryWriteBytes(response[end..], out var written);
            end += written;
        }

        return Finish(query, response, end);
    }

    /// <summary>
    /// Writes a response with a name. Users choose names, so one may be too long for DNS: then the response has no record.
    /// </summary>
    internal static int WritePointer(ReadOnlySpan<byte> request, in DnsQuery query, string name, Span<byte> response)
    {
        var labels = name.Split('.', StringSplitOptions.RemoveEmptyEntries);
        if (labels.Sum(label => 1 + Math.Min(label.Length, 63)) >= MaxNameLength)
            return WriteEmpty(request, query, DnsResponseCode.Ok, response);
        var end = Start(request, query, DnsResponseCode.Ok, 1, response);
        var start = end;
        end = WriteRecordHeader(response, end, TypePtr, 0);
        var data = end;
        foreach (var label in labels)
        {
            var length = Encoding.Latin1.GetBytes(label.Length > 63 ? label[..63] : label, response[(end + 1)..]);
            response[end] = (byte)length;
            end += 1 + length;
        }

        response[end++] = 0;
        BinaryPrimitives.WriteUInt16BigEndian(response[(start + 10)..], (ushort)(end - data));
        return Finish(query, response, end);
    }

    /// <summary>Writes a response without records: a known name without that type, or a failure.</summary>
    internal static int WriteEmpty(ReadOnlySpan<byte> request, in DnsQuery query, DnsResponseCode result, Span<byte> response)
        => Finish(query, response, Start(request, query, result, 0, response));

    /// <summary>Writes only the header, as the response to a query that could not be read.</summary>
    internal static int WriteProblem(ReadOnlySpan<byte> request, DnsResponseCode result, Span<byte> response)
    {
        response[..HeaderLength].Clear();
        request[..2].CopyTo(response);
        var flags = BinaryPrimitives.ReadUInt16BigEndian(request[2..]) & (OpcodeMask | FlagRecursionDesired);
        BinaryPrimitives.WriteUInt16BigEndian(response[2..], (ushort)(flags | FlagResponse | (int)result));
        return HeaderLength;
    }

    /// <summary>
    /// Whether a datagram from another resolver answers this query: it has the same id and the same question, and is a response.
    /// </summary>
    internal static bool IsResponseTo(ReadOnlySpan<byte> response, ReadOnlySpan<byte> request, in DnsQuery query)
        => response.Length >= query.QuestionEnd && response[..2].SequenceEqual(request[..2]) && (response[2] & 0x80) != 0
            && IsSameQuestion(response[HeaderLength..query.QuestionEnd], request[HeaderLength..query.QuestionEnd]);

    /// <summary>
    /// Whether the response is a failure (server failure, not implemented, refused), so that another resolver may do better.
    /// </summary>
    internal static bool IsFailure(ReadOnlySpan<byte> response) => (response[3] & 0x0f) is 2 or 4 or 5;

    /// <summary>The type of an address's record, and the length of its data.</summary>
    internal static (ushort Type, ushort Length) Record(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? (TypeAaaa, (ushort)16) : (TypeA, (ushort)4);

    /// <summary>Only the ASCII letters of the name may differ in case (RFC 4343). Type and class follow it.</summary>
    private static bool IsSameQuestion(ReadOnlySpan<byte> a, ReadOnlySpan<byte> b)
    {
        for (var i = 0; i < a.Length; i++)
        {
            if (a[i] != b[i] && !(i < a.Length - 4 && char.IsAsciiLetter((char)a[i]) && (a[i] ^ b[i]) == 0x20))
                return false;
        }

        return true;
    }

    private static int Start(ReadOnlySpan<byte> request, in DnsQuery query, DnsResponseCode result, int answerCount, Span<byte> response)
    {
        request[..query.QuestionEnd].CopyTo(response);
        var flags = FlagResponse | FlagRecursionAvailable | (query.Flags & FlagRecursionDesired) | (int)result;
        BinaryPrimitives.WriteUInt16BigEndian(response[2..], (ushort)flags);
        BinaryPrimitives.WriteUInt16BigEndian(response[4..], 1);
        BinaryPrimitives.WriteUInt16BigEndian(response[6..], (ushort)answerCount);
        BinaryPrimitives.WriteUInt16BigEndian(response[8..], 0);
        BinaryPrimitives.WriteUInt16BigEndian(response[10..], 0);
        return query.QuestionEnd;
    }

    private static int Finish(in DnsQuery query, Span<byte> response, int end)
    {
        if (query.EdnsSize is null)
            return end;
        response.Slice(end, OptLength).Clear();
        BinaryPrimitives.WriteUInt16BigEndian(response[(end + 1)..], TypeOpt);
        BinaryPrimitives.WriteUInt16BigEndian(response[(end + 3)..], EdnsDatagram);
        BinaryPrimitives.WriteUInt16BigEndian(response[10..], 1);
        return end + OptLength;
    }

    // Time to live 0, so that clients do not cache the answer: a moment later the address may belong to another task.
    private static int WriteRecordHeader(Span<byte> response, int at, ushort type, ushort length)
    {
        BinaryPrimitives.WriteUInt16BigEndian(response[at..], PointerToQuestion);
        BinaryPrimitives.WriteUInt16BigEndian(response[(at + 2)..], type);
        BinaryPrimitives.WriteUInt16BigEndian(response[(at + 4)..], ClassInternet);
        BinaryPrimitives.WriteUInt32BigEndian(response[(at + 6)..], 0);
        BinaryPrimitives.WriteUInt16BigEndian(response[(at + 10)..], length);
        return at + RecordHeaderLength;
    }

    // In practice the OPT record is the only additional record of a query. Any record before it is skipped.
    private static int? ReadEdnsSize(ReadOnlySpan<byte> message, int at)
    {
        var others = BinaryPrimitives.ReadUInt16BigEndian(message[6..]) + BinaryPrimitives.ReadUInt16BigEndian(message[8..]);
        var additional = BinaryPrimitives.ReadUInt16BigEndian(message[10..]);
        if (others != 0)
            return null;
        for (var i = 0; i < additional; i++)
        {
            if (!TryReadName(message, at, out var name, out var end) || end + 10 > message.Length)
                return null;
            if (name.Length == 0 && BinaryPrimitives.ReadUInt16BigEndian(message[end..]) == TypeOpt)
                return Math.Max(PlainDatagram, (int)BinaryPrimitives.ReadUInt16BigEndian(message[(end + 2)..]));
            at = end + 10 + BinaryPrimitives.ReadUInt16BigEndian(message[(end + 8)..]);
            if (at > message.Length)
                return null;
        }

        return null;
    }
}
