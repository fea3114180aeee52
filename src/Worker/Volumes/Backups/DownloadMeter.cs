using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Derives a restore's progress from what restic reads and writes, because restic 0.14 reports none. For one loop.</summary>
internal sealed class DownloadMeter
{
    private ResticUsage? counted;

    internal DownloadProgress Progress { get; private set; } = new(0, 0, 0);

    /// <summary>Returns whether there is progress.</summary>
    /// <param name="usage">That of the restic that runs now, if any.</param>
    /// <param name="totalBytes">See <see cref="BackupReader.TotalBytes"/>.</param>
    internal bool Add(ResticUsage? usage, long totalBytes)
    {
        var readBefore = usage?.Pid == counted?.Pid ? counted?.ReadBytes : 0;
        if (usage is null || usage.ReadBytes - readBefore < ResticProcess.MinProgressBytes)
            return false;
        (counted, Progress) = (usage, new(Math.Min(usage.WrittenBytes, totalBytes), totalBytes, Progress.Steps + 1));
        return true;
    }
}
