namespace Orchestrator.Daemon.Disks;

/// <summary>Decides whether a file system is nearly full. A condition clears later than it is raised, so that it does not flap.</summary>
internal static class DiskPressurePlan
{
    /// <summary>A large disk is not nearly full at a tenth of its size.</summary>
    private const long MaxReserve = 10L << 30;

    private const long FullBytes = 4 << 20, FullInodes = 16;

    /// <summary>More than a task frees when it fails for the disk, and takes again at its next start.</summary>
    private const long RoomBytes = 16 << 20, RoomInodes = 256;

    /// <summary>The message of a disk on which writes fail; null while they work.</summary>
    internal static string? FindFull(string location, (long Total, long Free) bytes, (long Total, long Free) inodes, bool wasFull)
    {
        if (bytes.Free < (wasFull ? Math.Clamp(bytes.Total / 20, FullBytes, RoomBytes) : FullBytes))
            return $"the disk of {location} is full: free some space";
        var minInodes = wasFull ? Math.Clamp(inodes.Total / 20, FullInodes, RoomInodes) : FullInodes;
        return inodes.Total > 0 && inodes.Free < minInodes ? $"the disk of {location} has no free inodes: delete files" : null;
    }

    /// <summary>
    /// The condition's message; null while there is enough free space. It names the limit and not the free space, which always moves.
    /// </summary>
    /// <param name="location">As in <c>the data root /var/lib/orch</c>.</param>
    /// <param name="before">The result of the previous call.</param>
    internal static string? Evaluate(string location, (long Total, long Free) bytes, (long Total, long Free) inodes, string? before)
    {
        var reserve = Math.Min(bytes.Total / 10, MaxReserve);
        var space = $"the disk of {location} is nearly full (less than {(reserve == MaxReserve ? "10 GiB" : "10%")} free): free some space, see \"orch system df\"";
        var files = $"the disk of {location} is nearly out of inodes (less than 5% free): delete files, see \"orch system df\"";
        return IsBelow(bytes.Free, reserve, space) ? space : IsBelow(inodes.Free, inodes.Total / 20, files) ? files : null;

        bool IsBelow(long free, long limit, string message) => free < (before == message ? limit + (limit / 2) : limit);
    }
}
