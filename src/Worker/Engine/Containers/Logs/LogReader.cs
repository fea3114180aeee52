using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>
/// Reads a container's log: whole lines in the order in which they were written, across rotated files, and new lines as they are written.
/// </summary>
internal static class LogReader
{
    /// <param name="path">The newest file of the log.</param>
    /// <param name="watch">Needed only to follow the log.</param>
    /// <param name="ended">Completes when nothing more will be written; a follower then reads to the end and stops.</param>
    /// <param name="codec">The log's format; json-file's by default.</param>
    internal static IAsyncEnumerable<LogRecord> ReadAsync(
        string path, LogQuery query, DirectoryWatch? watch, Task ended, CancellationToken stop, LogCodec? codec = null)
    {
        return query is { Grep: not null, Tail: { } tail } ? ReadLastMatchesAsync(Read, query, tail) : Read(query);

        IAsyncEnumerable<LogRecord> Read(LogQuery part) => part is { Grep: not null, GrepContext: > 0 }
            ? ReadWithContextAsync(Read(part with { Grep = null, Since = null }), part)
            : ReadLinesAsync(path, part, watch, ended, codec ?? LogCodec.Json, stop);
    }

    /// <summary>A match before the period's start has its context too, so that a later start only removes lines.</summary>
    private static async IAsyncEnumerable<LogRecord> ReadWithContextAsync(IAsyncEnumerable<LogRecord> all, LogQuery query)
    {
        var (search, context) = (new LogSearch(query.Grep!), new SearchContext<LogRecord>(query.GrepContext ?? 0));
        await foreach (var line in all)
        {
            foreach (var shown in context.Add(line, search.IsIn(line.Line.Span)).Where(one => !(one.Time < query.Since)))
                yield return shown;
        }
    }

    /// <summary>Searches twice, which takes no memory for the lines. Times and not counts join the two, because files may rotate.</summary>
    private static async IAsyncEnumerable<LogRecord> ReadLastMatchesAsync(
        Func<LogQuery, IAsyncEnumerable<LogRecord>> read, LogQuery query, int tail)
    {
        var (kept, dropped, droppedAtSameTime) = (new Queue<DateTimeOffset>(), (DateTimeOffset?)null, 0);
        await foreach (var line in read(query with { Tail = null, Follow = false }))
        {
            kept.Enqueue(line.Time);
            if (kept.Count <= tail)
                continue;
            droppedAtSameTime = kept.Peek() == dropped ? droppedAtSameTime + 1 : 1;
            dropped = kept.Dequeue();
        }

        if (kept.Count == 0 && !query.Follow)
            yield break;
        await foreach (var line in read(query with { Tail = null, Since = dropped ?? query.Since }))
        {
            if (line.Time != dropped || droppedAtSameTime-- <= 0)
                yield return line;
        }
    }

    private static async IAsyncEnumerable<LogRecord> ReadLinesAsync(
        string path, LogQuery query, DirectoryWatch? watch, Task ended, LogCodec codec, [EnumeratorCancellation] CancellationToken stop)
    {
        var search = query.Grep is { } text ? new LogSearch(text) : null;
        // Subscribe before the first read, so that no later change is missed.
        using var changes = query.Follow ? watch!.Subscribe(Path.GetDirectoryName(path)!) : null;
        var files = new Queue<LogSegment>(LogFiles.OpenAll(path));
        if (query.Tail is { } tail)
            SkipTo(files, tail, codec);
        // A container may write faster than its log is read. Unless it is followed, the log ends where it ends now.
        var newest = query.Follow ? null : files.LastOrDefault();
        var end = newest?.Lines.Length ?? 0;
        var isInNewest = false;
        await using var trail = new RotatingLogReader(path, codec, files, search is null ? null : new(codec, search));
        var assembler = new LogAssembler();
        while (true)
        {
            var isOver = ended.IsCompleted;
            while (await trail.NextAsync(stop) is { } record && !IsLater())
            {
                if (assembler.Add(record) is not { } line || !IsWanted(line, query, search))
                    continue;
                if (line.Time > query.Until)
                    yield break;
                yield return line;
            }

            if (!query.Follow || isOver)
                break;
            await WaitAsync(changes!, ended, stop);
        }

        foreach (var line in assembler.Rest().Where(line => IsWanted(line, query, search)))
        {
            if (!(line.Time > query.Until))
                yield return line;
        }

        // The file itself is compared, not its number, which file systems use again.
        bool IsLater()
        {
            var isNewest = ReferenceEquals(trail.Current, newest);
            isInNewest |= isNewest;
            return newest is not null && isInNewest && (!isNewest || trail.Cursor.Offset > end);
        }
    }

    private static bool IsWanted(LogRecord line, LogQuery query, LogSearch? search) =>
        (line.Stream == "stdout" ? query.Stdout : query.Stderr) && !(line.Time < query.Since) && search?.IsIn(line.Line.Span) != false;

    internal static async Task WaitAsync(DirectorySubscription changes, Task ended, CancellationToken stop)
    {
        var changed = changes.Changed.WaitToReadAsync(stop).AsTask();
        var first = await Task.WhenAny(changed, ended);
        stop.ThrowIfCancellationRequested();
        if (first == changed)
        {
            await changed;
            changes.Changed.TryRead(out _);
        }
    }

    private static void SkipTo(Queue<LogSegment> files, int tail, LogCodec codec)
    {
        var all = files.ToList();
        var missing = tail;
        var first = all.Count;
        while (first > 0 && (missing > 0 || first == all.Count))
        {
            var lines = all[--first].Lines;
            var (offset, still) = LogTail.Find(lines, missing, codec);
            lines.Position = offset;
            missing = still;
        }

        for (var i = 0; i < first; i++)
            files.Dequeue().DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
