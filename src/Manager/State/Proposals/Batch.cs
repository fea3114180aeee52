using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Writes independent operations in one log entry, which is faster than an entry for each.</summary>
internal static class Batch
{
    /// <summary>
    /// Proposes all operations in one entry. If Apply throws, each half is proposed by itself, so that a faulty operation fails alone.
    /// Returns the faulty operations.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">As <see cref="Cluster.ProposeAsync"/>.</exception>
    internal static async Task<ImmutableArray<T>> ProposeAsync<T>(
        Cluster cluster, ImmutableArray<T> operations, Func<ImmutableArray<T>, Command> entry, CancellationToken stop)
    {
        if ((await cluster.ProposeAsync(entry(operations), stop)).Refusal is not { IsFault: true })
            return [];
        if (operations.Length == 1)
            return operations;
        var half = operations.Length / 2;
        return [.. await ProposeAsync(cluster, operations[..half], entry, stop),
            .. await ProposeAsync(cluster, operations[half..], entry, stop)];
    }
}
