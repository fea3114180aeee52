using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>Lists a tree, and opens the files that may differ from a former manifest.</summary>
/// <param name="settling">See <see cref="CopyLimits.Settling"/>.</param>
internal sealed class TreeScanner(string root, string scratch, ScanMode mode, TimeSpan settling) : IDisposable
{
    /// <summary>After so many files, one sync of the file system is cheaper than waiting for each further one.</summary>
    private const int MaxSingleWritebacks = 256;

    /// <summary>Opening a file takes as long as reading so many bytes.</summary>
    private const int OpenBytes = 8192;

    private readonly PrefetchingWalker walker = new(root, scratch);
    private readonly InodeTable firstNames = new(scratch);
    private readonly long started = Now;
    private ulong device;
    private bool hasReliableTimes;
    private long writebacks;

    /// <summary>If set, large files are read only where they have been written.</summary>
    internal ScanWrites? Writes { get; init; }

    /// <summary>In <see cref="ScanMode.Verify"/>, the attributes of a file with an earlier ctime are not read.</summary>
    internal long CheckedBefore { get; init; }

    /// <summary>The tree has a mount or a btrfs subvolume in it.</summary>
    internal bool SpansDevices { get; private set; }

    internal long Entries { get; private set; }

    /// <summary>The bytes of the files that were opened for reading, and <see cref="OpenBytes"/> for each.</summary>
    internal long ReadBytes { get; private set; }

    /// <summary>The scan fails before it exceeds this.</summary>
    internal long MaxReadBytes { get; set; } = long.MaxValue;

    /// <summary>The path of the entry that is being read.</summary>
    internal string Path => walker.Path;

    /// <summary>The clock with which the kernel stamps files, which no other can stand in for.</summary>
    internal static long Now => (TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;

    internal IEnumerable<ScannedEntry> Scan(TreeManifest? basis, CancellationToken cancel)
    {
        // Other file systems, such as tmpfs, do not stamp every first write to a clean page of a shared mapping.
        (device, hasReliableTimes) = (Inodes.Status(walker.Root).Device, Enum.IsDefined(FileSystems.Magic(walker.Root)));
        var old = basis?.ReadOutline() ?? new(null, null);
        while (walker.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            SpansDevices |= walker.Status.Device != device;
            if (mode == ScanMode.Snapshot && walker.Status.Inode == FileSystems.OmittedSubvolumeInode)
                throw new ReplicationException($"/{Path} has become a btrfs subvolume, which a snapshot omits; copy again");
            EnsureStill(walker.Status);
            while (old.IsBefore(walker.Depth, walker.Name))
                old.MoveNext();
            var (known, stamp) = (old.Match(walker.Depth, walker.Name), old.Stamp);
            if (known is not null)
                old.MoveNext();
            if ((FindLink(known) ?? Recognize(known, stamp) ?? Open(known, stamp)) is not { } found)
                continue;
            using var file = found.Content?.File;
            Count(found);
            yield return found;
            if (file is not null && mode == ScanMode.Still)
                EnsureStill(Inodes.Status(file));
        }

        EnsureStill(default);
    }

    public void Dispose()
    {
        walker.Dispose();
        firstNames.Dispose();
    }

    private void Count(in ScannedEntry found)
    {
        Entries++;
        ReadBytes += found.Content is null ? 0 : OpenBytes + found.Bytes;
        if (ReadBytes > MaxReadBytes)
            throw new ReplicationException($"more files in {root} have changed than expected; copy again") { IsWorthRetrying = true };
    }

    private ScannedEntry? FindLink(TreeEntry? known)
    {
        // A large file that is renamed during the scan is seen twice. It must not be both moved from its name and unchanged there.
        var status = walker.Status;
        return status.Kind != FileKind.Directory && (status.Links > 1 || known?.Size >= MovedFiles.MinBytes)
            && firstNames.Find(status.Identity) is { } first
            ? new(new(walker.Depth, walker.Name, TreeEntry.HardLink) { Target = first }, new(InodeOf(status), 0), default, 0, false)
            : null;
    }

    /// <summary>The former entry, if the file need not be opened.</summary>
    private ScannedEntry? Recognize(TreeEntry? known, FileStamp stamp)
    {
        if (known is null)
            return null;
        var status = walker.Status;
        var isSameInode = stamp.Inode != 0 && stamp.Inode == InodeOf(status);
        if (TryWatch(status, Math.Max(known.Size, status.Size)))
            return isSameInode && known.Matches(status) && IsUnwritten(stamp, status) ? Found(known, stamp, status, null) : null;
        if (known.Matches(status) && (mode == ScanMode.Verify
            ? known is { Attributes.IsEmpty: true, Kind: not FileKind.Symlink } || status.Changed < CheckedBefore
            : isSameInode && stamp.Changed != 0 && stamp.Changed == status.Changed))
            return Found(known, stamp, status, null);
        if (mode is not (ScanMode.BeforeFreeze or ScanMode.BeforeClone) || !isSameInode || IsSettled(status)
            || (known.Kind, status.Kind) is not (FileKind.Regular, FileKind.Regular))
            return null;
        using var pinned = mode == ScanMode.BeforeClone ? Inodes.Pin(walker.Directory, walker.Name) : null;
        if (pinned is not null && Inodes.Status(pinned).Kind == FileKind.Regular)
        {
            using var file = Inodes.OpenPinned(pinned, FileAccess.Read);
            FileBlocks.WriteBack(file);
        }

        return Found(known, stamp, status, null);
    }

    private bool TryWatch(in InodeStatus status, long size) =>
        Writes is not null && status.Kind == FileKind.Regular && size >= ScanWrites.MinBytes && status.Device == device
        && Writes.TryWatch(status, scratch);

    private bool IsUnwritten(FileStamp stamp, in InodeStatus status)
    {
        if (stamp.Changed == 0 || Math.Abs(stamp.Changed) != status.Changed)
            return false;
        if (Writes!.IsWritten(status) is { } isWritten)
            return !isWritten && (stamp.Changed > 0 || !Writes.IsCheckDue(status));

        // The walker's status is older than the watch, and no log has a write between the two.
        return stamp.Changed > 0 && Inodes.Status(walker.Directory, walker.Name) is { } now
            && (now.Inode, now.Changed) == (status.Inode, status.Changed);
    }

    /// <summary>Null if the file has vanished, or has become a directory.</summary>
    private ScannedEntry? Open(TreeEntry? known, FileStamp stamp)
    {
        if (walker.Status.Kind == FileKind.Directory)
            return Describe(walker.Directory, walker.Status);
        using var pinned = Inodes.Pin(walker.Directory, walker.Name);
        if (pinned is null || Inodes.Status(pinned) is not { Kind: not FileKind.Directory } status)
            return mode == ScanMode.Still ? throw Changed() : null;
        EnsureStill(status);
        if (status.Kind != FileKind.Regular || (mode == ScanMode.Verify && known?.Matches(status) == true))
            return Describe(pinned, status);
        var file = Inodes.OpenPinned(pinned, FileAccess.Read);
        try
        {
            var content = new FileContent(file, 0) { IsTracked = TryWatch(status, status.Size) && Writes!.TryPrepare(file, status.Inode) };
            var entry = TreeEntry.From(walker.Depth, walker.Name, status) with { Attributes = AttributeSet.From(file) };
            if (!content.IsTracked || known is null || stamp.Inode != status.Inode || walker.Status.Inode != status.Inode
                || Writes!.Find(file, status, known.Size, Path) is not { } part)
                return Found(entry, PrepareFullRead(file, status), status, content);
            content = content with { Extents = content.FindExtents(part.Ranges, status.Size), Differs = part.Differs };
            return Found(entry, new(status.Inode, IsReliable(status) ? -status.Changed : 0), status, content);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private FileStamp PrepareFullRead(SafeFileHandle file, in InodeStatus status)
    {
        // A write to a dirty page of a shared mapping changes no time. After a writeback no page is dirty, so the next write changes
        // the ctime, and the read sees every earlier one. A freeze cannot wait for that: the next scan reads its files again.
        var isReliable = mode is not (ScanMode.Still or ScanMode.Unstamped or ScanMode.Verify) && IsReliable(status);
        if (isReliable && ++writebacks == MaxSingleWritebacks)
            FileSystems.Sync(walker.Root);
        if (isReliable)
            FileBlocks.WriteBack(file);
        // A page that could not be written stays in the cache as a clean one.
        if (mode == ScanMode.Verify)
            FileBlocks.DropCache(file);
        return new(InodeOf(status), isReliable ? status.Changed : 0);
    }

    private ScannedEntry Describe(SafeFileHandle file, in InodeStatus status)
    {
        var stamp = new FileStamp(InodeOf(status), IsReliable(status) ? status.Changed : 0);
        var entry = TreeEntry.From(walker.Depth, walker.Name, status) with
        {
            Target = status.Kind == FileKind.Symlink ? Inodes.ReadLink(file) : "", Attributes = AttributeSet.From(file),
        };
        return Found(entry, stamp, status, null);
    }

    private ScannedEntry Found(TreeEntry entry, FileStamp stamp, in InodeStatus status, FileContent? content)
    {
        var isShared = status.Kind != FileKind.Directory
            && (status.Links > 1 || (content is not null && entry.Size >= MovedFiles.MinBytes));
        if (isShared)
            firstNames.Add(status.Identity, walker.Path);
        return new(entry, stamp, status.Accessed, status.DataBytes, isShared, content);
    }

    /// <summary>A received copy's files are recognized without their inodes, so none of them may count as renamed.</summary>
    private ulong InodeOf(in InodeStatus status) => status.Device == device && mode != ScanMode.Verify ? status.Inode : 0;

    private bool IsSettled(in InodeStatus status) => status.Changed < Now - (settling.Ticks * TimeSpan.NanosecondsPerTick);

    private bool IsReliable(in InodeStatus status) =>
        hasReliableTimes && mode != ScanMode.Snapshot && status.Device == device && IsSettled(status);

    /// <summary>A ctime in the future comes from a clock that was set back, and not from a writer.</summary>
    private void EnsureStill(in InodeStatus status)
    {
        if (mode == ScanMode.Still
            && (walker.HasMissed || (status.Changed > started + TimeSpan.NanosecondsPerTick && status.Changed <= Now)))
            throw Changed();
    }

    private ReplicationException Changed() => new(
        $"{root}/{Path} changed while the volume's containers were stopped or frozen: end the process on the host that writes there")
    {
        IsWorthRetrying = true,
    };
}
