using System.Text;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Http;

/// <summary>A record of a log, with its encoded details.</summary>
internal sealed record DetailedRecord(LogRecord Record, string Details);

/// <summary>
/// Hides stored values in the records of one response. A search is repeated in the result: the nodes search the original lines, and their
/// matches would spell a value out.
/// </summary>
/// <param name="currentMask">A followed log outlasts a change of the values.</param>
internal sealed class MaskedLog(Func<ValueMask> currentMask, LogQuery query)
{
    private readonly LogSearch? search = query.Grep is { } text ? new(text) : null;
    private readonly Dictionary<string, SearchContext<DetailedRecord>> contexts = new(StringComparer.Ordinal);

    /// <summary>The end of each stream's last chunk, if it may begin a value.</summary>
    private readonly Dictionary<(string Source, string Stream), DetailedRecord> held = [];

    /// <summary>Takes the next record of a task or container, and returns those to send now.</summary>
    internal IReadOnlyList<DetailedRecord> Add(string source, DetailedRecord next)
    {
        var (mask, record) = (currentMask(), next.Record);
        if (mask.IsEmpty && held.Count == 0)
            return [next];
        var text = (held.Remove((source, record.Stream), out var before) ? Read(before) : "") + Read(next);
        var (shown, rest) = record.Line.Length < LogRecord.ChunkBytes ? (mask.Hide(text), "") : mask.HideInChunk(text);
        if (rest.Length > 0)
            held[(source, record.Stream)] = With(next, rest);
        return Search(source, With(next, shown));
    }

    /// <summary>Returns what is still held back at the end of the logs.</summary>
    internal List<DetailedRecord> Finish() =>
        [.. held.SelectMany(entry => Search(entry.Key.Source, With(entry.Value, currentMask().Hide(Read(entry.Value)))))];

    /// <summary>Latin-1 keeps every byte.</summary>
    private static string Read(DetailedRecord line) => Encoding.Latin1.GetString(line.Record.Line.Span);

    private static DetailedRecord With(DetailedRecord line, string text) =>
        line with { Record = line.Record with { Line = Encoding.Latin1.GetBytes(text) } };

    private IReadOnlyList<DetailedRecord> Search(string source, DetailedRecord line)
    {
        var isNotice = line.Record.Line.Span.StartsWith("[orch: "u8);
        if (search is null || isNotice)
            return [line];
        if (!contexts.TryGetValue(source, out var context))
            contexts[source] = context = new(query.GrepContext ?? 0);
        return context.Add(line, search.IsIn(line.Record.Line.Span));
    }
}
