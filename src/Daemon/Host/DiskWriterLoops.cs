using Microsoft.Extensions.Logging;
using Orchestrator.Worker;
using Orchestrator.Worker.Disks;

namespace Orchestrator.Daemon.Host;

/// <summary>The loops that pause containers for their writes: at a disk's floor, and beyond a deployer's quota.</summary>
internal static class DiskWriterLoops
{
    internal static void Start(
        Action<string, Func<CancellationToken, Task>> start, WorkerHost worker, string dataRoot, TimeProvider time, ILogger log)
    {
        start("disk writers", new PauseLoop(worker, dataRoot, time, log).RunAsync);
        start("disk quotas", new DiskQuotaLoop(worker, dataRoot, time, log).RunAsync);
    }
}
