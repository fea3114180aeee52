using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>Calls the part of the shim that freezes the containers of a volume.</summary>
public sealed class FreezerShimClient(IShimCaller shim)
{
    /// <summary>Null: every lease goes straight to the shim.</summary>
    public LeaseSuspension? Suspension { get; init; }

    /// <summary>Returns the lease that is in force afterwards.</summary>
    public async Task<ContainerLease> SetLeaseAsync(ContainerLease lease, CancellationToken stop)
    {
        if (Suspension is not null)
            return await Suspension.SetAsync(lease);
        var reply = await shim.CallAsync(
            FreezerOperations.ServiceName, FreezerOperations.Lease, FreezerJson.ContainerLease.Write(lease), stop);
        return FreezerJson.ContainerLease.Read(reply.Span)!;
    }

    /// <summary>
    /// Freezes the containers until the result is disposed, which throws if they have run in between. Null: one of them is being started or
    /// removed, and none is frozen.
    /// </summary>
    public async Task<IAsyncDisposable?> TryFreezeAsync(IReadOnlyList<string> containers, CancellationToken stop)
    {
        var request = FreezerJson.FreezeRequest.Write(new(Guid.NewGuid().ToString("N"), containers));
        // Without the token: the containers must stay frozen until the caller has stopped reading their files.
        var replies = shim.StreamAsync(FreezerOperations.ServiceName, FreezerOperations.Freeze, request, CancellationToken.None)
            .GetAsyncEnumerator(CancellationToken.None);
        Freeze? freeze = null;
        try
        {
            stop.ThrowIfCancellationRequested();
            if (await replies.MoveNextAsync()
                && FreezerJson.FreezeReply.Read(replies.Current.Span) is { Missing: null })
                freeze = new(shim, request, replies);
            return freeze;
        }
        finally
        {
            if (freeze is null)
                await replies.DisposeAsync();
        }
    }

    private sealed class Freeze(IShimCaller shim, byte[] request, IAsyncEnumerator<ReadOnlyMemory<byte>> replies) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await using (replies)
            {
                await shim.CallAsync(FreezerOperations.ServiceName, FreezerOperations.Thaw, request, CancellationToken.None);
                await replies.MoveNextAsync(); // ends when the containers run again
            }
        }
    }
}
