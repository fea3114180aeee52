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

    private sealed class JsonCodec : LogCodec
    {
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
