using System.Threading.Channels;
using Orchestrator.Worker.Network.Reconciliation;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>Wakes the <see cref="FirewallMonitor"/>, from any thread. Signals that arrive before its next check count as one.</summary>
internal sealed class FirewallSignal
{
    private readonly Channel<bool> signals = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private volatile TaskCompletionSource? repair;

    /// <summary>Not null while firewalld blocks containers and the monitor has not asked it to admit them.</summary>
    internal TaskCompletionSource? Repair => repair is { Task.IsCompleted: false } pending ? pending : null;

    /// <param name="blocksContainers">Only the network thread may pass true.</param>
    internal void Set(bool blocksContainers = false)
    {
        if (blocksContainers && Repair is null)
            repair = new(TaskCreationOptions.RunContinuationsAsynchronously);
        signals.Writer.TryWrite(true);
    }

    /// <summary>Waits for a signal, or for the timeout.</summary>
    internal async Task WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        await using var timer = time.CreateTimer(_ => Set(), state: null, timeout, Timeout.InfiniteTimeSpan);
        await signals.Reader.ReadAsync(stop);
    }
}
