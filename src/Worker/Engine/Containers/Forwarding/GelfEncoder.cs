using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Encodes messages of the Graylog Extended Log Format 1.1, which is JSON. Datagrams are compressed and split into chunks; on a stream a
/// zero byte ends each message.
/// </summary>
internal sealed class GelfEncoder : LogEncoder
{
    /// <summary>The largest datagram. It fits into an Ethernet frame, as with Docker.</summary>
    private const int MaxBytes = 1420;
    private const int ChunkHead = 12;
    private const int MaxChunks = 128;

    public required string Hostname { get; init; }

    /// <summary>Fields that are sent with each message. Their names begin with an underscore.</summary>
    public required IReadOnlyDictionary<string, string> Fields { get; init; }

    /// <summary><c>gzip</c>, <c>zlib</c> or <c>none</c>; null: the messages go over a stream.</summary>
    public required string? Compression { get; init; }

    /// <summary>The compression level, from -1 (the compressor's default) to 9.</summary>
    public int Level { get; init; } = 1;

    /// <summary>Returns eight random bytes that mark the chunks of one message.</summary>
    public required Func<byte[]> NewId { get; init; }

    internal override IReadOnlyList<ReadOnlyMemory<byte>> Encode(LogRecord record)
    {
        if (Text(record).IsEmpty)
            return [];
        var json = Json(record);
        return Compression switch
        {
            null => [(byte[])[.. json.Span, 0]],
            "none" => Chunks(json),
            _ => Chunks(Compress(json.Span)),
        };
    }

    private ReadOnlyMemory<byte> Json(LogRecord record)
    {
        var into = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(
            into, new JsonWriterOptions { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        json.WriteStartObject();
        json.WriteString("version", "1.1");
        json.WriteString("host", Hostname);
        json.WriteString("short_message", Encoding.UTF8.GetString(Text(record)));
        json.WriteNumber("timestamp", record.Time.ToUnixTimeMilliseconds() / 1000m);
        json.WriteNumber("level", Severity(record));
        foreach (var (name, value) in Fields)
            json.WriteString(name, value);
        json.WriteEndObject();
        json.Flush();
        return into.WrittenMemory;
    }

    private byte[] Compress(ReadOnlySpan<byte> json)
    {
        using var packed = new MemoryStream();
        var options = new ZLibCompressionOptions { CompressionLevel = Level };
        using (Stream packing = Compression == "gzip"
            ? new GZipStream(packed, options, leaveOpen: true)
            : new ZLibStream(packed, options, leaveOpen: true))
            packing.Write(json);
        return packed.ToArray();
    }

    private IReadOnlyList<ReadOnlyMemory<byte>> Chunks(ReadOnlyMemory<byte> message)
    {
        if (message.Length <= MaxBytes)
            return [message];
        const int capacity = MaxBytes - ChunkHead;
        var count = (message.Length + capacity - 1) / capacity;
        if (count > MaxChunks)
            throw new InvalidDataException(
                string.Create(CultureInfo.InvariantCulture,
                    $"gelf: a message of {message.Length} bytes needs {count} chunks, but only {MaxChunks} are allowed"));
        var id = NewId();
        return [.. Enumerable.Range(0, count).Select(i => (ReadOnlyMemory<byte>)(byte[])
            [0x1e, 0x0f, .. id, (byte)i, (byte)count,
                .. message.Slice(i * capacity, Math.Min(capacity, message.Length - (i * capacity))).Span])];
    }
}
