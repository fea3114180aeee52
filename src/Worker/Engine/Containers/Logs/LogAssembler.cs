using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>Joins the parts of long lines. Only the last part of a line ends with a newline.</summary>
internal sealed class LogAssembler
{
    /// <summary>A line that grows beyond this size is returned in parts.</summary>
    internal const int MaxBufferedBytes = 1 << 20;

    private readonly Dictionary<string, (LogRecord First, MemoryStream Bytes)> open = new(StringComparer.Ordinal);

    /// <summary>Returns the whole line when the record completes it, else null. Its time is that of its first part.</summary>
    internal LogRecord? Add(LogRecord record)
    {
        var complete = record.Line.Span is [.., (byte)'\n'];
        if (!open.TryGetValue(record.Stream, out var line))
        {
            if (complete)
                return record;
            line = (record, new MemoryStream());
            open[record.Stream] = line;
        }

        line.Bytes.Write(record.Line.Span);
        return complete || line.Bytes.Length >= MaxBufferedBytes ? Take(record.Stream) : null;
    }

    /// <summary>The incomplete lines at the end of the log, oldest first.</summary>
    internal IEnumerable<LogRecord> Rest() => [.. open.Keys.ToList().Select(Take).OrderBy(r => r.Time)];

    private LogRecord Take(string stream)
    {
        open.Remove(stream, out var line);
        using (line.Bytes)
            return line.First with { Line = line.Bytes.ToArray() };
    }
}
