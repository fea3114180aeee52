using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>Keeps the build cache within its limits. It sleeps while nothing is built or removed.</summary>
internal sealed class CacheTrimLoop(TimeProvider time)
{
    /// <summary>
    /// A trim follows a change after this many times the duration of the last trim, because it walks the folders of cache mounts. The delay
    /// is no longer than that requires, because the cache exceeds its limit by all that is built in the meantime.
    /// </summary>
    private const int DelayFactor = 20;

    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1), MaxDelay = TimeSpan.FromMinutes(1);

    private readonly Wakeup changes = new();

    /// <summary>The cache may have grown, or its limits have changed.</summary>
    internal void Wake() => changes.Set();

    internal Task RunAsync(LoopWork work, Func<Task> trim, CancellationToken stop)
    {
        var delay = MinDelay;
        Wake();
        return work.ForeverAsync("removing old entries", async () =>
        {
            await changes.WaitAsync(stop);
            await Task.Delay(delay, time, stop);
            changes.Reset();
            var began = time.GetTimestamp();
            delay = MaxDelay; // in case the trim fails
            await trim();
            delay = TimeSpan.FromTicks(Math.Clamp(time.GetElapsedTime(began).Ticks * DelayFactor, MinDelay.Ticks, MaxDelay.Ticks));
        }, stop);
    }
}
