using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>A position between two records of a container's log.</summary>
/// <param name="Part">The number of the file, which it keeps when it is rotated and compressed.</param>
/// <param name="Offset">Bytes of the file before the position.</param>
/// <param name="Began">The time of the file's first record in 100 ns since the year 1, because file systems use a number again.</param>
internal readonly record struct ContainerLogCursor(ulong Part, long Offset, long Began);

/// <summary>Reads the records of a log in order, across rotated files and as the log grows.</summary>
internal sealed class RotatingLogReader : IAsyncDisposable
{
    private readonly string path;
    private readonly LogCodec codec;
    private readonly Queue<LogSegment> files;
    private readonly LogRecordSplitter lines;
    private long before; // bytes that are skipped at the beginning of the first file
    private long began;

    /// <param name="path">The newest file of the log.</param>
    /// <param name="files">Those to read, the oldest first, each at the position from which it is read.</param>
    /// <param name="filter">With one, <see cref="Cursor"/> cannot be stored.</param>
    internal RotatingLogReader(string path, LogCodec codec, IEnumerable<LogSegment> files, RecordFilter? filter = null)
    {
        this.path = path;
        this.codec = codec;
        this.files = new Queue<LogSegment>(files);
        lines = new LogRecordSplitter(codec, filter);
        if (this.files.TryPeek(out var first) && !first.IsCompressed)
            before = first.Lines.Position;
    }

    /// <summary>Whether rotation deleted files before they were read.</summary>
    internal bool HasGap { get; private set; }

    /// <summary>Starts after a cursor, or with the oldest file when the cursor's file no longer exists.</summary>
    internal static async Task<RotatingLogReader> FromAsync(string path, LogCodec codec, ContainerLogCursor? cursor, CancellationToken stop)
    {
        var all = LogFiles.OpenAll(path);
        var first = -1;
        for (var i = 0; i < all.Count && first < 0 && cursor is not null; i++)
        {
            if (all[i].Number == cursor.Value.Part && await BeganAsync(all[i], codec, stop) == cursor.Value.Began)
                first = i;
        }

        foreach (var read in all.Take(first))
            await read.DisposeAsync();
        var trail = new RotatingLogReader(path, codec, all.Skip(Math.Max(first, 0))) { HasGap = cursor is not null && first < 0 };
        if (first >= 0)
        {
            all[first].Lines.Position = trail.before = cursor!.Value.Offset;
            trail.began = cursor.Value.Began;
        }

        return trail;
    }

    /// <summary>The next record; null when there is none yet.</summary>
    internal async ValueTask<LogRecord?> NextAsync(CancellationToken stop)
    {
        while (true)
        {
            if (!files.TryPeek(out var file))
            {
                if (LogSegment.TryOpen(path) is not { } newest)
                    return null;
                files.Enqueue(newest);
                continue;
            }

            do
            {
                if (lines.Next() is { } record)
                {
                    if (began == 0)
                        began = record.Time.UtcTicks;
                    return record;
                }
            }
            while (await lines.FillAsync(file.Lines, stop));

            if (files.Count == 1)
            {
                // Only a file that is no longer the newest has a successor, and it is complete then.
                if (LogFiles.Next(path, file, out var isKept) is not { } next)
                    return null;
                if (await lines.FillAsync(file.Lines, stop))
                {
                    await next.DisposeAsync();
                    continue;
                }

                HasGap |= !isKept;
                files.Enqueue(next);
            }

            lines.Reset();
            (before, began) = (0, 0);
            await files.Dequeue().DisposeAsync();
        }
    }

    /// <summary>The file with the last record that was read.</summary>
    internal LogSegment Current => files.Peek();

    /// <summary>The position after the last record that was read.</summary>
    internal ContainerLogCursor Cursor => new(Current.Number, before + lines.Taken, began);

    public async ValueTask DisposeAsync()
    {
        while (files.TryDequeue(out var file))
            await file.DisposeAsync();
    }

    private static async Task<long> BeganAsync(LogSegment part, LogCodec codec, CancellationToken stop)
    {
        var head = new LogRecordSplitter(codec);
        LogRecord? first;
        while ((first = head.Next()) is null && await head.FillAsync(part.Lines, stop))
        {
        }

        part.Lines.Position = 0;
        return first?.Time.UtcTicks ?? 0;
    }
}
