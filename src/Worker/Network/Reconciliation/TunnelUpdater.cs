using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// Puts the managers' table into effect: first the WireGuard links, then the tunnels inside them. Its loop follows handshakes and repairs
/// the links, and sleeps while the cluster does not encrypt.
/// </summary>
/// <param name="apply">Applies and stores a table in which each peer's path is chosen.</param>
/// <param name="fitMtus">Gives bridges and containers the MTU of the tunnels.</param>
internal sealed class TunnelUpdater(HostKernel kernel, Action<TunnelTable> apply, Action fitMtus, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan HandshakePollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Longer than the 5 s after which WireGuard repeats a handshake.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(7);

    /// <summary>Keeps the tables in their order while one of them waits for a link.</summary>
    private readonly AsyncLock changeLock = new();

    /// <summary>The start of the wait for a handshake. Only the network thread uses it.</summary>
    private long? waitingSince;

    internal Task UseAsync(TunnelTable table) => WithLinksAsync(table, () =>
    {
        var wasEncrypted = kernel.Tunnels.Table.WireGuard is not null;
        var isConcerned = kernel.WireGuard.Use(table);
        apply(kernel.WireGuard.Paths);
        if (table.Local is not null && wasEncrypted != (table.WireGuard is not null))
            fitMtus(); // before the step is reported, and so before any packet has to fit into a link
        if (isConcerned)
            kernel.WireGuard.Finish(!kernel.Tunnels.IsFailing);
        return isConcerned;
    });

    /// <summary>Creates the WireGuard links of a table, and then runs the work on the network thread.</summary>
    /// <param name="table">Null: the table in use.</param>
    internal async Task<T> WithLinksAsync<T>(TunnelTable? table, Func<T> work)
    {
        using var held = await changeLock.AcquireAsync(CancellationToken.None);
        await kernel.WireGuard.PrepareAsync(table, kernel.Thread, time);
        return await kernel.Thread.RunAsync(work);
    }

    /// <summary>Reports the adopted links before the agent describes the node: its peers would drop a key that is missing.</summary>
    internal void Recovered() => Reconcile();

    internal Task RunAsync(CancellationToken stop) => new LoopWork("network", time, log).ForeverAsync(
        "reconciling WireGuard",
        async () => await kernel.WireGuard.Changed.WaitAsync(await WithLinksAsync(null, Reconcile), time, stop), stop);

    /// <summary>Returns the time until the next call.</summary>
    private TimeSpan Reconcile()
    {
        var links = kernel.WireGuard;
        if (!links.IsIdle)
        {
            links.Reconcile();
            if (links.Paths is var paths && paths.WireGuard is not null && !paths.Paths.SequenceEqual(kernel.Tunnels.Table.Paths))
                apply(paths);
            links.Finish(!kernel.Tunnels.IsFailing);
        }

        waitingSince = links.AwaitsHandshake ? waitingSince ?? time.GetTimestamp() : null;
        var isOverdue = waitingSince is { } since && time.GetElapsedTime(since) > HandshakeTimeout;
        links.ReportAwaited(isOverdue);
        return links.IsIdle ? TimeSpan.MaxValue : links.AwaitsHandshake && !isOverdue ? HandshakePollInterval : Interval;
    }
}
