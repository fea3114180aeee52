using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Build.Caches;

/// <summary>Keeps the build cache within its limits. It sleeps while nothing is built or removed.</summary>
internal sealed class CacheTrimLoop(TimeProvider time)
{
    /// <summary>Measuring the cache walks the folders of cache mounts, so a series of builds is measured once.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    private readonly Mailbox<bool> changes = new(1, OverflowPolicy.DropNewest);

    /// <summary>The cache may have grown, or its limits have changed.</summary>
    internal void Wake() => changes.TrySend(true);

    internal Task RunAsync(LoopWork work, Func<Task> trim, CancellationToken stop)
    {
        Wake();
        return work.ForeverAsync("removing old entries", async () =>
        {
            await changes.Reader.WaitToReadAsync(stop);
            await Task.Delay(Delay, time, stop);
            changes.Reader.TryRead(out _);
            await trim();
        }, stop);
    }
}
