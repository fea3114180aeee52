using System.Runtime.CompilerServices;
using System.Text.Json;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Shim;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The shim's freezer for one boot. A freeze for a copy takes no virtual time, so only leases keep a task from writing.</summary>
internal sealed class SimulatedShim(TimeProvider time) : IShimCaller
{
    private readonly long bootedAt = time.GetTimestamp();
    private readonly Dictionary<string, ContainerLease> leases = new(StringComparer.Ordinal);

    internal TimeSpan BootTime() => time.GetElapsedTime(bootedAt);

    internal bool IsFrozen(string container) =>
        leases.Values.Any(lease => lease.Until <= BootTime() && lease.Containers.Contains(container));

    public Task<ReadOnlyMemory<byte>> CallAsync(string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        if (operation != FreezerOperations.Lease)
            return Task.FromResult(request);
        var next = JsonSerializer.Deserialize(request.Span, FreezerJson.Default.ContainerLease)!;
        if (leases.GetValueOrDefault(next.Volume) is { } before && before.Term == next.Term && before.Until > next.Until)
            next = next with { Until = before.Until };
        leases[next.Volume] = next;
        return Task.FromResult<ReadOnlyMemory<byte>>(JsonSerializer.SerializeToUtf8Bytes(next, FreezerJson.Default.ContainerLease));
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
    {
        await Task.Yield();
        yield return JsonSerializer.SerializeToUtf8Bytes(new(Missing: null), FreezerJson.Default.FreezeReply);
    }

    public IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop) =>
        throw new NotSupportedException();
}
