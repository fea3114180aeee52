using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>Splits a file's bytes into records. An incomplete line is kept until the rest has been written.</summary>
/// <param name="filter">Null: every record is returned.</param>
internal sealed class LogRecordSplitter(LogCodec codec, RecordFilter? filter = null)
{
    private byte[] buffer = new byte[filter is null ? 64 << 10 : 256 << 10];
    private int begin;
    private int end;

    /// <summary>Bytes of the file up to the end of the record that was taken last.</summary>
    internal long Taken { get; private set; }

    /// <summary>Reads more of the file. False at its end.</summary>
    internal async ValueTask<bool> FillAsync(Stream file, CancellationToken stop)
    {
        if (begin > 0)
        {
            buffer.AsSpan(begin, end - begin).CopyTo(buffer);
            end -= begin;
            begin = 0;
        }

        if (end == buffer.Length)
            Array.Resize(ref buffer, buffer.Length * 2);
        var read = await file.ReadAsync(buffer.AsMemory(end), stop);
        end += read;
        filter?.UseBlock(buffer.AsSpan(0, end));
        return read > 0;
    }

    /// <summary>The next complete record; damaged ones are skipped.</summary>
    internal LogRecord? Next()
    {
        while (buffer.AsSpan(begin, end - begin).IndexOf((byte)'\n') is >= 0 and var length)
        {
            var line = buffer.AsSpan(begin, length);
            var isSkipped = filter?.CanSkip(line, begin) == true;
            begin += length + 1;
            Taken += length + 1;
            if (isSkipped || codec.Parse(line) is not { } record)
                continue;
            filter?.Follow(record);
            return record;
        }

        return null;
    }

    /// <summary>Starts with another file. An incomplete line at the end of the last file is dropped.</summary>
    internal void Reset()
    {
        begin = end = 0;
        Taken = 0;
    }
}
