using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>A disk's bytes, or its inodes.</summary>
internal sealed record DiskAmount(long Total, long Free, long Floor)
{
    internal bool IsBelowFloor => Free < Floor;
}

/// <summary>A disk at one moment, as plans get it.</summary>
/// <param name="Inodes">All zero on a file system that does not count them.</param>
internal sealed record DiskCapacity(DiskAmount Bytes, DiskAmount Inodes)
{
    internal static DiskCapacity From(FileSystemUsage disk) => new(
        new(disk.Bytes, disk.AvailableBytes, DiskFloor.Bytes(disk)), new(disk.Inodes, disk.AvailableInodes, DiskFloor.Inodes(disk)));
}
