using System.Buffers;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>Reads one line of a log as its driver wrote it.</summary>
internal abstract class LogCodec
{
    internal static LogCodec Json { get; } = new JsonCodec();

    private static LogCodec Compact { get; } = new CompactCodec();

    internal static LogCodec For(LogFormat format) => format == LogFormat.Compact ? Compact : Json;

    /// <summary>Null when the line is incomplete, because a crash interrupted the write.</summary>
    internal abstract LogRecord? Parse(ReadOnlySpan<byte> line);

    /// <summary>Whether this record ends a line of the container's output. If not, the next record continues the line.</summary>
    internal abstract bool EndsLine(ReadOnlySpan<byte> line);

    /// <summary>The longest part of a text that a record with this text has unchanged.</summary>
    internal virtual ReadOnlySpan<byte> FindLiteral(ReadOnlySpan<byte> text) => text;

    private sealed class JsonCodec : LogCodec
    {
        /// <summary>The bytes that the driver may escape. 0xe2 begins the line separator, and 0xef the replacement character.</summary>
        private static readonly SearchValues<byte> Escaped =
            SearchValues.Create([.. Enumerable.Range(0, ' ').Select(control => (byte)control), .. "\"\\<>&"u8, 0xe2, 0xef]);

        internal override ReadOnlySpan<byte> FindLiteral(ReadOnlySpan<byte> text)
        {
            ReadOnlySpan<byte> best = [];
            foreach (var range in text.SplitAny(Escaped))
            {
                var part = range.Start.Value > 0 && text[range.Start.Value - 1] > 0x7f ? text[range][2..] : text[range];
                best = part.Length > best.Length ? part : best;
            }

            return best;
        }

        internal override LogRecord? Parse(ReadOnlySpan<byte> line) => JsonLogLine.Parse(line);

        // A record that ends a line of the container's has an escaped line end as its text's last character.
        internal override bool EndsLine(ReadOnlySpan<byte> line) => line.IndexOf("\\n\",\"stream\""u8) >= 0;
    }

    private sealed class CompactCodec : LogCodec
    {
        internal override LogRecord? Parse(ReadOnlySpan<byte> line)
        {
            if (CompactLine.Read(line) is not var (error, complete, time))
                return null;
            var text = line[CompactLine.HeadLength..];
            var bytes = new byte[text.Length + (complete ? 1 : 0)];
            text.CopyTo(bytes);
            if (complete)
                bytes[^1] = (byte)'\n';
            return new LogRecord { Line = bytes, Stream = error ? "stderr" : "stdout", Time = time };
        }

        internal override bool EndsLine(ReadOnlySpan<byte> line) =>
            CompactLine.Read(line.TrimEnd((byte)'\n')) is { IsComplete: true };
    }
}
