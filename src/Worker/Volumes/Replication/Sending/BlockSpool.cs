using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>Keeps extents of a volume's files in one file without a name, so a crash leaves nothing behind.</summary>
internal sealed class BlockSpool(SourceVolume volume) : IDisposable
{
    private readonly (SafeFileHandle File, long MaxBytes) spool = volume.CreateSpool();
    private readonly byte[] buffer = ArrayPool<byte>.Shared.Rent(ChangeCodec.MaxWriteBytes);
    private long written;
    private int buffered;

    /// <summary>It has all data after <see cref="Flush"/>.</summary>
    internal SafeFileHandle File => spool.File;

    /// <summary>The extents of a file of this size after newer ones have been laid over older ones. Both lists ascend.</summary>
    internal static List<FileExtent> Overlay(List<FileExtent> older, List<FileExtent> newer, long size)
    {
        var (result, position, next) = (new List<FileExtent>(older.Count + newer.Count), 0L, 0);
        foreach (var extent in newer)
        {
            KeepUntil(extent.Offset);
            result.Add(extent);
            position = extent.End;
        }

        KeepUntil(size);
        return result;

        void KeepUntil(long limit)
        {
            for (; next < older.Count; next++)
            {
                var (from, to) = (Math.Max(position, older[next].Offset), Math.Min(limit, older[next].End));
                if (from < to)
                    result.Add(older[next].Slice(from, to));
                if (older[next].End > limit)
                    return;
            }
        }
    }

    /// <summary>Returns the extent with its source in the spool. Bytes beyond the file's end are zeros.</summary>
    internal FileExtent Add(SafeFileHandle file, FileExtent extent)
    {
        if (extent.Source is not { } source)
            return extent;
        var position = written + buffered;
        if (position + extent.Length > spool.MaxBytes)
            throw volume.SpoolFull(spool.MaxBytes);
        if (buffered + extent.Length > buffer.Length)
            Flush();
        var data = buffer.AsSpan(buffered, (int)extent.Length);
        data[FileBlocks.Read(file, data, source)..].Clear();
        buffered += data.Length;
        return extent with { Source = position };
    }

    internal void Flush()
    {
        FileBlocks.Write(File, buffer.AsSpan(0, buffered), written);
        (written, buffered) = (written + buffered, 0);
    }

    public void Dispose()
    {
        File.Dispose();
        ArrayPool<byte>.Shared.Return(buffer);
    }
}
