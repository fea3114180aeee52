using Orchestrator.Linux;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;

namespace Orchestrator.Worker.Disks;

/// <summary>Chooses when the archive of logs is trimmed, and to which size. Used by one loop.</summary>
internal sealed class LogCleanup(TaskLogArchive archive, TimeProvider time)
{
    /// <summary>The logs keep a thousandth of a disk that stays full. Giving that up would not help the disk.</summary>
    private const int ReservedShare = 1000;

    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(1);

    private LogRetention? applied;
    private int additions;
    private long trimmedAt;

    internal Task StepAsync(LogRetention limits, CancellationToken stop)
    {
        var elapsed = time.GetElapsedTime(trimmedAt);
        if (limits == applied && additions == archive.Additions && elapsed < MaxInterval && elapsed < limits.MaxAge)
            return Task.CompletedTask;
        (applied, additions, trimmedAt) = (limits, archive.Additions, time.GetTimestamp());
        return TrimAsync(limits, stop);
    }

    /// <summary>Gives up as many logs as the disk needs to reach its low mark.</summary>
    internal Task FreeAsync(LogRetention limits, FileSystemUsage disk, CleanupMarks marks, CancellationToken stop)
    {
        var logs = archive.List();
        var bytes = logs.Sum(log => log.Bytes);

        // A log has at least a folder and a file.
        var forInodes = (marks.StopAt(disk.Inodes) - disk.AvailableInodes) / 2 * (bytes / Math.Max(logs.Count, 1));
        var fitting = bytes - Math.Max(marks.StopAt(disk.Bytes) - disk.AvailableBytes, forInodes);
        return TrimAsync(limits with
        {
            MaxBytes = Math.Min(limits.MaxBytes, Math.Max(fitting, disk.Bytes / ReservedShare)),
            MaxCopyBytes = Math.Min(limits.MaxCopyBytes, disk.AvailableBytes / 2),
            Excess = LogLoss.DiskFull,
        }, stop);
    }

    private Task TrimAsync(LogRetention limits, CancellationToken stop) =>
        Task.Run(() => archive.Trim(limits, time.GetUtcNow(), stop), stop);
}
