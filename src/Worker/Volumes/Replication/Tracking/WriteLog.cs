using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Tracing;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>
/// The changed blocks of the files that one scan has watched. A block that is not in the log still has the content that any read since
/// <see cref="Watch(SafeFileHandle, ulong)"/> has seen. Nothing is ever taken out, so a copy that fails has nothing to put back.
/// </summary>
internal sealed class WriteLog : IDisposable
{
    private readonly Dictionary<ulong, BlockSet?> files = [];
    private readonly DeviceWrites device;

    internal WriteLog(DeviceWrites device)
    {
        this.device = device;
        device.TryUse(table => table.Logs.Add(files));
    }

    /// <summary>False: events are lost, and the log knows no file any more.</summary>
    internal bool IsComplete() => device.IsComplete();

    internal bool Covers(SafeFileHandle file) => device.Covers(file);

    /// <summary>Watches a file that is then proved unchanged without a read.</summary>
    internal void Watch(ulong inode) => device.TryUse(table => table.Watch(files, inode));

    /// <summary>Watches a file that is then read.</summary>
    internal void Watch(SafeFileHandle file, ulong inode)
    {
        Watch(inode);
        FileWriteEvents.AwaitWriters(file);
        var isMapped = false;
        device.TryUse(table => isMapped = table.IsMapped(inode));
        if (isMapped)
            FileBlocks.WriteBack(file); // only a clean page has an event for its next write
    }

    /// <summary>The blocks that may differ from a read of the file at its former size. Null: the log does not know.</summary>
    internal BlockSet? Find(ulong inode, long formerSize, long size)
    {
        BlockSet? found = null;
        device.TryUse(_ =>
        {
            found = files.TryGetValue(inode, out var blocks) ? new() : null;
            if (blocks is not null)
                found!.Add(blocks);
        });
        if (size != formerSize)
            found?.Add(Math.Min(size, formerSize), long.MaxValue);
        return found;
    }

    /// <summary>Whether no write explains a change that a read has just seen. A write's data may be visible before its event.</summary>
    internal bool HasMissed(SafeFileHandle file, ulong inode, long offset)
    {
        FileWriteEvents.AwaitWriters(file);
        var isMissed = false;
        device.TryUse(table => isMissed = files[inode]?.Contains(offset) != true && !table.MayBeInFlight(inode, offset));
        return isMissed && IsComplete();
    }

    public void Dispose()
    {
        device.Remove(files);
        files.Clear();
    }
}
