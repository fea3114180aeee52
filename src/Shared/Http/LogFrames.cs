using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Http;

/// <summary>
/// Writes log records as the Engine API streams them (spec, "Attach to a container", stream format): a frame of
/// <c>{stream, 0, 0, 0, length as 32 bits big-endian}</c> and the line, or the bare lines of a terminal.
/// </summary>
public sealed class LogFrames(PipeWriter target, LogFraming framing, bool timestamps)
{
    /// <summary>The kind of a frame with a sentence about missing lines. A client asks for these with <c>notices=1</c>.</summary>
    public const byte NoticeKind = 4;

    /// <summary>The kind of the first frame of a search with <c>notices=1</c>. Its sentence says what is searched.</summary>
    public const byte ScopeKind = 5;

    private const byte ErrorKind = 3;
    private const int FlushThreshold = 32 << 10;

    /// <summary>Null unless the response is redacted.</summary>
    internal MaskedLog? Masked { get; init; }

    /// <summary>Puts one record into the target's buffer; <paramref name="details"/> are already encoded, empty for none.</summary>
    /// <param name="source">Tells the tasks of a merged log apart.</param>
    public void Write(LogRecord record, string details = "", string source = "")
    {
        if (Masked is null)
            WriteFrame(record, details);
        else
            WriteFrames(Masked.Add(source, new(record, details)));
    }

    private void WriteFrames(IEnumerable<DetailedRecord> lines)
    {
        foreach (var (record, details) in lines)
            WriteFrame(record, details);
    }

    private void WriteFrame(LogRecord record, string details)
    {
        var head = (timestamps ? ApiTimes.Fixed(record.Time) + " " : "") + (details.Length > 0 ? details + " " : "");
        var length = Encoding.UTF8.GetByteCount(head) + record.Line.Length;
        if (framing == LogFraming.Multiplexed)
        {
            var frame = target.GetSpan(8);
            frame[..4].Clear();
            frame[0] = record.Stream == "stderr" ? (byte)2 : (byte)1;
            BinaryPrimitives.WriteInt32BigEndian(frame[4..], length);
            target.Advance(8);
        }

        if (head.Length > 0)
            Encoding.UTF8.GetBytes(head, target);
        target.Write(record.Line.Span);
    }

    /// <summary>
    /// Reports that the stream is incomplete, and why, in a frame of kind 3: stock clients stop there and show it as an error. A raw stream
    /// has no frames, so there it is an ordinary line.
    /// </summary>
    public Task WriteErrorAsync(string sentence, CancellationToken stop) => WriteSentenceAsync(ErrorKind, sentence, stop);

    public Task WriteNoticeAsync(string sentence, CancellationToken stop) => WriteSentenceAsync(NoticeKind, sentence, stop);

    public Task WriteScopeAsync(string sentence, CancellationToken stop) => WriteSentenceAsync(ScopeKind, sentence, stop);

    private async Task WriteSentenceAsync(byte kind, string sentence, CancellationToken stop)
    {
        var text = Encoding.UTF8.GetBytes(sentence + "\n");
        if (framing == LogFraming.Multiplexed)
        {
            var frame = target.GetSpan(8);
            frame[..4].Clear();
            frame[0] = kind;
            BinaryPrimitives.WriteInt32BigEndian(frame[4..], text.Length);
            target.Advance(8);
        }

        await target.WriteAsync(text, stop);
    }

    /// <summary>Writes every record, and flushes whenever the next one is not there yet.</summary>
    public async Task WriteAllAsync<T>(IAsyncEnumerable<T> records, Action<T, LogFrames> write, CancellationToken stop)
    {
        await using var reader = records.GetAsyncEnumerator(stop);
        while (true)
        {
            var next = reader.MoveNextAsync();
            if (target.UnflushedBytes > 0 && (!next.IsCompleted || target.UnflushedBytes > FlushThreshold))
                await target.FlushAsync(stop);
            if (!await next)
                break;
            write(reader.Current, this);
        }

        WriteFrames(Masked?.Finish() ?? []);
    }

    /// <summary>Labels and context as <c>key=value</c> pairs joined by commas, each part escaped as in a query.</summary>
    public static string Details(IEnumerable<KeyValuePair<string, string>> pairs) =>
        string.Join(',', pairs.Select(p => $"{Uri.EscapeDataString(p.Key)}={Uri.EscapeDataString(p.Value)}"));
}

/// <summary>The way in which a log stream distinguishes stdout from stderr.</summary>
public enum LogFraming
{
    /// <summary>Each line in a frame that names its stream.</summary>
    Multiplexed,

    /// <summary>Bare bytes, for containers with a terminal.</summary>
    Raw,
}
