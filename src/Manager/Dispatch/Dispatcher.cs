using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The dependencies of a dispatcher.</summary>
/// <param name="Leader">The leader's address, if this manager knows it. Agents that call another manager are sent there.</param>
/// <param name="Ids">Makes the ids of sessions.</param>
/// <param name="Jitter">In [0, 1): spreads the nodes' heartbeats over half a period.</param>
internal sealed record DispatcherOptions(Func<string?> Leader, IdSource Ids, Func<double> Jitter);

/// <summary>
/// The leader's side of the agents' sessions. It accepts calls while <see cref="RunAsync"/> runs, and refuses them otherwise.
/// </summary>
internal sealed class Dispatcher : IDispatcher
{
    private readonly Cluster cluster;
    private readonly DispatcherOptions options;
    private readonly TimeProvider time;
    private readonly ILogger log;
    private readonly SessionTable sessions;
    private readonly EndpointMapCache endpoints = new();
    private readonly NodeRegistrar registration;
    private readonly ReportWriter reports;
    private readonly HeartbeatMonitor watch;
    private readonly DeferredStops deferredStops;

    internal Dispatcher(Cluster cluster, DispatcherOptions options, TimeProvider time, ILogger log)
    {
        this.cluster = cluster;
        this.options = options;
        this.time = time;
        this.log = log;
        sessions = new(cluster, options.Leader, options.Ids, time);
        registration = new(cluster, sessions, time);
        reports = new(cluster, sessions.NotLeading, time, log);
        watch = new(cluster, sessions, time, log);
        deferredStops = new(sessions, time, log);
    }

    /// <summary>The sessions of the nodes.</summary>
    internal SessionTable Sessions => sessions;

    /// <summary>Serves sessions for one term of leadership.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        using var term = CancellationTokenSource.CreateLinkedTokenSource(stop);
        sessions.Begin(term.Token);
        Task[] loops = [reports.RunAsync(term.Token), registration.RunAsync(term.Token), watch.RunAsync(term.Token)];
        try
        {
            await await Task.WhenAny(loops); // none ends by itself: the first one to end has failed or was stopped
        }
        finally
        {
            sessions.End();
            term.Cancel();
            reports.RefuseWaiting();
            // The next term starts the loops again, and none may run twice.
            await Task.WhenAll(loops)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var node = request.NodeId;
        using var session = sessions.Open(request, stop);
        try
        {
            // Sent at once, so that the node can tell a busy leader from one that is gone.
            var sent = SentState.Nothing with { Sequence = 1 };
            yield return new() { SessionId = session.Id, Sequence = sent.Sequence, Partial = true };
            // A manager that has lost the leadership without knowing it would send a set without the newest tasks, and the node would
            // remove those.
            await session.BeginAsync(() => cluster.FreshAsync(session.Ended), stop);
            await registration.RegisterAsync(session, stop);
            log.SessionOpened(node, session.Id);
            var held = DeregistrationPlan.None;
            while (true)
            {
                var state = cluster.Current;
                if (state.Nodes.TryGetValue(node, out var stored) && stored.Status.State == NodeState.Down)
                {
                    // The command that marks the node as down was already on its way to the log when this session began.
                    await registration.RegisterAsync(session, stop);
                    continue;
                }

                var map = endpoints.For(state);
                held = deferredStops.Next(map, node, sent, held);
                (var message, sent) = AssignmentPlan.Plan(map, node, session.Id, sent, held);
                if (message is { Partial: true })
                {
                    yield return message;
                    continue;
                }

                sessions.Sent(session, state, message);
                session.Sent(state, sent.Sequence);
                if (message is not null)
                    yield return message;
                if (!await session.NewerAsync(
                    cluster, state, held == DeregistrationPlan.None ? null : ends => deferredStops.OverAsync(held, map, node, ends), stop))
                    yield break;
            }
        }
        finally
        {
            sessions.Close(node, session);
        }
    }

    public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop)
    {
        var period = sessions.Period;
        if (sessions.Heard(request, period))
            registration.Changed();
        return Task.FromResult(new HeartbeatReply { Period = period * (1 - (options.Jitter() / 2)), Time = time.GetUtcNow() });
    }

    public async Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop)
    {
        sessions.Get(report.NodeId, report.SessionId);
        var own = ReportRule.Own(cluster.Current, report);
        if (own.Updates.Count > 0)
            await reports.StoreAsync(own, stop);
        return new();
    }

    public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop)
    {
        sessions.Get(request.NodeId, request.SessionId);
        return Task.FromResult(AttachedPlan.Find(cluster.Current, request.NodeId, request.Reference));
    }

    /// <summary>Stores the containers that are manually attached to the cluster's networks, and returns their addresses.</summary>
    public async Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop)
    {
        var session = sessions.Get(request.NodeId, request.SessionId);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, session.Ended);
        try
        {
            if (AttachedPlan.Change(cluster.Current, request, time.GetUtcNow()) is { } change)
                await cluster.ProposeAsync(change, ends.Token);
            while (true)
            {
                var state = cluster.Current;
                if (AttachedPlan.Addresses(state, request) is { } addresses)
                    return new() { Addresses = addresses, Sequence = await session.SentAsync(state, ends.Token) };
                await cluster.NewerThanAsync(state, StateParts.Members | StateParts.Work, ends.Token);
            }
        }
        catch (ClusterUnavailableException failure)
        {
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(
                RpcStatus.Aborted, $"the session of node {request.NodeId} ended before its containers had their addresses");
        }
    }
}
