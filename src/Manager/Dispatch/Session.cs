using Orchestrator.Manager.State;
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
    private volatile SessionRequest request = request;
    private ulong confirmed;
    private bool disposed;

    internal string Id { get; } = id;

    internal CancellationToken Ended { get; } = end.Token;

    /// <summary>The request of the session, with the node's current description.</summary>
    internal SessionRequest Request => request;

    /// <summary>The node's description has changed and is not stored yet. Protected by the session table's lock.</summary>
    internal bool HasNewDescription { get; set; }

    /// <summary>Protected by the session table's lock.</summary>
    internal ConditionThrottle Conditions { get; } = new(request.Conditions);

    /// <summary>The conditions that the node itself has reported last. Protected by the session table's lock.</summary>
    internal IReadOnlyList<NodeCondition> Reported { get; set; } = [];

    /// <summary>The conditions that the leader has added to them. Protected by the session table's lock.</summary>
    internal IReadOnlyList<NodeCondition> Clones { get; set; } = [];

    /// <summary>See <see cref="Assignments.StoredBoot"/>.</summary>
    internal NodeBoot? StoredBoot { get; init; }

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

    internal void SetStop(PlannedStop? now)
    {
        if (now != request.Stop)
            request = request with { Stop = now };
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

    /// <summary>Records the message whose endpoints the node has applied. False if its last heartbeat named the same one.</summary>
    internal bool Confirm(ulong sequence) => Interlocked.Exchange(ref confirmed, sequence) != sequence;

    internal void End()
    {
        lock (guard)
        {
            if (!disposed)
                end.Cancel();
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
}
