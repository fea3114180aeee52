using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>A node's proxy as a table. It always has requests in flight to its backends.</summary>
internal sealed class SimulatedProxy(VirtualTime time) : INodeProxy
{
    private readonly ProxyChangeSet table = new();
    private readonly Dictionary<string, DateTimeOffset> busyUntil = new(StringComparer.Ordinal);
    private Task applied = Task.CompletedTask;

    /// <summary>The delay until a change is in force; null: for ever.</summary>
    internal TimeSpan? Lag { get; set; } = TimeSpan.Zero;

    internal TimeSpan RequestDuration { get; set; }

    internal bool IsRunning => table.HasRoutes;

    internal List<RouteBackend> Backends => [.. table.ToChanges().Backends.SelectMany(service => service.Backends)];

    /// <summary>The samples for the next heartbeat.</summary>
    internal IReadOnlyList<CanarySample>? Samples { get; set; }

    internal bool Uses(string address) =>
        Backends.Exists(backend => backend.Address == address) || busyUntil.GetValueOrDefault(address) > time.GetUtcNow();

    public Task ApplyAsync(ProxyChanges changes, CancellationToken stop) => applied = ApplyAfterAsync(applied, changes, stop);

    public async Task DrainAsync(string address, CancellationToken stop)
    {
        if (busyUntil.GetValueOrDefault(address) - time.GetUtcNow() is { Ticks: > 0 } left)
            await Task.Delay(left, time, stop);
    }

    public IReadOnlyList<CanarySample>? TakeCanarySamples()
    {
        (var taken, Samples) = (Samples, null);
        return taken;
    }

    private async Task ApplyAfterAsync(Task earlier, ProxyChanges changes, CancellationToken stop)
    {
        await earlier;
        if (Lag != TimeSpan.Zero)
            await Task.Delay(Lag ?? Timeout.InfiniteTimeSpan, time, stop);
        foreach (var backend in Backends)
            busyUntil[backend.Address] = time.GetUtcNow() + RequestDuration;
        table.Add(changes);
    }
}
