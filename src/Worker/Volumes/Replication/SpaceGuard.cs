using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Ends a copy at the <see cref="DiskFloor"/>.</summary>
internal sealed class SpaceGuard(string folder)
{
    private long allowedBytes;

    internal SpareSpace Spare { get; init; } = SpareSpace.None;

    /// <summary>The free bytes above the floor.</summary>
    internal long AvailableBytes => Math.Max(0, DiskFloor.BytesAbove(FileSystemUsage.Read(folder)));

    internal long AvailableInodes => Math.Max(0, DiskFloor.InodesAbove(FileSystemUsage.Read(folder)));

    internal static string Describe(long bytes) => $"{Math.Ceiling(bytes / 1e5) / 10:0.#} MB";

    /// <summary>Call it before each write.</summary>
    internal void Use(long bytes)
    {
        if ((allowedBytes -= bytes) <= 0)
            allowedBytes = DiskFloor.Stride(RequireFloor(bytes));
    }

    /// <summary>For a program whose writes cannot be counted: call it often.</summary>
    internal FileSystemUsage RequireFloor(long bytes = 0)
    {
        var disk = Free(bytes, inodes: 1);
        return DiskFloor.Fits(disk, bytes, inodes: 1)
            ? disk
            : throw ReplicationException.LackOfSpace($"the disk of {folder} is nearly full: free some space there");
    }

    internal void Require(long bytes, long inodes, string work = "the update")
    {
        var disk = Free(bytes, inodes);
        if (Math.Max(0, DiskFloor.BytesAbove(disk)) is var available && available < bytes)
        {
            throw ReplicationException.LackOfSpace(
                $"the disk of {folder} has {Describe(available)} free, and {work} needs {Describe(bytes)}: free some space there");
        }

        if (Math.Max(0, DiskFloor.InodesAbove(disk)) < inodes)
            throw ReplicationException.LackOfSpace($"the disk of {folder} has no inodes for {inodes} more files: delete some files there");
    }

    /// <summary>Lets other data give way if so much does not fit, and returns the disk's usage afterwards.</summary>
    internal FileSystemUsage Free(long bytes, long inodes)
    {
        var disk = FileSystemUsage.Read(folder);
        if (DiskFloor.Fits(disk, bytes, inodes))
            return disk;
        Spare.Free(bytes, inodes);
        return FileSystemUsage.Read(folder);
    }
}
