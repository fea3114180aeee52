using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>The ranges of a file that a scan reads. All other blocks are those of the former manifest.</summary>
/// <param name="Differs">Gets the offset of each block whose content has changed; null if no range is read as a check.</param>
internal sealed record PartialRead(List<ByteRange> Ranges, Action<long>? Differs);

/// <summary>
/// The logs of one scan. A file is watched in the next log before it is looked up in the former one, so each write is in one of them.
/// </summary>
/// <param name="former">The log of the manifest with which the scan compares.</param>
internal sealed class ScanWrites(VolumeWrites volume, WriteLog? former) : IDisposable
{
    /// <summary>Smaller files are read in full. A volume that has no others causes no tracing.</summary>
    internal const long MinBytes = 1 << 20;

    private WriteLog? next;
    private bool hasBegun;

    /// <summary>The scan begins a log. A freeze does not, because it cannot wait for the writeback of mapped files.</summary>
    internal bool Watches { get; init; }

    /// <summary>The arguments for <see cref="CheckPlan"/>.</summary>
    internal (double From, double Until) Checked { get; init; }

    private WriteLog? Former => volume.IsDistrusted ? null : former;

    /// <summary>Call it first for each large file. False: the scan has no log.</summary>
    internal bool TryWatch(in InodeStatus status, string scratch)
    {
        if (Watches && !hasBegun)
            (next, hasBegun) = (volume.TryBegin(scratch, status.Device), true);
        next?.Watch(status.Inode);
        return (Watches ? next : Former) is not null;
    }

    /// <summary>Call it before a watched file is read. False: its writes are not all reported.</summary>
    internal bool TryPrepare(SafeFileHandle file, ulong inode)
    {
        next?.Watch(file, inode);
        return (next ?? former)!.Covers(file);
    }

    /// <summary>Whether the former log has a write to a file whose size is unchanged. Null: it does not know.</summary>
    internal bool? IsWritten(in InodeStatus status) =>
        Former?.Find(status.Inode, status.Size, status.Size) is { } blocks ? blocks.Ranges(status.Size).Count > 0 : null;

    internal bool IsCheckDue(in InodeStatus status) => Due(status).Count > 0;

    /// <summary>Null: all of the file must be read.</summary>
    internal PartialRead? Find(SafeFileHandle file, InodeStatus status, long formerSize, string path)
    {
        if (formerSize < MinBytes || Former?.Find(status.Inode, formerSize, status.Size) is not { } written)
            return null;
        var (ranges, due) = (written.Ranges(status.Size), Due(status));
        return due.Count == 0 ? new(ranges, null) : new(Unite(ranges, due), offset =>
        {
            if (!written.Contains(offset) && Former?.HasMissed(file, status.Inode, offset) == true)
                volume.Distrust(path);
        });
    }

    /// <summary>Gives the scan's log to the caller.</summary>
    internal WriteLog? TakeLog() => Interlocked.Exchange(ref next, null);

    public void Dispose() => next?.Dispose();

    private static List<ByteRange> Unite(List<ByteRange> first, List<ByteRange> second)
    {
        List<ByteRange> all = [.. first, .. second], united = [];
        all.Sort((a, b) => a.Start.CompareTo(b.Start));
        foreach (var range in all)
        {
            if (united.Count > 0 && range.Start <= united[^1].End)
                united[^1] = united[^1] with { End = Math.Max(range.End, united[^1].End) };
            else
                united.Add(range);
        }

        return united;
    }

    private List<ByteRange> Due(in InodeStatus status) => CheckPlan.Due(status.Inode, status.Size, Checked.From, Checked.Until);
}
