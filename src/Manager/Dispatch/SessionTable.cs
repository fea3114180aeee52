using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The nodes' open sessions during one term of leadership, with each node's heartbeat deadline. One lock protects all of it, also the
/// <see cref="Session"/> members that say so. The dispatch loop never takes that lock, so its work does not delay a heartbeat.
/// </summary>
/// <param name="leader">The leader's address, if this manager knows it. Agents that call another manager are sent there.</param>
internal sealed class SessionTable(Cluster cluster, Func<string?> leader, IdSource ids, TimeProvider time)
{
    /// <summary>A manager that leads this soon after its start may have shared a power cut with the nodes.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(15);

    private readonly Lock guard = new();
    private readonly Dictionary<NodeId, NodeClaim> claims = [];
    private readonly Dictionary<NodeId, Session> open = [];
    private readonly Heartbeats heartbeats = new();
    private readonly List<Session> described = [];
    private readonly long began = time.GetTimestamp();
    private CancellationToken? running;
    private TimeSpan termBegan;

    /// <summary>The time on the clock of all deadlines.</summary>
    internal TimeSpan Now => time.GetElapsedTime(began);

    /// <summary>The time between two heartbeats of a node.</summary>
    internal TimeSpan Period
    {
        get
        {
            var state = cluster.Current;
            var wanted = state.Swarm?.Spec.Dispatcher.HeartbeatPeriod is { } period && period > TimeSpan.Zero
                ? period
                : TimeSpan.FromSeconds(1);
            return HeartbeatRate.Period(wanted, state.Nodes.Count);
        }
    }

    internal bool IsAccepting
    {
        get
        {
            lock (guard)
                return running is not null;
        }
    }

    /// <summary>The nodes with an open session. None while this manager does not lead.</summary>
    internal int Count
    {
        get
        {
            lock (guard)
                return running is null ? 0 : open.Count;
        }
    }

    /// <summary>The heartbeats that this manager has received.</summary>
    internal Counter HeartbeatCount { get; } = new();

    /// <summary>The earliest heartbeat deadline of any node. Null: no node is expected.</summary>
    internal TimeSpan? NextDeadline
    {
        get
        {
            lock (guard)
                return heartbeats.Next;
        }
    }

    /// <summary>Accepts sessions from now on. They end with the term.</summary>
    internal void Begin(CancellationToken term)
    {
        lock (guard)
        {
            var nodes = cluster.Current.Nodes;
            heartbeats.Begin(
                nodes.Values.Where(n => n.Status.State != NodeState.Down).Select(n => n.Id), Now + Heartbeats.Grace(Period, nodes.Count));
            described.Clear();
            claims.Clear();
            (running, termBegan) = (term, Now);
        }
    }

    /// <summary>Refuses sessions from now on.</summary>
    internal void End()
    {
        lock (guard)
            running = null;
    }

    /// <summary>Opens the node's session, which ends its earlier one.</summary>
    /// <exception cref="RpcException">With <see cref="RpcStatus.AlreadyExists"/>: the caller is a clone of the node.</exception>
    internal Session Open(SessionRequest request, CancellationToken caller)
    {
        var node = request.NodeId;
        var reported = ConditionLimits.Apply(request.Conditions);
        lock (guard)
        {
            var term = running ?? throw NotLeading();
            var stored = Require(node);
            if (ReleaseAdmission.RefuseNode(request.Description) is { } refusal)
                throw new RpcException(RpcStatus.FailedPrecondition, refusal);
            var verdict = Admit(stored, request.Description.Boot);
            if (open.Remove(node, out var older))
                older.End();
            var clones = claims[node].ListClones(Now);
            request = request with { Conditions = ConditionLimits.Apply(clones.Concat(reported)) };
            var session = new Session(ids.Next(), request, CancellationTokenSource.CreateLinkedTokenSource(term, caller))
            {
                Reported = reported, Clones = clones,
                StoredBoot = verdict == ClaimVerdict.Returned ? null : stored.Description?.Boot,
            };
            open[node] = session;
            heartbeats.Heard(node, Now, Period);
            return session;
        }
    }

    /// <summary>A clone that was refused still runs.</summary>
    internal void HeardClone(NodeId node, NodeBoot clone)
    {
        lock (guard)
        {
            if (running is null)
                throw NotLeading();
            ClaimOf(Require(node)).AddClone(clone.Address, Now, time.GetUtcNow());
        }
    }

    internal void Close(NodeId node, Session session)
    {
        lock (guard)
        {
            // Only silence marks a node as down, not the end of a stream: its agent opens another session at once.
            if (!open.TryGetValue(node, out var known) || known != session)
                return;
            open.Remove(node);
            claims.GetValueOrDefault(node)?.Closed(Now);
        }
    }

    /// <summary>Checks that the session is the node's open one, and returns it.</summary>
    internal Session Get(NodeId node, string session)
    {
        lock (guard)
        {
            if (running is null)
                throw NotLeading();
            if (!open.TryGetValue(node, out var known) || known.Id != session)
                throw new RpcException(RpcStatus.FailedPrecondition, $"session {session} of node {node} is over: open a new one");
            return known;
        }
    }

    /// <summary>Records that the node is alive, and its description if that has changed.</summary>
    /// <returns>Whether the node has something to store.</returns>
    internal bool Heard(HeartbeatRequest heartbeat, TimeSpan period)
    {
        var conditions = heartbeat.Conditions is null ? null : ConditionLimits.Apply(heartbeat.Conditions);
        lock (guard)
        {
            var session = Get(heartbeat.NodeId, heartbeat.SessionId);
            heartbeats.Heard(heartbeat.NodeId, Now, period);
            HeartbeatCount.Add();
            var wasListed = session.HasNewDescription;
            if (heartbeat.Description is { } offered)
                session.SetDescription(offered);
            session.SetStop(heartbeat.Stop);
            if (claims.TryGetValue(heartbeat.NodeId, out var claim))
                claim.Heard(session.Request.Description.Boot, Now);
            var clones = claim?.ListClones(Now) ?? [];
            if (conditions is not null || !clones.SequenceEqual(session.Clones))
            {
                (session.Reported, session.Clones) = (conditions ?? session.Reported, clones);
                session.Conditions.Report(ConditionLimits.Apply(clones.Concat(session.Reported)), Now);
            }

            // Compared at every heartbeat, so that conditions and a planned stop are also stored after a failed write.
            if (cluster.Current.Nodes.TryGetValue(heartbeat.NodeId, out var node))
            {
                if (session.Conditions.Take(node.Status.Conditions, Now) is { } due)
                    session.SetDescription(due);
                session.HasNewDescription |= node.Status.Stop != session.Request.Stop;
            }

            if (session.HasNewDescription && !wasListed)
                described.Add(session);
            return session.HasNewDescription;
        }
    }

    /// <inheritdoc cref="Heartbeats.Extend"/>
    internal void Extend(TimeSpan by)
    {
        lock (guard)
            heartbeats.Extend(by);
    }

    /// <summary>Ends the sessions of the nodes that have been silent for too long, and returns these nodes.</summary>
    /// <param name="inRaft">The managers that reply in Raft.</param>
    /// <param name="silentInRaft">The other managers.</param>
    internal IReadOnlyList<NodeId> TakeLate(TimeSpan now, IReadOnlyList<NodeId> inRaft, IReadOnlyList<NodeId> silentInRaft)
    {
        lock (guard)
        {
            heartbeats.SilentInRaft(silentInRaft, termBegan + (Period * Heartbeats.MaxMissed));
            foreach (var manager in inRaft)
                heartbeats.HeardInRaft(manager, now, Period, NodeLoss.Timeout(cluster.Current));
            var late = heartbeats.TakeLate(now);
            foreach (var node in late)
            {
                if (open.Remove(node, out var session))
                    session.End();
            }

            return late;
        }
    }

    /// <summary>The time since the last heartbeat of a node that is late.</summary>
    internal TimeSpan SilentFor(NodeId node)
    {
        lock (guard)
            return (Period * Heartbeats.MaxMissed) + heartbeats.OverdueFor(node, Now);
    }

    /// <summary>The age of the term, if the node was up when it began and has had no session in it; otherwise null.</summary>
    internal TimeSpan? UnheardFor(NodeId node)
    {
        lock (guard)
            return heartbeats.IsUnheard(node) ? Now - termBegan : null;
    }

    /// <inheritdoc cref="Heartbeats.IsBeingMarkedUnheard"/>
    internal bool IsBeingMarkedUnheard(NodeId node)
    {
        lock (guard)
            return heartbeats.IsBeingMarkedUnheard(node);
    }

    /// <inheritdoc cref="Heartbeats.MarkedDown"/>
    internal void MarkedDown(IEnumerable<NodeId> nodes)
    {
        lock (guard)
            heartbeats.MarkedDown(nodes);
    }

    /// <summary>Gives nodes that have no session yet until then to open one.</summary>
    internal void Expect(IReadOnlyList<NodeId> nodes, TimeSpan until)
    {
        lock (guard)
        {
            foreach (var node in nodes)
                heartbeats.Expect(node, until);
        }
    }

    /// <summary>Returns the sessions whose node's description has changed since the last call.</summary>
    internal IReadOnlyList<Session> TakeChangedDescriptions()
    {
        lock (guard)
        {
            List<Session> changed = [.. described.Where(s => !s.Ended.IsCancellationRequested)];
            described.Clear();
            changed.ForEach(s => s.HasNewDescription = false);
            return changed;
        }
    }

    internal RpcException NotLeading() => leader() is { Length: > 0 } address
        ? new(RpcStatus.Unavailable, $"this manager is not the leader: {address} is")
        {
            Trailers = RpcMetadata.Empty.With(DispatcherRpc.LeaderTrailer, address),
        }
        : new(RpcStatus.Unavailable, "this manager is not the leader, and does not know of one");

    private Node Require(NodeId node) => cluster.Current.Nodes.GetValueOrDefault(node)
        ?? throw new RpcException(RpcStatus.NotFound, $"node {node} is not a member of this cluster");

    /// <summary>The host that the state names gets another period, in which it finds the new leader.</summary>
    private NodeClaim ClaimOf(Node node)
    {
        var isAwaited = termBegan > StartTime && node.Status.State != NodeState.Down;
        if (!claims.TryGetValue(node.Id, out var claim))
            claims[node.Id] = claim = new(node, isAwaited ? termBegan + Period : null, Now);
        return claim;
    }

    private ClaimVerdict Admit(Node node, NodeBoot? boot)
    {
        var claim = ClaimOf(node);
        var stage = node.Status.ShutdownAt is null ? node.Status.Stop?.Stage ?? StopStage.None : StopStage.Tasks;
        var verdict = claim.Judge(boot, open.ContainsKey(node.Id), stage, Now, Period);
        if (verdict == ClaimVerdict.Contested)
        {
            heartbeats.Heard(node.Id, Now, Period); // one of the two hosts runs
            throw new RpcException(RpcStatus.Unavailable, $"node {node.Id} may still run at {claim.Address}: waiting for its heartbeats");
        }

        if (verdict != ClaimVerdict.Clone)
            return verdict;
        claim.AddClone(boot!.Address, Now, time.GetUtcNow());
        throw new RpcException(RpcStatus.AlreadyExists, $"node {node.Id} runs at {claim.Address}, and this host is a clone of it");
    }
}
