using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Numbers the records of long lines. A line of more than 16 KiB has several records: full ones without a newline, and the rest. The last
/// line of a log may have no newline either, but it is not full.
/// </summary>
internal sealed class LineFragments
{
    private readonly Dictionary<string, (string Id, int Count)> open = new(StringComparer.Ordinal);

    /// <summary>Null for a record that holds a whole line.</summary>
    /// <param name="record">The next record of the log.</param>
    /// <param name="newId">Makes the id that the fragments of a line have in common.</param>
    internal LineFragment? Next(LogRecord record, Func<string> newId)
    {
        var isLast = record.Line.Length < LogRecordLimits.MaxChunkSize || record.Line.Span[^1] == '\n';
        var isOpen = open.TryGetValue(record.Stream, out var line);
        if (isLast && !isOpen)
            return null;
        line = isOpen ? line with { Count = line.Count + 1 } : (newId(), 1);
        if (isLast)
            open.Remove(record.Stream);
        else
            open[record.Stream] = line;
        return new LineFragment(line.Id, line.Count, isLast);
    }
}

/// <summary>One fragment of a long log line.</summary>
/// <param name="Id">The id that all fragments of the line share.</param>
/// <param name="Ordinal">Counts from 1.</param>
/// <param name="IsLast">Whether the fragment ends the line.</param>
internal readonly record struct LineFragment(string Id, int Ordinal, bool IsLast);
