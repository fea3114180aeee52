namespace Orchestrator.Linux;

/// <summary>A file's time as the kernel keeps it: seconds since 1970, which may be negative, and nanoseconds.</summary>
public readonly record struct Timespec(long Seconds, long Nanoseconds);

/// <summary>Everything from statx(2) that a faithful copy of a file needs.</summary>
/// <param name="Changed">The ctime in nanoseconds since 1970. Programs cannot set it.</param>
public readonly record struct InodeStatus(
    FileKind Kind, uint Permissions, uint Uid, uint Gid, long Size, long AllocatedBytes, uint Links, ulong Inode, ulong Device,
    uint Major, uint Minor, Timespec Accessed, Timespec Modified, long Changed)
{
    /// <summary>Distinguishes the file from every other one that exists on the host at the same time.</summary>
    public UInt128 Identity => new(Device, Inode);

    /// <summary>The length of a regular file without its holes; 0 for other kinds.</summary>
    public long DataBytes => Kind == FileKind.Regular ? Math.Min(Size, AllocatedBytes) : 0;

    internal static InodeStatus From(in Statx x) => new(
        (FileKind)(x.Mode & 0xf000), x.Mode & 0xfffu, x.Uid, x.Gid, (long)x.Size, (long)x.Blocks * 512, x.Links, x.Inode,
        ((ulong)x.DeviceMajor << 32) | x.DeviceMinor, x.NodeMajor, x.NodeMinor,
        new(x.AccessedSeconds, x.AccessedNanoseconds), new(x.ModifiedSeconds, x.ModifiedNanoseconds),
        (x.ChangedSeconds * 1_000_000_000) + x.ChangedNanoseconds);
}
