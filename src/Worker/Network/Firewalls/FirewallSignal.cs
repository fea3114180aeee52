using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Reconciliation;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>Wakes the <see cref="FirewallMonitor"/>, from any thread. Signals that arrive before its next check count as one.</summary>
internal sealed class FirewallSignal
{
    private volatile TaskCompletionSource? repair;

    internal Wakeup Wakeup { get; } = new();

    /// <summary>Not null while firewalld blocks containers and the monitor has not asked it to admit them.</summary>
    internal TaskCompletionSource? Repair => repair is { Task.IsCompleted: false } pending ? pending : null;

    /// <param name="blocksContainers">Only the network thread may pass true.</param>
    internal void Set(bool blocksContainers = false)
    {
        if (blocksContainers && Repair is null)
            repair = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Wakeup.Set();
    }
}
