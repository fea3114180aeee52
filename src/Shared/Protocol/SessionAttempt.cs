using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>An attempt to open a session with one manager. If the manager grants it, this object carries the session.</summary>
internal sealed class SessionAttempt : IAsyncDisposable
{
    private readonly Lock guard = new();
    private readonly CancellationTokenSource ends;
    private readonly CancellationToken ended;
    private bool isDisposed;
    private string endReason = "";

    internal SessionAttempt(ManagerPeer peer, DispatcherLink link, SessionRequest request, TimeSpan until, CancellationToken stop)
    {
        (Peer, Link, Deadline) = (peer, link, until);
        ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        ended = ends.Token;
        Messages = link.Dispatcher.SessionAsync(request, ended).GetAsyncEnumerator(ended);
        First = Messages.MoveNextAsync().AsTask();
    }

    internal ManagerPeer Peer { get; }
    internal DispatcherLink Link { get; }
    internal IAsyncEnumerator<Assignments> Messages { get; }
    internal Task<bool> First { get; }

    /// <summary>The timestamp of the request.</summary>
    internal required long Began { get; init; }

    /// <summary>The time at which the manager counts as unresponsive and is given up.</summary>
    internal TimeSpan Deadline { get; }

    /// <summary>Whether the manager did not answer. Its connection is then not used again, even if it seems to work.</summary>
    internal bool IsDead { get; set; }

    /// <summary>
    /// Makes another call to the session's manager. The call ends with the session, so that nothing waits for a manager that is gone.
    /// </summary>
    internal async Task<T> CallAsync<T>(Func<IDispatcher, CancellationToken, Task<T>> call, CancellationToken stop)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, ended);
        try
        {
            return await call(Link.Dispatcher, both.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.Unavailable, "the session ended before the call did");
        }
    }

    /// <summary>Ends the session from any thread.</summary>
    internal void Abandon(string reason)
    {
        lock (guard)
        {
            if (isDisposed)
                return;
            (IsDead, endReason) = (true, reason);
            ends.Cancel();
        }
    }

    /// <summary>Waits for the next message. False: the manager has ended the session.</summary>
    internal async Task<bool> MoveNextAsync(CancellationToken stop)
    {
        try
        {
            return await Messages.MoveNextAsync();
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.Unavailable, endReason);
        }
    }

    /// <summary>Waits for the first message. Null when it has come, otherwise the reason why not.</summary>
    internal async Task<RpcException?> EndAsync()
    {
        try
        {
            return await First ? null : new RpcException(RpcStatus.Unavailable, "the manager ended the session before it sent anything");
        }
        catch (RpcException failure)
        {
            return failure;
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (guard)
            isDisposed = true;
        ends.Cancel();
        await ((Task)First).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await Messages.DisposeAsync();
        ends.Dispose();
    }
}
