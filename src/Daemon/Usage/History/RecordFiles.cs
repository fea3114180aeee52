using System.Buffers.Binary;
using System.Globalization;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>Reads a record, which is valid only during the call.</summary>
internal delegate void RecordReader(DateTimeOffset at, ReadOnlySpan<byte> record);

/// <summary>
/// Records with times, for a week and up to a size, in one file for each hour. A record follows its length, its time and a checksum, so a
/// reader ends at one that a crash has torn. Nothing is synced. One caller appends, and any thread may read.
/// </summary>
internal sealed class RecordFiles(string folder, long maxBytes)
{
    internal static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    private const int HeadBytes = 16;
    private const long HourSeconds = 3600;

    /// <summary>The file that was last written, and the end of its last whole record.</summary>
    private (long Hour, long Length)? current;
    private long olderBytes;

    /// <summary>Past the size, the oldest hours are deleted. A record for which the present hour has no space left is dropped.</summary>
    internal void Append(DateTimeOffset at, ReadOnlySpan<byte> record)
    {
        var hour = HourOf(at);
        var length = current is { } known && known.Hour == hour ? known.Length : Scan(hour, (_, _) => { });
        var size = length + HeadBytes + record.Length;
        if (current?.Hour != hour || olderBytes + size > maxBytes)
            DeleteOld(hour, Math.Max(0, maxBytes - size));
        current = (hour, length);
        if (size > maxBytes)
            return;
        byte[] framed = [.. new byte[HeadBytes], .. record];
        BinaryPrimitives.WriteInt32LittleEndian(framed.AsSpan(4), record.Length);
        BinaryPrimitives.WriteInt64LittleEndian(framed.AsSpan(8), at.ToUnixTimeSeconds());
        BinaryPrimitives.WriteUInt32LittleEndian(framed, Crc32C.Compute(framed.AsSpan(4)));
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        using var file = File.OpenHandle(PathOf(hour), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        var offset = Math.Min(length, RandomAccess.GetLength(file)); // somebody may have deleted the file
        RandomAccess.Write(file, framed, offset);
        current = (hour, offset + framed.Length);
    }

    /// <summary>Reads the records from the first time on, and before the second.</summary>
    internal void Read(DateTimeOffset from, DateTimeOffset until, RecordReader read, CancellationToken stop)
    {
        foreach (var hour in ListHours().Where(hour => hour >= HourOf(from) && hour <= HourOf(until)))
        {
            stop.ThrowIfCancellationRequested();
            Scan(hour, (at, record) =>
            {
                if (at >= from && at < until)
                    read(at, record);
            });
        }
    }

    private static long HourOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / HourSeconds;

    /// <returns>The end of the last whole record.</returns>
    private long Scan(long hour, RecordReader read)
    {
        using var file = TryOpen(hour);
        var (buffer, end) = (new byte[4096], 0L);
        while (file is not null && file.ReadAtLeast(buffer.AsSpan(0, HeadBytes), HeadBytes, throwOnEndOfStream: false) == HeadBytes)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(buffer.AsSpan(4));
            if (length < 0 || length > file.Length - file.Position)
                break;
            if (buffer.Length < HeadBytes + length)
                Array.Resize(ref buffer, 2 * (HeadBytes + length));
            file.ReadExactly(buffer, HeadBytes, length);
            if (BinaryPrimitives.ReadUInt32LittleEndian(buffer) != Crc32C.Compute(buffer.AsSpan(4, HeadBytes - 4 + length)))
                break;
            var at = DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64LittleEndian(buffer.AsSpan(8)));
            read(at, buffer.AsSpan(HeadBytes, length));
            end = file.Position;
        }

        return end;
    }

    private FileStream? TryOpen(long hour)
    {
        try
        {
            return new(PathOf(hour), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 64 << 10);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Keeps the newest files by their count, and not by their age. So a jump of the clock does not delete the history.</summary>
    private void DeleteOld(long present, long allowed)
    {
        olderBytes = 0;
        var isFull = false;
        foreach (var (index, hour) in ListHours().Where(hour => hour != present).Reverse().Index())
        {
            var size = new FileInfo(PathOf(hour)).Length;
            isFull |= index >= MaxAge.TotalHours || olderBytes + size > allowed;
            if (isFull)
                File.Delete(PathOf(hour));
            else
                olderBytes += size;
        }
    }

    private List<long> ListHours() => !Directory.Exists(folder) ? [] :
    [
        .. Directory.GetFiles(folder)
            .Select(Path.GetFileName)
            .Select(name => long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var hour) ? hour : -1)
            .Where(hour => hour >= 0).Order(),
    ];

    private string PathOf(long hour) => Path.Combine(folder, hour.ToString(CultureInfo.InvariantCulture));
}
