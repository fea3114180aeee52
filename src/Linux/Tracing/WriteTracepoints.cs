namespace Orchestrator.Linux.Tracing;

/// <summary>A tracepoint that reports writes, with the kernel's filter for it and the meaning of its fields.</summary>
internal sealed record WriteTracepoint(
    Tracepoint Point, string Filter, WriteKind Kind, TraceField Inode, TraceField First, TraceField Second,
    Func<long, long, (long Start, long End)> Range)
{
    internal FileWrite Read(ReadOnlySpan<byte> record, TimeSpan at)
    {
        var (start, end) = Range(First.Read(record), Second.Read(record));
        return new(Kind, (ulong)Inode.Read(record), start, end, at);
    }
}

/// <summary>Chooses the tracepoints that between them report every change of a file's content on one file system.</summary>
internal sealed class WriteTracepoints
{
    private const string MountedEvents = "/sys/kernel/tracing/events";

    private readonly List<WriteTracepoint> chosen = [];
    private readonly string events, onDevice;

    private WriteTracepoints(string events, ulong device) =>
        (this.events, onDevice) = (events, $"dev == {((device >> 32) << 20) | (uint)device}"); // the kernel's dev_t

    /// <exception cref="IOException">The kernel or the file system lacks one.</exception>
    internal static List<WriteTracepoint> Choose(FileSystemMagic type, ulong device, long blockBytes)
    {
        if (type is not (FileSystemMagic.Ext4 or FileSystemMagic.Xfs))
            throw new IOException("the file system is neither ext4 nor xfs");
        using var detached = Directory.Exists(MountedEvents) ? null : MountTree.New("tracefs", []);
        var points = new WriteTracepoints(detached is null ? MountedEvents : $"{FileOps.PathOf(detached)}/events", device);
        points.AddCommon();
        if (type == FileSystemMagic.Ext4)
            points.AddExt4(blockBytes);
        else
            points.AddXfs();
        return points.chosen;
    }

    /// <summary>The event has no size, but a folio is aligned to its size, and at most as large as the pages of one page table.</summary>
    internal static (long Start, long End) MaxFolioAt(long index, long pageBytes)
    {
        var bits = index | (pageBytes / sizeof(long));
        return Span(index * pageBytes, (bits & -bits) * pageBytes);
    }

    private static (long Start, long End) Span(long start, long length) =>
        (start, (ulong)length > (ulong)(long.MaxValue - start) ? long.MaxValue : start + length);

    private void AddCommon()
    {
        // It names the disk and not the file system, so files of other file systems are reported too.
        var dirty = Find("writeback/writeback_dirty_page") ?? Require("writeback/writeback_dirty_folio");
        chosen.Add(new(dirty, "ino != 0", WriteKind.Dirtied, dirty.Field("ino"), dirty.Field("index"), default,
            (index, _) => MaxFolioAt(index, Environment.SystemPageSize)));

        // The flags are IOMAP_WRITE and IOMAP_DIRECT. Newer kernels give no length at offset 0, and have the second tracepoint.
        var iteration = Find("iomap/iomap_apply") ?? Require("iomap/iomap_iter");
        Add(iteration, WriteKind.DirectBegin, new("pos", "length"), Span, " && (flags & 1) && (flags & 16) && length != 0");
        Add(Find("iomap/iomap_dio_rw_begin"), WriteKind.DirectBegin, new("pos", "count"), Span, " && pos == 0");
        Add(Find("iomap/iomap_dio_complete"), WriteKind.DirectEnd, new("pos", "ret"), (end, count) => (end - count, end), " && ret > 0");
    }

    private void AddExt4(long blockBytes)
    {
        Add(Require("ext4/ext4_da_write_end"), WriteKind.Locked, new("pos", "len"), Span);
        Add(Require("ext4/ext4_write_end"), WriteKind.Locked, new("pos", "len"), Span);
        Add(Require("ext4/ext4_punch_hole"), WriteKind.Announced, new("offset", "len"), Span);
        Add(Require("ext4/ext4_zero_range"), WriteKind.Announced, new("offset", "len"), Span);
        AddRest(Require("ext4/ext4_collapse_range"), WriteKind.Announced, "offset");
        AddRest(Require("ext4/ext4_insert_range"), WriteKind.Announced, "offset");

        // A truncation also clears the end of the block before the first one that it removes.
        Add(Require("ext4/ext4_ext_remove_space"), WriteKind.Locked, new("start", "end"),
            (first, last) => (Math.Max(0, first - 1) * blockBytes, (last + 1) * blockBytes));
        AddRest(Require("ext4/ext4_free_inode"), WriteKind.Locked, null);
        AddRest(Require("ext4/ext4_journalled_write_end"), WriteKind.Locked, null);
    }

    private void AddXfs()
    {
        Add(Require("xfs/xfs_file_buffered_write"), WriteKind.Locked, new("offset", "count"), Span);
        Add(Require("xfs/xfs_reflink_remap_range"), WriteKind.Locked, new("dest_offset", "len", "dest_ino"), Span);

        // A deleted file is truncated before its inode is used again.
        AddRest(Require("xfs/xfs_itruncate_extents_start"), WriteKind.Locked, "new_size");
        AddRest(Require("xfs/xfs_free_file_space"), WriteKind.Locked, null);
        AddRest(Find("xfs/xfs_zero_file_space"), WriteKind.Locked, null);
        AddRest(Require("xfs/xfs_insert_file_space"), WriteKind.Locked, null);
        AddRest(Find("xfs/xfs_swap_extent_before"), WriteKind.Locked, null);
        AddRest(Find("xfs/xfs_exchrange_before"), WriteKind.Locked, null);
    }

    private void Add(Tracepoint? point, WriteKind kind, FieldNames fields, Func<long, long, (long, long)> range, string filter = "")
    {
        var (first, second, inode) = fields;
        if (point is not null)
            chosen.Add(new(point, onDevice + filter, kind, point.Field(inode), point.Field(first), point.Field(second), range));
    }

    /// <param name="from">The field with the first byte that changes; null: all of the file.</param>
    private void AddRest(Tracepoint? point, WriteKind kind, string? from)
    {
        if (point is null)
            return;
        var first = from is null ? default : point.Field(from);
        chosen.Add(new(point, onDevice, kind, point.Field("ino"), first, default, (start, _) => (start, long.MaxValue)));
    }

    private Tracepoint? Find(string name) => KernelFile.ReadOrNull($"{events}/{name}/format") is { } format ? new(name, format) : null;

    private Tracepoint Require(string name) => Find(name) ?? throw new IOException($"the kernel has no tracepoint {name}");

    private sealed record FieldNames(string First, string Second, string Inode = "ino");
}
