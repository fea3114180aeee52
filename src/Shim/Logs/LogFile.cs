using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Logs;

namespace Orchestrator.Shim.Logs;

/// <summary>
/// A log that is appended to and rotated by size, as by Docker's drivers. A full or broken disk costs lines but never stops the container:
/// lines that cannot be written are dropped and reported, and the next write tries again.
/// </summary>
internal sealed class LogFile : IDisposable
{
    private readonly LogTarget target;
    private readonly Action<Exception> failed;
    private readonly LogRotation rotation;
    private readonly LogBuffer? buffer;
    private SafeFileHandle? file;
    private long size;
    private long dropped;
    private ulong inode;

    /// <param name="target">The log's path and settings.</param>
    /// <param name="failed">Called when lines start to be dropped, and again with their size when writing works again.</param>
    internal LogFile(LogTarget target, Action<Exception>? failed = null)
    {
        this.target = target;
        this.failed = failed ?? (_ => { });
        rotation = new LogRotation(target, this.failed);
        if (target.Format == LogFormat.None)
            return;
        file = Reopen();
        if (target.BufferBytes is { } maxBytes)
            buffer = new LogBuffer(maxBytes, Write);
    }

    /// <summary>Null: the log may fill its disk.</summary>
    internal LogSpaceGuard? Space { get; init; }

    /// <summary>Appends complete lines. A line is never split over two files.</summary>
    internal void Append(ReadOnlySpan<byte> lines)
    {
        if (target.Format == LogFormat.None)
            return;
        if (buffer is null)
            Write(lines);
        else if (!buffer.TryAdd(lines))
            Interlocked.Add(ref dropped, lines.Length);
    }

    public void Dispose()
    {
        buffer?.Dispose();
        ReportDropped();
        rotation.Dispose();
        file?.Dispose();
    }

    private void Write(ReadOnlySpan<byte> lines)
    {
        while (!lines.IsEmpty)
        {
            var fit = lines.Length;
            try
            {
                file ??= Reopen();
                if (target.MaxSizeBytes is { } limit)
                {
                    if (size >= limit)
                        Replace(rotation.Rotate);
                    fit = UpTo(lines, limit - size);
                }
                RandomAccess.Write(file, lines[..fit], size);
                size += fit;
                ReportDropped();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                CutOff();
                if (rotation.DropOldest())
                    continue;
                if (Interlocked.Add(ref dropped, fit) == fit)
                    failed(error);
            }
            lines = lines[fit..];
            LimitGrowth(fit);
        }
    }

    /// <summary>
    /// Cuts a log that fills its disk in two steps: first the current file becomes an older one, and after the next share the older files
    /// are deleted. So the newest lines stay, nothing is copied, and readers follow as through any rotation.
    /// </summary>
    private void LimitGrowth(int written)
    {
        try
        {
            if (Space?.Count(written) is not { } share)
                return;
            var older = rotation.OlderBytes();
            if (older + size < share)
                return; // its own limit keeps it small
            if (older == 0)
            {
                Replace(rotation.Split);
                return;
            }

            rotation.DropOlder();
            var notice = Space.Notice(older);
            RandomAccess.Write(file ??= Reopen(), notice, size);
            size += notice.Length;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            CutOff();
            failed(error);
        }
    }

    /// <summary>The size of the current file in bytes.</summary>
    internal long Size => size;

    /// <summary>
    /// Identifies the current file, also after it was rotated. 0: with a buffer, appended lines may not be in the file yet.
    /// </summary>
    internal ulong Inode => buffer is null ? inode : 0;

    /// <summary>Cuts the file back to a size, if it is still the file with this inode number. After a rotation nothing happens.</summary>
    internal void TruncateTo(long length, ulong of)
    {
        if (of == 0 || of != Inode || length >= size || file is null)
            return;
        RandomAccess.SetLength(file, length);
        size = length;
    }

    /// <summary>Removes a partly written line, which a reader would join with the next one.</summary>
    private void CutOff()
    {
        try
        {
            if (file is not null)
                RandomAccess.SetLength(file, size);
        }
        catch (IOException error)
        {
            failed(error);
        }
    }

    private void ReportDropped()
    {
        if (dropped > 0 && Interlocked.Exchange(ref dropped, 0) is > 0 and var lost)
            failed(new IOException($"{lost} bytes could not be written to {target.Path} and were dropped"));
    }

    private void Replace(Func<SafeFileHandle> rotate)
    {
        file?.Dispose();
        file = null; // until the new file is open
        file = rotate();
        inode = FileOps.Status(target.Path)?.Inode ?? 0;
        size = 0;
    }

    private SafeFileHandle Reopen()
    {
        var opened = rotation.Open();
        size = RandomAccess.GetLength(opened);
        inode = FileOps.Status(target.Path)?.Inode ?? 0;
        return opened;
    }

    /// <summary>The length of the first lines that together have at least this many bytes; at least one line.</summary>
    private static int UpTo(ReadOnlySpan<byte> lines, long bytes)
    {
        if (lines.Length <= bytes)
            return lines.Length;
        var start = (int)Math.Max(bytes - 1, 0);
        return start + lines[start..].IndexOf((byte)'\n') + 1;
    }
}
