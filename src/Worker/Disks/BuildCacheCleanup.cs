using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Disks;

/// <summary>Keeps a host's build cache within the limits of its settings.</summary>
internal sealed class BuildCacheCleanup(WorkerHost host, TimeProvider time, ILogger log)
{
    internal Task RunAsync(CancellationToken stop) => host.Builds.Trimming.RunAsync(new("build cache", time, log), async () =>
    {
        if (host.Settings.BuildCache is { } limits && await host.Builds.TrimBuildCacheAsync(limits, stop) is > 0 and var freed)
            log.BuildCacheTrimmed(freed);
    }, stop);
}
