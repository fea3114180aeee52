using System.Runtime.CompilerServices;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The shim's freezer for one boot. A freeze for a copy takes no virtual time, so only leases keep a task from writing.</summary>
internal sealed class SimulatedShim(TimeProvider time) : IShimCaller
{
    private readonly long bootedAt = time.GetTimestamp();
    private readonly Dictionary<string, ContainerLease> leases = new(StringComparer.Ordinal);

    /// <summary>The containers of all freezes for copies, each as often as it was frozen.</summary>
    internal List<string> Freezes { get; } = [];

    internal TimeSpan BootTime() => time.GetElapsedTime(bootedAt);

    internal bool IsFrozen(string container) =>
        leases.Values.Any(lease => lease.Until <= BootTime() && lease.Containers.Contains(container));

    public Task<ReadOnlyMemory<byte>> CallAsync(string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        if (operation != FreezerOperations.Lease)
            return Task.FromResult(request);
        var next = FreezerJson.ContainerLease.Read(request.Span)!;
        if (leases.GetValueOrDefault(next.Volume) is { } before && before.Term == next.Term && before.Until > next.Until)
            next = next with { Until = before.Until };
        leases[next.Volume] = next;
        return Task.FromResult<ReadOnlyMemory<byte>>(FreezerJson.ContainerLease.Write(next));
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
    {
        Freezes.AddRange(FreezerJson.FreezeRequest.Read(request.Span)!.Containers);
        await Task.Yield();
        yield return FreezerJson.FreezeReply.Write(new(Missing: null));
    }

    public IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop) =>
        throw new NotSupportedException();
}
