using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>Calls the part of the shim that freezes the containers of a volume.</summary>
public sealed class FreezerShimClient(IShimCaller shim)
{
    public const string Outdated = "the shim of the volume's node is of a release before 0.11.0, which cannot freeze a volume's "
        + "containers. Restart the daemon there, which upgrades the shim; if that fails, its log says why";

    /// <summary>Null: every lease goes straight to the shim.</summary>
    public LeaseSuspension? Suspension { get; init; }

    /// <summary>Returns the lease that is in force afterwards. Null: the shim is <see cref="Outdated"/>.</summary>
    public async Task<ContainerLease?> TrySetLeaseAsync(ContainerLease lease, CancellationToken stop)
    {
        if (Suspension is not null)
            return await Suspension.SetAsync(lease);
        try
        {
            var reply = await shim.CallAsync(
                FreezerOperations.ServiceName, FreezerOperations.Lease,
                FreezerJson.ContainerLease.Write(lease), stop);
            return FreezerJson.ContainerLease.Read(reply.Span);
        }
        catch (ShimException e) when (IsOutdated(e))
        {
            return null;
        }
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
        catch (ShimException e) when (IsOutdated(e))
        {
            throw new ShimException(Outdated, e);
        }
        finally
        {
            if (freeze is null)
                await replies.DisposeAsync();
        }
    }

    /// <summary>These are the words of the shims before 0.11.0, which send no code. Every later shim has the freezer.</summary>
    private static bool IsOutdated(ShimException refusal) => refusal.Message.Contains("has no service", StringComparison.Ordinal);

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
