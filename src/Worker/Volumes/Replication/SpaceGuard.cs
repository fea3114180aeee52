using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Ends a copy before it takes the last free space of a disk, which the node's databases and its journal need too.</summary>
internal sealed class SpaceGuard(string folder)
{
    private const long MaxReserve = 256 << 20, CheckInterval = 16 << 20;

    private long sinceCheck = CheckInterval;

    internal SpareSpace Spare { get; init; } = SpareSpace.None;

    /// <summary>The free bytes above the reserve, which is 2 % of the disk and at most 256 MiB.</summary>
    internal long AvailableBytes
    {
        get
        {
            var usage = FileSystemUsage.Read(folder);
            return Math.Max(0, usage.AvailableBytes - Math.Min(usage.Bytes / 50, MaxReserve));
        }
    }

    internal long AvailableInodes => FileSystemUsage.Read(folder) is { Inodes: > 0 } usage ? usage.AvailableInodes : long.MaxValue;

    internal static string Describe(long bytes) => $"{Math.Ceiling(bytes / 1e5) / 10:0.#} MB";

    /// <summary>Call it before each write.</summary>
    internal void Use(long bytes)
    {
        sinceCheck += bytes;
        if (sinceCheck < CheckInterval)
            return;
        sinceCheck = 0;
        Spare.FreeUntil(() => AvailableBytes >= bytes + CheckInterval);
        if (AvailableBytes < bytes)
            throw ReplicationException.LackOfSpace($"the disk of {folder} is nearly full: free some space there");
    }

    /// <summary>For a program whose writes cannot be counted: call it often.</summary>
    internal void RequireReserve()
    {
        Spare.FreeUntil(() => AvailableBytes > 0);
        if (AvailableBytes == 0)
            throw ReplicationException.LackOfSpace($"the disk of {folder} is nearly full: free some space there");
    }

    internal void Require(long bytes, long inodes, string work = "the update")
    {
        Spare.FreeUntil(() => AvailableBytes >= bytes && AvailableInodes >= inodes);
        if (AvailableBytes is var available && available < bytes)
        {
            throw ReplicationException.LackOfSpace(
                $"the disk of {folder} has {Describe(available)} free, and {work} needs {Describe(bytes)}: free some space there");
        }

        if (AvailableInodes < inodes)
            throw ReplicationException.LackOfSpace($"the disk of {folder} has no inodes for {inodes} more files: delete some files there");
    }
}
