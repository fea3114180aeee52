using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>Keeps the build cache within its limits. It sleeps while nothing is built or removed.</summary>
internal sealed class CacheTrimLoop(TimeProvider time)
{
    /// <summary>Measuring the cache walks the folders of cache mounts, so a series of builds is measured once.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    private readonly Wakeup changes = new();

    /// <summary>The cache may have grown, or its limits have changed.</summary>
    internal void Wake() => changes.Set();

    internal Task RunAsync(LoopWork work, Func<Task> trim, CancellationToken stop)
    {
        Wake();
        return work.ForeverAsync("removing old entries", async () =>
        {
            await changes.WaitAsync(stop);
            await Task.Delay(Delay, time, stop);
            changes.Reset();
            await trim();
        }, stop);
    }
}
