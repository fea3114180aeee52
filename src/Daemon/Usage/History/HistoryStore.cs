using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>
/// This node's part of the history, in <c>DATA-ROOT/history</c>: its own usage and requests and, on a manager, the marks.
/// </summary>
internal sealed class HistoryStore(string dataRoot)
{
    internal const long MaxUsageBytes = 256 << 20, MaxMarkBytes = 16 << 20;

    private readonly RecordFiles minutes = new(Path.Combine(dataRoot, "history", "usage"), MaxUsageBytes);
    private readonly RecordFiles marks = new(Path.Combine(dataRoot, "history", "marks"), MaxMarkBytes);

    internal void Append(DateTimeOffset at, Minute minute) => minutes.Append(at, MinuteCodec.Write(MinutePlan.ListRows(minute)));

    internal void Append(DateTimeOffset at, HistoryMark mark) => marks.Append(at, ModelJson.Write(mark));

    /// <summary>The columns of each key. A step in which this node has recorded nothing is null.</summary>
    internal List<SubjectHistory> Read(IReadOnlyList<SeriesKey> keys, HistoryRange range, CancellationToken stop)
    {
        ulong[] hashes = [.. keys.Select(key => key.Hash)];
        var sums = new long[range.Count][][];
        var counts = new int[range.Count];
        minutes.Read(range.From, range.Until, (at, record) =>
        {
            var step = range.IndexOf(at);
            counts[step]++;
            MinuteCodec.Add(record, hashes, sums[step] ??= [.. keys.Select(key => new long[key.Columns.Length])]);
        }, stop);
        return
        [
            .. keys.Select((key, row) => new SubjectHistory("", key.Text, key.Columns.Index().ToDictionary(
                column => column.Item, column => ReadColumn(row, column.Index, column.Item), StringComparer.Ordinal))),
        ];

        IReadOnlyList<long?> ReadColumn(int row, int column, string name)
        {
            var (unit, isMean) = (SeriesKey.UnitOf(name), SeriesKey.IsMean(name));
            return [.. sums.Zip(counts, (step, count) => step?[row][column] * unit / (isMean ? count : 1))];
        }
    }

    /// <summary>A mark is written at most one <see cref="MarkPlan.RepeatInterval"/> after any time of its period.</summary>
    internal List<HistoryMark> ReadMarks(IReadOnlyCollection<string> subjects, HistoryRange range, CancellationToken stop)
    {
        var found = new List<HistoryMark>();
        marks.Read(range.From, range.Until + (2 * MarkPlan.RepeatInterval), (_, record) =>
        {
            if (ModelJson.Read<HistoryMark>(record) is var mark && subjects.Contains(mark.SubjectId))
                found.Add(mark);
        }, stop);
        return MarkPlan.Merge(found, range);
    }
}
