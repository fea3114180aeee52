using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Backups.Dispatch;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Disks.Dispatch;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Standbys.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The dependencies of a dispatcher.</summary>
/// <param name="Leader">The leader's address, if this manager knows it. Agents that call another manager are sent there.</param>
/// <param name="Ids">Makes the ids of sessions.</param>
/// <param name="Jitter">Returns random numbers in [0, 1).</param>
internal sealed record DispatcherOptions(Func<string?> Leader, IdSource Ids, Func<double> Jitter)
{
    /// <summary>The managers that reply to this one in Raft, and itself.</summary>
    internal Func<IReadOnlyList<NodeId>> ListReachableManagers { get; init; } = static () => [];

    /// <summary>The managers that do not reply to this one in Raft.</summary>
    internal Func<IReadOnlyList<NodeId>> ListSilentManagers { get; init; } = static () => [];

    /// <inheritdoc cref="ManagerOptions.HasValidCertificate"/>
    internal Func<bool> HasValidCertificate { get; init; } = static () => true;
}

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
    private readonly NodeRegistrar registration;
    private readonly ReportWriter reports;
    private readonly VolumeReportWriter volumeReports;
    private readonly VolumeLeases leases;
    private readonly HeartbeatMonitor watch;
    private readonly RepositoryLease repositoryLock;
    private readonly AsyncSignal elected = new();

    /// <summary>The loop of the present term, or of the last one. It is set before the term's first session opens.</summary>
    private volatile DispatchLoop? dispatch;

    internal Dispatcher(Cluster cluster, DispatcherOptions options, TimeProvider time, ILogger log)
    {
        this.cluster = cluster;
        this.options = options;
        this.time = time;
        this.log = log;
        sessions = new(cluster, options.Leader, options.Ids, time);
        registration = new(cluster, sessions, time);
        reports = new(cluster, sessions.NotLeading, time, log);
        volumeReports = new(cluster, sessions.NotLeading, time);
        (leases, repositoryLock) = (new(cluster, time), new(cluster, time));
        watch = new(cluster, sessions, options, time, log);
    }

    /// <summary>Gets each heartbeat of a valid session, on the caller's thread.</summary>
    internal event Action<HeartbeatRequest>? HeartbeatReceived;

    /// <summary>The sessions of the nodes.</summary>
    internal SessionTable Sessions => sessions;

    private TimeSpan Spread => Heartbeats.Spread(cluster.Current.Nodes.Count);

    /// <summary>Serves sessions for one term of leadership.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        using var term = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var loop = dispatch = new(cluster, () => reports.IsBehind, time, log);
        sessions.Begin(term.Token);
        elected.NotifyAll();
        Task[] loops =
        [
            reports.RunAsync(term.Token), registration.WriteAsync(term.Token), registration.FollowDescriptionsAsync(term.Token),
            watch.RunAsync(term.Token), loop.RunAsync(term.Token), volumeReports.RunAsync(term.Token), leases.RunAsync(term.Token),
        ];
        try
        {
            await await Task.WhenAny(loops); // none ends by itself: the first one to end has failed or was stopped
        }
        finally
        {
            sessions.End();
            term.Cancel();
            // The next term starts the loops again, and none may run twice.
            await Task.WhenAll(loops)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>
    /// Waits until the proxies serve a state that is no older than the one at this call, for <see cref="DeferredStops.MaxWait"/> at most.
    /// Returns the nodes that have not confirmed it, with those that are down.
    /// </summary>
    internal async Task<IReadOnlyList<NodeId>> ConfirmProxiesAsync(CancellationToken stop)
    {
        try
        {
            return await dispatch!.ConfirmProxiesAsync().WaitAsync(DeferredStops.MaxWait * 2, time, stop);
        }
        catch (TimeoutException)
        {
            return [.. ProxyNodes.List(cluster.Current).Select(node => node.Id)]; // the loop that was asked has ended
        }
    }

    public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var node = request.NodeId;
        using var session = sessions.Open(request, stop);
        var loop = dispatch!;
        try
        {
            // Sent at once, so that the node can tell a busy leader from one that is gone.
            yield return new()
            {
                SessionId = session.Id, Sequence = NodeFeed.OpeningSequence, Partial = true, Spread = Spread,
                StoredBoot = session.StoredBoot,
            };
            // A manager that has lost the leadership without knowing it would send a set without the newest tasks, and the node would
            // remove those.
            await session.BeginAsync(() => leases.ConfirmAsync(session.Ended), stop);
            await session.BeginAsync(() => volumeReports.AdoptAsync(request, session.Ended), stop);
            await registration.RegisterAsync(session, stop);
            log.SessionOpened(node, session.Id);
            while (await loop.NextAsync(session, stop) is { } messages)
            {
                // A queue, so that an idle session does not keep all parts of a large message alive.
                while (messages.TryDequeue(out var message))
                    yield return message;
                // The command that marks the node as down was already on its way to the log when this session began.
                if (cluster.Current.Nodes.GetValueOrDefault(node) is { Status.State: NodeState.Down })
                    await registration.RegisterAsync(session, stop);
            }
        }
        finally
        {
            sessions.Close(node, session);
            session.End();
            loop.Close(session);
        }
    }

    public async Task<AwaitElectionReply> AwaitElectionAsync(AwaitElectionRequest request, CancellationToken stop)
    {
        await elected.UntilAsync(() => sessions.IsAccepting, stop);
        return new();
    }

    public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop)
    {
        if (request.CloneBoot is { } clone)
        {
            sessions.HeardClone(request.NodeId, clone);
            return Task.FromResult(new HeartbeatReply());
        }

        var period = sessions.Period;
        if (sessions.Heard(request, period))
            registration.Changed();
        var session = sessions.Get(request.NodeId, request.SessionId);
        if (session.Confirm(request.Endpoints))
            dispatch!.Confirm(session, request.Endpoints);
        HeartbeatReceived?.Invoke(request);

        // A failover relies on a node that is marked as unheard having had no lease in this term. Asked before the grant reads the state.
        var mayHaveLease = !sessions.IsBeingMarkedUnheard(request.NodeId);
        var (lease, maxPeriod) = leases.Grant(request.NodeId, period);
        var delay = Heartbeats.NextDelay(sessions.Now, maxPeriod < period ? maxPeriod : period, options.Jitter());
        return Task.FromResult(new HeartbeatReply
        {
            Period = delay, Time = time.GetUtcNow(), Spread = Spread, VolumeLease = mayHaveLease ? lease : TimeSpan.Zero,
            Stop = StopReplyPlan.Plan(cluster.Current, request.NodeId, request.Stop, time.GetUtcNow()),
            DiskQuotas = DiskQuotaTablePlan.Plan(cluster.Current, request.NodeId),
        });
    }

    public async Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop)
    {
        sessions.Get(report.NodeId, report.SessionId);
        var own = ReportRule.Own(cluster.Current, report);
        if (own.Updates.Count > 0)
            await reports.StoreAsync(own, stop);
        if (report.Volumes.Count > 0)
            await volumeReports.StoreAsync(report, stop);
        if (report.Unpublished.Count > 0)
            await reports.StoreUnpublishedAsync(report, stop);
        return new();
    }

    public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop)
    {
        sessions.Get(request.NodeId, request.SessionId);
        return Task.FromResult(AttachedPlan.Find(cluster.Current, request.NodeId, request.Reference));
    }

    public async Task<RepositoryLockReply> LockRepositoriesAsync(RepositoryLockRequest request, CancellationToken stop)
    {
        try
        {
            return new(await repositoryLock.ApplyAsync(request, stop))
            {
                WasUsed = request.Repository is { } repository && BackupSources.WasUsed(cluster.Current, repository, request.NodeId),
            };
        }
        catch (ClusterUnavailableException failure)
        {
            throw new RpcException(RpcStatus.Unavailable, failure.Message, failure);
        }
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
                    return new() { Addresses = addresses, Sequence = await dispatch!.FlushAsync(session, ends.Token) };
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
