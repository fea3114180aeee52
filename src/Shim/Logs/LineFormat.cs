using System.Buffers;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Logs;

namespace Orchestrator.Shim.Logs;

/// <summary>Writes one line of output in a log's format.</summary>
internal abstract class LineFormat
{
    internal static LineFormat Json => new JsonLines([]);

    internal static LineFormat For(LogTarget target) => target.Format switch
    {
        LogFormat.Json => new JsonLines(JsonLine.Attributes(target.Attributes)),
        LogFormat.Compact => new CompactLines(),
        LogFormat.None => new NoLines(),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <param name="text">The line without its line end.</param>
    /// <param name="complete">Whether there was a line end. Otherwise the rest of the line follows, or the stream has ended.</param>
    /// <param name="stream"><c>stdout</c> or <c>stderr</c>.</param>
    /// <param name="time">When the line began.</param>
    internal abstract void Write(
        ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text, bool complete, ReadOnlySpan<byte> stream, DateTimeOffset time);

    /// <summary>Lines that were read together have the same time, which is formatted only once.</summary>
    private sealed class JsonLines(byte[] attributes) : LineFormat
    {
        private byte[] ending = [];
        private byte[] endingStream = [];
        private DateTimeOffset endingTime;

        internal override void Write(
            ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text, bool complete, ReadOnlySpan<byte> stream, DateTimeOffset time)
        {
            if (time != endingTime || !stream.SequenceEqual(endingStream))
            {
                ending = JsonLine.Ending(stream, time, attributes);
                endingStream = stream.ToArray();
                endingTime = time;
            }
            JsonLine.Write(into, text, complete, ending);
        }
    }

    private sealed class CompactLines : LineFormat
    {
        internal override void Write(
            ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text, bool complete, ReadOnlySpan<byte> stream, DateTimeOffset time) =>
            CompactLine.Write(into, text, complete, stream, time);
    }

    private sealed class NoLines : LineFormat
    {
        internal override void Write(
            ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text, bool complete, ReadOnlySpan<byte> stream, DateTimeOffset time)
        {
        }
    }
}
