using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>Reads the logs of many tasks as one log. Only the logs of tasks that ran at the same time are open at the same time.</summary>
/// <param name="current">Returns a log where it is now: it may have been archived or shortened since it was listed.</param>
internal sealed class TaskLogMerge(Func<TaskLog, TaskLog> current)
{
    /// <summary>A longer tail is not counted, because the count takes memory for each line.</summary>
    private const int MaxCountedTail = 1_000_000;

    internal static IAsyncEnumerable<LogRecord> ReadAsync(TaskLog log, LogQuery query, CancellationToken stop) =>
        LogReader.ReadAsync(log.Path, query with { Follow = false }, watch: null, Task.CompletedTask, stop, LogCodec.For(log.Format));

    internal async IAsyncEnumerable<ArchivedLine> ReadAsync(
        IReadOnlyList<TaskLog> logs, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        var sources = query.Tail is { } tail and <= MaxCountedTail
            ? await SelectTailsAsync(logs, query, tail, stop)
            : [.. logs.Select(log => new Source(log))];
        var waiting = new Queue<Source>(sources.OrderBy(source => source.Log.From));
        var open = new PriorityQueue<Source, long>();
        try
        {
            while (waiting.Count + open.Count > 0)
            {
                if (waiting.TryPeek(out var source) && !(open.TryPeek(out _, out var next) && next < source.Log.From.UtcTicks))
                {
                    source = waiting.Dequeue();
                    source.Records = ReadAsync(current(source.Log), query with { Tail = source.Tail }, stop).GetAsyncEnumerator(stop);
                }
                else
                {
                    source = open.Peek();
                    yield return new(source.Log.Task, source.Records!.Current);
                    open.Dequeue();
                }

                if (await source.Records.MoveNextAsync())
                    open.Enqueue(source, source.Records.Current.Time.UtcTicks);
            }
        }
        finally
        {
            // A reader that has ended or failed has closed its files.
            while (open.TryDequeue(out var source, out _))
                await source.Records!.DisposeAsync();
        }
    }

    /// <summary>Finds how many of the last lines each log has. Logs that ended before those lines are not opened.</summary>
    private async Task<List<Source>> SelectTailsAsync(IReadOnlyList<TaskLog> logs, LogQuery query, int tail, CancellationToken stop)
    {
        // As in Docker, a tail is cut before the other options apply. That of a search is cut after them.
        var counted = query.Grep is null ? new() { Tail = tail } : query;
        var last = new PriorityQueue<Source, long>();
        var sources = new List<Source>();
        foreach (var log in logs.OrderByDescending(log => log.To))
        {
            if (last.Count == tail && !(last.TryPeek(out _, out var oldest) && oldest < log.To.UtcTicks))
                break;
            var source = new Source(log) { Tail = 0 };
            sources.Add(source);
            await foreach (var record in ReadAsync(current(log), counted, stop))
            {
                source.Tail++;
                last.Enqueue(source, record.Time.UtcTicks);
                if (last.Count > tail)
                    last.Dequeue().Tail--;
            }
        }

        return sources.FindAll(source => source.Tail > 0);
    }

    private sealed class Source(TaskLog log)
    {
        internal TaskLog Log => log;
        internal int? Tail { get; set; }
        internal IAsyncEnumerator<LogRecord>? Records { get; set; }
    }
}
