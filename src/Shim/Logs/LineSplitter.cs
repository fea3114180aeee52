using System.Buffers;
using Orchestrator.Runtime.Logs;

namespace Orchestrator.Shim.Logs;

/// <summary>
/// Splits one output stream into log lines. A line longer than 16 KiB is written in chunks of that size. Only the last chunk ends with a
/// newline, and all have the time of the first. A rest at the end of the stream has no newline.
/// </summary>
internal sealed class LineSplitter(ReadOnlyMemory<byte> stream, LineFormat? format = null)
{
    private const int MaxLineLength = LogRecordLimits.MaxChunkSize;

    private readonly LineFormat format = format ?? LineFormat.Json;
    private byte[] pending = [];
    private int held;
    private DateTimeOffset? chunkTime;

    /// <summary>The number of bytes of the current, incomplete line.</summary>
    internal int Held => held;

    /// <summary>Takes bytes from the stream and writes the lines that they complete.</summary>
    internal void Take(ReadOnlySpan<byte> bytes, DateTimeOffset now, ArrayBufferWriter<byte> lines)
    {
        while (!bytes.IsEmpty)
        {
            var available = bytes[..Math.Min(bytes.Length, MaxLineLength - held)];
            var end = available.IndexOf((byte)'\n');
            if (end >= 0)
            {
                Emit(available[..end], complete: true, now, lines);
                bytes = bytes[(end + 1)..];
            }
            else if (held + available.Length == MaxLineLength)
            {
                Emit(available, complete: false, now, lines);
                bytes = bytes[available.Length..];
            }
            else
            {
                Hold(available);
                return;
            }
        }
    }

    /// <summary>Writes the rest when the stream has ended.</summary>
    internal void Finish(DateTimeOffset now, ArrayBufferWriter<byte> lines)
    {
        if (held > 0)
            Emit([], complete: false, now, lines);
    }

    private void Emit(ReadOnlySpan<byte> rest, bool complete, DateTimeOffset now, ArrayBufferWriter<byte> lines)
    {
        var time = chunkTime ?? now;
        if (held > 0)
        {
            Hold(rest);
            format.Write(lines, pending.AsSpan(0, held), complete, stream.Span, time);
            held = 0;
        }
        else
        {
            format.Write(lines, rest, complete, stream.Span, time);
        }
        chunkTime = complete ? null : time;
    }

    private void Hold(ReadOnlySpan<byte> bytes)
    {
        if (pending.Length < held + bytes.Length)
            Array.Resize(ref pending, Math.Min(MaxLineLength, Math.Max(256, 2 * (held + bytes.Length))));
        bytes.CopyTo(pending.AsSpan(held));
        held += bytes.Length;
    }
}
