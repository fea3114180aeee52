using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The one loop of a term that follows the state and makes the messages of all sessions. A session asks for its next messages when it has
/// sent the last ones, and sleeps until there are some. Sessions serialise and send on their own, so a slow node delays no other.
/// </summary>
/// <param name="areReportsBehind">See <see cref="SendQueue.IsPaused"/>.</param>
internal sealed class DispatchLoop(Cluster cluster, Func<bool> areReportsBehind, TimeProvider time, ILogger log)
{
    private const int FeedsPerTurn = 64;

    /// <summary>Configs are sent with the tasks that use them, so they need no turn.</summary>
    private const StateParts Parts = StateParts.Members | StateParts.Work | StateParts.Secrets | StateParts.Certificates;

    private readonly DispatchState dispatch = new(log);
    private readonly Dictionary<Session, Subscriber> subscribers = [];
    private readonly Dictionary<NodeFeed, Subscriber> byFeed = [];
    private readonly long began = time.GetTimestamp();

    /// <summary>Work for the loop. It is bounded by the sessions: each has one request for messages, and one heartbeat at a time.</summary>
    private readonly ConcurrentQueue<Action> inbox = [];
    private readonly Wakeup wakeup = new();

    /// <summary>The calls of <see cref="ConfirmProxiesAsync"/> that wait until the loop has read the newest state.</summary>
    private readonly List<TaskCompletionSource<IReadOnlyList<NodeId>>> confirmations = [];

    private TimeSpan Now => time.GetElapsedTime(began);

    /// <summary>
    /// Waits for the session's next messages. They are made from a state that is no older than the one at this call. No messages: the node
    /// is marked as down. Null: the session has ended. If the caller has gone, its own exception is thrown.
    /// </summary>
    internal async Task<Queue<Assignments>?> NextAsync(Session session, CancellationToken caller)
    {
        try
        {
            return await AskAsync<Queue<Assignments>>(session, (subscriber, reply) =>
            {
                subscriber.Next = reply;
                subscriber.Feed.SetReady();
            }, session.Ended);
        }
        catch (OperationCanceledException) when (!caller.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Completes with the number of the message that brings the node up to date with the state at this call.</summary>
    internal Task<ulong> FlushAsync(Session session, CancellationToken stop) => AskAsync<ulong>(session, (subscriber, reply) =>
    {
        subscriber.Flushes.Add(reply);
        subscriber.Feed.Mark(FeedParts.Urgent);
    }, stop);

    /// <summary>The node uses the endpoints of the message with this number.</summary>
    internal void Confirm(Session session, ulong sequence) => Post(() =>
    {
        if (subscribers.GetValueOrDefault(session)?.Feed is { } feed && feed.Node.Feed == feed)
            dispatch.Stops.Confirm(feed.Node.Id, sequence);
    });

    /// <inheritdoc cref="Dispatcher.ConfirmProxiesAsync"/>
    internal Task<IReadOnlyList<NodeId>> ConfirmProxiesAsync()
    {
        var reply = new TaskCompletionSource<IReadOnlyList<NodeId>>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() => confirmations.Add(reply));
        return reply.Task;
    }

    /// <summary>Forgets a session that has ended.</summary>
    internal void Close(Session session) => Post(() =>
    {
        if (!subscribers.Remove(session, out var subscriber))
            return;
        byFeed.Remove(subscriber.Feed);
        dispatch.Close(subscriber.Feed);
    });

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            // The inbox is read before the state: a first message from an older state would make the node remove the newest tasks.
            while (inbox.TryDequeue(out var work))
                work();
            var state = cluster.Current;
            foreach (var _ in dispatch.Advance(state, Now))
            {
                await Task.Yield();
                stop.ThrowIfCancellationRequested();
            }

            confirmations.ForEach(reply => dispatch.AwaitProxies(late => reply.TrySetResult(late)));
            confirmations.Clear();
            dispatch.Queue.IsPaused = areReportsBehind();
            var served = 0;
            for (; served < FeedsPerTurn && dispatch.Queue.Take(Now) is { } feed; served++)
                Serve(byFeed[feed]);
            if (served == FeedsPerTurn)
                wakeup.Set();
            var due = dispatch.Queue.WakeAt is { } next && !(dispatch.WakeAt < next) ? next : dispatch.WakeAt;
            using (cluster.WakeOnChange(state, Parts, wakeup))
                await wakeup.WaitAsync(due - Now, time, stop);
        }
    }

    private void Serve(Subscriber subscriber)
    {
        var feed = subscriber.Feed;
        if (feed.Node.Location.State == NodeState.Down)
        {
            subscriber.Next?.TrySetResult([]);
            feed.SetBusy();
            return;
        }

        if (feed.Take() is { Count: > 0 } messages)
            subscriber.Next?.TrySetResult(new(messages));
        subscriber.Flushes.ForEach(flush => flush.TrySetResult(feed.Sequence));
        subscriber.Flushes.Clear();
    }

    private async Task<T> AskAsync<T>(Session session, Action<Subscriber, TaskCompletionSource<T>> ask, CancellationToken stop)
    {
        var reply = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var cancel = stop.UnsafeRegister(static (r, token) => ((TaskCompletionSource<T>)r!).TrySetCanceled(token), reply);
        Post(() =>
        {
            // A session has ended before it is closed, and before the node's next one opens.
            if (session.Ended.IsCancellationRequested)
                return;
            if (!subscribers.TryGetValue(session, out var subscriber))
            {
                subscriber = new(dispatch.Open(session.Id, session.Request));
                subscribers[session] = byFeed[subscriber.Feed] = subscriber;
            }

            ask(subscriber, reply);
        });
        return await reply.Task;
    }

    private void Post(Action work)
    {
        inbox.Enqueue(work);
        wakeup.Set();
    }

    /// <summary>A session's feed, and the calls that wait for it.</summary>
    private sealed class Subscriber(NodeFeed feed)
    {
        internal NodeFeed Feed { get; } = feed;
        internal TaskCompletionSource<Queue<Assignments>>? Next { get; set; }
        internal List<TaskCompletionSource<ulong>> Flushes { get; } = [];
    }
}
