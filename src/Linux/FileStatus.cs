using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>A file's status from statx(2).</summary>
public readonly record struct FileStatus(
    FileKind Kind, uint Permissions, uint Uid, uint Gid, long Size, uint Links, ulong Inode, ulong Device,
    uint Major, uint Minor, long ModifiedSeconds, uint ModifiedNanoseconds)
{
    /// <summary>The ctime: the last change of the content or of this status, in seconds since 1970. Programs cannot set it.</summary>
    public long ChangedSeconds { get; private init; }

    public uint ChangedNanoseconds { get; private init; }

    public static FileStatus From(in Statx x) => new(
        (FileKind)(x.Mode & 0xf000), x.Mode & 0xfffu, x.Uid, x.Gid, (long)x.Size, x.Links, x.Inode,
        ((ulong)x.DeviceMajor << 32) | x.DeviceMinor,
        x.NodeMajor, x.NodeMinor, x.ModifiedSeconds, x.ModifiedNanoseconds)
    {
        ChangedSeconds = x.ChangedSeconds, ChangedNanoseconds = x.ChangedNanoseconds,
    };
}

/// <summary>The S_IFMT part of a mode.</summary>
public enum FileKind
{
    Fifo = 0x1000,
    Character = 0x2000,
    Directory = 0x4000,
    Block = 0x6000,
    Regular = 0x8000,
    Symlink = 0xa000,
    Socket = 0xc000,
}

/// <summary>The kernel's struct statx; 256 bytes.</summary>
[StructLayout(LayoutKind.Sequential, Size = 256)]
public struct Statx
{
    public uint Mask, BlockSize;
    public ulong Attributes;
    public uint Links, Uid, Gid;
    public ushort Mode, Spare0;
    public ulong Inode, Size, Blocks, AttributesMask;
    public long AccessedSeconds;
    public uint AccessedNanoseconds, Spare1;
    public long CreatedSeconds;
    public uint CreatedNanoseconds, Spare2;
    public long ChangedSeconds;
    public uint ChangedNanoseconds, Spare3;
    public long ModifiedSeconds;
    public uint ModifiedNanoseconds, Spare4;
    public uint NodeMajor, NodeMinor, DeviceMajor, DeviceMinor;
}
