using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// One agent's open stream. It ends with its caller, with the leader's term, when the node opens another one, or when the node is late.
/// </summary>
internal sealed class Session(string id, SessionRequest request, CancellationTokenSource end) : IDisposable
{
    private readonly Lock guard = new();
    private readonly AsyncSignal sentMore = new();
    private volatile LastSent? lastSent;
    private volatile SessionRequest request = request;
    private bool disposed;

    internal string Id { get; } = id;

    internal CancellationToken Ended { get; } = end.Token;

    /// <summary>The request of the session, with the node's current description.</summary>
    internal SessionRequest Request => request;

    /// <summary>The node's description has changed and is not stored yet. Protected by the session table's lock.</summary>
    internal bool HasNewDescription { get; set; }

    /// <summary>The endpoint table that the node has applied. Protected by the session table's lock.</summary>
    internal EndpointProgress Progress { get; } = new();

    /// <summary>Protected by the session table's lock.</summary>
    internal ConditionThrottle Conditions { get; } = new(request.Conditions);

    internal void SetDescription(NodeDescription now)
    {
        request = request with { Description = now };
        HasNewDescription = true;
    }

    internal void SetDescription(IReadOnlyList<NodeCondition> now)
    {
        request = request with { Conditions = now };
        HasNewDescription = true;
    }

    /// <summary>Does work without which the session cannot begin. Its failures say what the agent has to do.</summary>
    /// <param name="work">Ends when the session does.</param>
    internal async Task BeginAsync(Func<Task> work, CancellationToken caller)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (!caller.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.Aborted, $"the session of node {request.NodeId} ended before it began: open a new one");
        }
        catch (ClusterUnavailableException failure)
        {
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
    }

    internal void End()
    {
        lock (guard)
        {
            if (!disposed)
                end.Cancel();
        }
    }

    /// <summary>This message brought the node up to date with the state.</summary>
    internal void Sent(ClusterState state, ulong sequence)
    {
        lastSent = new(state, sequence);
        sentMore.NotifyAll();
    }

    /// <summary>
    /// Completes with the number of the message that brought the node up to date with this state, or with one that is the same for it.
    /// </summary>
    internal async Task<ulong> SentAsync(ClusterState state, CancellationToken stop) => (await sentMore.UntilAsync(
        () => lastSent is { } last && (last.State.Index >= state.Index || !state.Differs(last.State, StateParts.Members | StateParts.Work))
            ? last
            : null, stop)).Sequence;

    /// <summary>
    /// Waits for a newer state or for the other event. False when the session has ended. If the caller has gone, its own exception is
    /// thrown.
    /// </summary>
    internal async Task<bool> NewerAsync(Cluster cluster, ClusterState seen, Func<CancellationToken, Task>? other, CancellationToken caller)
    {
        const StateParts parts = StateParts.Members | StateParts.Work; // payloads are sent with the tasks that use them
        try
        {
            if (other is null)
            {
                await cluster.NewerThanAsync(seen, parts, Ended);
                return true;
            }

            using var ends = CancellationTokenSource.CreateLinkedTokenSource(Ended);
            Task[] waits = [cluster.NewerThanAsync(seen, parts, ends.Token), other(ends.Token)];
            await await Task.WhenAny(waits);
            ends.Cancel();
            await Task.WhenAll(waits)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return true;
        }
        catch (OperationCanceledException) when (!caller.IsCancellationRequested)
        {
            return false;
        }
    }

    public void Dispose()
    {
        lock (guard)
        {
            disposed = true;
            end.Dispose();
        }
    }

    private sealed record LastSent(ClusterState State, ulong Sequence);
}
