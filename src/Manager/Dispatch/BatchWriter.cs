using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Writes the operations of many nodes in shared log entries of a limited size. The next ones gather while an entry is written; there is no
/// other delay.
/// </summary>
/// <param name="bytes">Estimates the size of an operation.</param>
/// <param name="notLeading">Makes the error for operations that still wait when the term of leadership ends.</param>
internal sealed class BatchWriter<T>(
    Cluster cluster, Func<ImmutableArray<T>, Command> entry, Func<T, long> bytes, Func<RpcException> notLeading)
{
    /// <summary>Apply runs in Raft's loop, so this limits how long an entry delays other writes.</summary>
    internal const int MaxOperations = 400;

    private const int MaxBytes = 204_800;

    /// <summary>A node has one request at a time. Senders that wait for a full mailbox would all be woken for each request.</summary>
    private readonly Mailbox<Request> requests = new(1 << 15, OverflowPolicy.Wait);

    private int waiting;

    /// <summary>More operations wait than the next few entries take.</summary>
    internal bool IsBehind => Volatile.Read(ref waiting) > 4 * MaxOperations;

    /// <summary>Completes when the operations are stored, with those for which Apply threw.</summary>
    /// <exception cref="ClusterUnavailableException">As <see cref="Cluster.ProposeAsync"/>.</exception>
    internal async Task<IReadOnlyList<T>> WriteAsync(IReadOnlyList<T> operations, CancellationToken stop)
    {
        var request = new Request(operations, [.. operations.Select(o => Math.Max(bytes(o), MaxBytes / MaxOperations))]);
        Interlocked.Add(ref waiting, operations.Count);
        try
        {
            await requests.SendAsync(request, stop);
            using var cancel = stop.UnsafeRegister(static (r, token) => ((Request)r!).TrySetCanceled(token), request);
            await request.Task;
            return request.Faulty;
        }
        finally
        {
            Interlocked.Add(ref waiting, -operations.Count);
        }
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        var batch = new List<Request>();
        try
        {
            while (await requests.Reader.WaitToReadAsync(stop))
            {
                // The operations of a caller that has gone are dropped: those of its next session may be stored already.
                for (var free = (long)MaxBytes; requests.Reader.TryPeek(out var next) && (batch.Count == 0 || next.Bytes <= free);)
                {
                    requests.Reader.TryRead(out _);
                    if (next.Task.IsCompleted)
                        continue;
                    batch.Add(next);
                    free -= next.Bytes;
                }

                await WriteBatchAsync(batch, stop);
                batch.Clear();
            }
        }
        finally
        {
            while (requests.Reader.TryRead(out var left))
                batch.Add(left);
            batch.ForEach(request => request.TrySetException(notLeading()));
        }
    }

    private async Task WriteBatchAsync(List<Request> batch, CancellationToken stop)
    {
        try
        {
            var operations = batch.SelectMany(request => request.Operations.Select((_, at) => new Operation(request, at)));
            foreach (var chunk in SortedLists.Chunk(operations, o => o.Request.Sizes[o.At], MaxBytes))
            {
                foreach (var faulty in await Batch.ProposeAsync(cluster, [.. chunk], some => entry([.. some.Select(o => o.Value)]), stop))
                    faulty.Request.Faulty.Add(faulty.Value);
            }

            batch.ForEach(request => request.TrySetResult());
        }
        catch (ClusterUnavailableException failure)
        {
            batch.ForEach(request => request.TrySetException(new ClusterUnavailableException(failure.Message, failure)));
        }
    }

    private sealed record Operation(Request Request, int At)
    {
        internal T Value => Request.Operations[At];
    }

    private sealed class Request(IReadOnlyList<T> operations, long[] sizes)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal IReadOnlyList<T> Operations { get; } = operations;
        internal long[] Sizes { get; } = sizes;
        internal long Bytes { get; } = sizes.Sum();
        internal List<T> Faulty { get; } = [];
    }
}
