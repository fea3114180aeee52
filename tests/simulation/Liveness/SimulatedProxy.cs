using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>A node's proxy as a table. It always has requests in flight to its backends.</summary>
internal sealed class SimulatedProxy(VirtualTime time) : IApiForwarding
{
    private readonly ProxyChangeSet table = new();
    private readonly Dictionary<string, DateTimeOffset> busyUntil = new(StringComparer.Ordinal);
    private readonly Mailbox<ServiceId> held = new(1, OverflowPolicy.DropNewest);
    private Task applied = Task.CompletedTask;
    private DateTimeOffset countedUntil = time.GetUtcNow();
    private double arrivals;
    private bool hasOpenRequest;

    /// <summary>The service that gets <see cref="Rate"/>.</summary>
    internal ServiceId Loaded { get; set; }

    /// <summary>Requests a second.</summary>
    internal double Rate
    {
        get;
        set
        {
            CountArrivals();
            field = value;
        }
    }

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

    /// <summary>Each heartbeat has these.</summary>
    internal IReadOnlyList<RequestSample>? Requests { get; set; }

    public IReadOnlyList<RequestSample>? TakeRequestSamples() => Requests;

    public IReadOnlyList<CanarySample>? TakeCanarySamples()
    {
        (var taken, Samples) = (Samples, null);
        return taken;
    }

    /// <summary>A request arrives that finds no backend, and stays open for ever.</summary>
    internal void Hold(ServiceId service)
    {
        (Loaded, hasOpenRequest) = (service, true);
        held.TrySend(service);
    }

    public Task<IReadOnlyList<RequestCount>?> TakeRequestCountsAsync(CancellationToken stop)
    {
        CountArrivals();
        var count = (long)arrivals;
        arrivals -= count;
        return Task.FromResult<IReadOnlyList<RequestCount>?>(count > 0 || hasOpenRequest ? [new(Loaded, count)] : []);
    }

    public async Task<IReadOnlyList<ServiceId>> WaitForHeldRequestsAsync(CancellationToken stop) => [await held.Reader.ReadAsync(stop)];

    private void CountArrivals() =>
        (arrivals, countedUntil) = (arrivals + ((time.GetUtcNow() - countedUntil).TotalSeconds * Rate), time.GetUtcNow());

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
