using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Engine;

namespace Orchestrator.Worker.Agent.ProjectFiles;

/// <summary>The pauses between the scans of one volume. A scan begins when this object is made, and after each pause.</summary>
internal sealed class ScanPace(TimeProvider time)
{
    /// <summary>A watched volume is scanned at this interval too, because the kernel does not report a mount above it.</summary>
    internal static readonly TimeSpan MaxWatchedPause = TimeSpan.FromMinutes(2);

    /// <summary>A pause is this many times as long as the faster of the last two scans. A single slow one delays no report.</summary>
    private const int PauseFactor = 50;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    private long scanBegan = time.GetTimestamp();
    private TimeSpan lastScan;

    /// <summary>
    /// With a watch, the scans before its first change are left out. The next scan keeps its time, and does not follow the change at once:
    /// it would then see each file that a program makes only to test its rights, and each copy from an image before its mark.
    /// </summary>
    /// <param name="watch">Has begun before the last scan. Null: the volume may change unseen.</param>
    internal async Task PauseAsync(TimeSpan interval, DirectorySubscription? watch, CancellationToken stop)
    {
        var (took, paused) = (time.GetElapsedTime(scanBegan), time.GetTimestamp());
        var pause = interval + ((took < lastScan ? took : lastScan) * PauseFactor);
        (lastScan, pause) = (took, pause < MaxPause ? pause : MaxPause);
        if (watch is not null)
        {
            await WaitForChangeAsync(watch, stop);
            pause -= TimeSpan.FromTicks(time.GetElapsedTime(paused).Ticks % pause.Ticks);
        }

        await Task.Delay(pause, time, stop);
        scanBegan = time.GetTimestamp();
    }

    private async Task WaitForChangeAsync(DirectorySubscription watch, CancellationToken stop)
    {
        using var deadline = new Deadline(MaxWatchedPause, time, stop);
        try
        {
            await watch.Changed.ReadAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            // The longest pause has passed.
        }
    }
}
