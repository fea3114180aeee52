using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Kernel;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>The loop that runs the <see cref="HostReconciler"/> after the kernel's notifications, and at intervals.</summary>
/// <param name="retry">Tries again what has failed outside the network thread.</param>
internal sealed class ReconcileLoop(
    HostKernel kernel, HostReconciler reconciler, Func<CancellationToken, Task> retry, TimeProvider time, ILogger log)
{
    /// <summary>The maximum time until a failure is retried, or a change is repaired that the kernel does not report.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    /// <summary>The maximum time between two full comparisons, whose cost grows with the containers and the remote tasks.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromMinutes(1);

    /// <summary>Collects the notifications of one change, such as the reload of a firewall.</summary>
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    /// <summary>While notifications keep coming, the pause after a pass is this many times as long as the pass.</summary>
    private const int PauseFactor = 20;

    internal async Task RunAsync(CancellationToken stop)
    {
        long? resynced = null;
        await new LoopWork("network", time, log).ForeverAsync("reconciling the host's links and rules", async () =>
        {
            var isResync = resynced is not { } last || time.GetElapsedTime(last) >= ResyncInterval;
            var (took, notifications) = await kernel.Thread.RunAsync(() =>
            {
                var began = time.GetTimestamp();
                reconciler.Reconcile(isResync ? HostChanges.Links : HostChanges.None);
                return (time.GetElapsedTime(began), kernel.Monitor.Wait());
            });
            resynced = isResync ? time.GetTimestamp() : resynced;
            await retry(stop);
            var due = Task.Delay(Interval, time, stop);
            if (await Task.WhenAny([due, .. notifications]) == due)
                await due;
            else
                await Task.Delay(TimeSpan.FromTicks(Math.Clamp(took.Ticks * PauseFactor, Debounce.Ticks, MaxPause.Ticks)), time, stop);
        }, stop);
    }
}
