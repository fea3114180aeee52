using System.Globalization;
using System.Runtime.CompilerServices;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The dispatcher of the leading manager. To open a session it asks all known managers: it follows the hint in a refusal, asks others while
/// one is silent, and remembers the managers that the session names. Heartbeats and reports go to the manager that holds the session.
/// In a large cluster an <see cref="ElectionWatch"/> names a new leader. Tables travel as differences, and the caller gets them in
/// full.
/// </summary>
/// <remarks>
/// For one agent, with one session at a time. Does not use <c>ConfigureAwait(false)</c>, so that a simulation can replay it.
/// </remarks>
public sealed class ClusterDispatcher : IDispatcher, IDisposable
{
    /// <summary>
    /// The search goes on for so much longer while it waits for a host that has accepted a connection. Another attempt would only give a
    /// slow daemon another handshake to compute.
    /// </summary>
    private static readonly TimeSpan HandshakeTime = TimeSpan.FromSeconds(10);

    private readonly ClusterDispatcherOptions options;
    private readonly HeartbeatTimeout heartbeatTimeout = new();
    private readonly ElectionWatch elections;
    private readonly Dictionary<string, (NodeId Node, DispatcherLink Link)> links = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<ManagerPeer> managers;
    private volatile SessionAttempt? current;
    private string? lost;
    private FormerTables tables = FormerTables.None;

    private long spreadTicks;
    private bool hasSearched;

    public ClusterDispatcher(ClusterDispatcherOptions options)
    {
        (this.options, managers) = (options, options.Managers);
        elections = new(options, elected =>
        {
            if (current is { } session && session.Peer.Address != elected.Address)
                session.Abandon("another manager was elected");
        });
    }

    /// <summary>The last known managers.</summary>
    public IReadOnlyList<ManagerPeer> Managers => [.. managers.Select(options.Locate)];

    /// <summary>The manager that holds the session; null without a session.</summary>
    public ManagerPeer? Leader => current?.Peer;

    /// <summary>The last <see cref="HeartbeatReply.Spread"/>.</summary>
    public TimeSpan Spread => TimeSpan.FromTicks(Volatile.Read(ref spreadTicks));

    /// <summary>Ends the present session, if there is one. The agent then opens another.</summary>
    public void EndSession(string reason) => current?.Abandon(reason);

    /// <summary>Takes over a list of managers from elsewhere, for example from the reply to a join.</summary>
    public void SetManagers(IReadOnlyList<ManagerPeer> known) => managers = known.Count > 0 ? known : managers;

    public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var spread = Spread;
        if (spread > TimeSpan.Zero)
            await elections.WaitAsync(spread * options.Jitter() / (hasSearched ? 4 : 1), stop);

        // A call that is open may have lost its connection without notice, so a second search asks all managers.
        var candidates = hasSearched ? Managers : [.. Managers.Where(peer => !elections.IsFollower(peer))];
        hasSearched = true;
        var found = await FindAsync(
            options.Complete(request) with { AcceptsDifferences = true, Tables = tables.Digest() }, candidates, spread, stop);
        hasSearched = false;
        Volatile.Write(ref spreadTicks, found.Messages.Current.Spread.Ticks);
        if (found.Peer.Address != lost)
            heartbeatTimeout.Reset();
        heartbeatTimeout.Add(options.Time.GetElapsedTime(found.Began));
        var assembler = new AssignmentAssembler(tables);
        lost = found.Peer.Address; // however the session ends, this manager is asked last for the next one
        current = found;
        try
        {
            do
            {
                var message = assembler.Assemble(found.Messages.Current);
                tables = tables.After(message);
                if (message.Managers is { Count: > 0 } reported)
                {
                    managers = reported;
                    WatchFollowers(request.NodeId, found);
                }

                options.OnMessage(message);
                yield return message;
            }
            while (await found.MoveNextAsync(stop));
        }
        finally
        {
            current = null;
            options.OnEnd();
            await found.DisposeAsync();
            Forget([found], kept: null);
        }
    }

    public async Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop)
    {
        var (session, began) = (Current(), options.Time.GetTimestamp());

        // Thousands of nodes that give up on a busy leader and connect again would keep it busy.
        var timeout = heartbeatTimeout.Current + (Spread / 2);
        using var deadline = new Deadline(timeout, options.Time, stop);
        try
        {
            var reply = await session.CallAsync((manager, ends) => manager.HeartbeatAsync(request, ends), deadline.Token);
            Volatile.Write(ref spreadTicks, reply.Spread.Ticks);
            WatchFollowers(request.NodeId, session);
            return reply;
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            session.IsDead = true;
            throw new RpcException(
                RpcStatus.DeadlineExceeded,
                string.Create(CultureInfo.InvariantCulture, $"the leader did not answer a heartbeat within {timeout.TotalSeconds:0.#} s"));
        }
        catch (RpcException failure) when (failure.Status is RpcStatus.DeadlineExceeded or RpcStatus.Unavailable)
        {
            session.IsDead = true;
            throw;
        }
        finally
        {
            heartbeatTimeout.Add(options.Time.GetElapsedTime(began));
        }
    }

    public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) =>
        Current().CallAsync((manager, ends) => manager.ReportAsync(report, ends), stop);

    public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
        Current().CallAsync((manager, ends) => manager.FindNetworkAsync(request, ends), stop);

    public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) =>
        Current().CallAsync((manager, ends) => manager.AttachAsync(request, ends), stop);

    public Task<RepositoryLockReply> LockRepositoriesAsync(RepositoryLockRequest request, CancellationToken stop) =>
        Current().CallAsync((manager, ends) => manager.LockRepositoriesAsync(request, ends), stop);

    public void Dispose()
    {
        elections.Dispose();
        foreach (var (_, link) in links.Values)
            link.Channel?.Dispose();
        links.Clear();
    }

    private SessionAttempt Current() => current ?? throw new RpcException(RpcStatus.Unavailable, "this node has no session with a manager");

    private void WatchFollowers(NodeId node, SessionAttempt session)
    {
        if (options.WatchesElections && current == session)
            elections.Follow(node, managers, session.Peer, Spread);
    }

    /// <summary>Asks managers until one sends its first message.</summary>
    /// <param name="spread">Extends delays and timeouts: an attempt that is given up costs a busy leader as much as any other.</param>
    private async Task<SessionAttempt> FindAsync(
        SessionRequest request, IReadOnlyList<ManagerPeer> candidates, TimeSpan spread, CancellationToken stop)
    {
        var timeout = options.Timeout + spread;
        var (began, known) = (options.Time.GetTimestamp(), managers);
        var retry = options.RetryBackoff with
        {
            Max = options.RetryBackoff.Max + (spread / 5), First = options.RetryBackoff.First + (spread / 10),
        };
        var order = new DialOrder(candidates, lost, options.HedgeDelay + (spread / 5), retry, options.Jitter);
        var reasons = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var silences = new Dictionary<string, int>(StringComparer.Ordinal);
        var asked = new List<SessionAttempt>();
        SessionAttempt? found = null;
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                var (now, end) = (Now(), asked.Exists(IsAccepted) ? timeout + HandshakeTime : timeout);
                var isOutdated = !ReferenceEquals(known, managers) || HasFoundElsewhere(candidates);
                if (now >= end || isOutdated)
                    throw None(asked, reasons);
                if (elections.Take() is { } elected)
                    Prefer(elected);
                while (order.Take(now) is { } peer)
                {
                    if (Link(peer) is { } link)
                        asked.Add(new(peer, link, request, now + FirstMessageTimeout(peer), stop) { Began = options.Time.GetTimestamp() });
                    else
                        Refuse(peer, $"'{peer.Address}' is not a valid address", leader: null);
                }

                var due = asked.Where(s => !IsAccepted(s)).Select(s => s.Deadline).Append(end).Min();
                await AnyAsync(asked, Earlier(order.Next, due) - now, stop);
                await LeaveSilentAsync();
                foreach (var done in asked.Where(s => s.First.IsCompleted).ToList())
                {
                    asked.Remove(done);
                    if (await done.EndAsync() is not { } failure)
                        return found = done;
                    await done.DisposeAsync();
                    if (failure.Status is RpcStatus.NotFound or RpcStatus.PermissionDenied)
                        options.OnDisowned();
                    if (failure.Status is RpcStatus.Unauthenticated)
                        Drop(done.Peer.Address); // the node may have renewed its certificate since it opened the connection
                    if (failure.Status is RpcStatus.NotFound or RpcStatus.PermissionDenied or RpcStatus.Unauthenticated
                        or RpcStatus.InvalidArgument or RpcStatus.AlreadyExists)
                        throw failure;
                    Refuse(done.Peer, failure.Detail, failure.Trailers[DispatcherRpc.LeaderTrailer]);
                }
            }
        }
        finally
        {
            foreach (var left in asked)
            {
                left.IsDead = found is null;
                await left.DisposeAsync();
            }

            Forget(asked, found);
        }

        TimeSpan FirstMessageTimeout(ManagerPeer peer) =>
            options.FirstMessageTimeout.Delay(1 + silences.GetValueOrDefault(peer.Address), 0) + (spread / 2);

        // Not by the wall clock, which may be set back during the search.
        TimeSpan Now() => options.Time.GetElapsedTime(began);

        bool IsAccepted(SessionAttempt attempt) => attempt.Link.AcceptedAt() >= began;

        // A connection that loses all packets does not recover soon, so a new one is opened.
        async Task LeaveSilentAsync()
        {
            var now = Now();
            foreach (var silent in asked.Where(s => !s.First.IsCompleted && s.Deadline <= now && !IsAccepted(s)).ToList())
            {
                asked.Remove(silent);
                silent.IsDead = true;
                silences[silent.Peer.Address] = silences.GetValueOrDefault(silent.Peer.Address) + 1;
                await silent.DisposeAsync();
                Drop(silent.Peer.Address);
                Refuse(silent.Peer, "no answer", leader: null);
            }
        }

        // Without handshakes, a leader accepts nodes five times as fast.
        void Prefer(ElectedManager elected)
        {
            if (asked.Exists(attempt => attempt.Peer.Address == elected.Peer.Address))
            {
                elected.Link.Channel?.Dispose();
                return;
            }

            Drop(elected.Peer.Address);
            links[elected.Peer.Address] = (elected.Peer.NodeId, elected.Link);
            order.Elected(elected.Peer, Now() + (spread / 5 * options.Jitter()));
        }

        void Refuse(ManagerPeer peer, string reason, string? leader)
        {
            reasons[peer.Address] = reason;
            order.Refused(peer, leader, Now());
        }
    }

    /// <summary>A search knows each manager by its address, so a new address needs a new search.</summary>
    private bool HasFoundElsewhere(IReadOnlyList<ManagerPeer> candidates) => candidates.Any(peer => options.Locate(peer) != peer);

    private static RpcException None(List<SessionAttempt> silent, SortedDictionary<string, string> reasons)
    {
        foreach (var search in silent)
            reasons[search.Peer.Address] = "no answer";
        return new(RpcStatus.Unavailable, reasons.Count == 0
            ? "this node knows no manager"
            : $"no manager accepted this node's session: {string.Join("; ", reasons.Select(r => string.Create(CultureInfo.InvariantCulture, $"{r.Key}: {r.Value}")))}");
    }

    /// <summary>Completes when the first manager has answered or one was elected, or after <paramref name="maxWait"/>.</summary>
    private async Task AnyAsync(List<SessionAttempt> asked, TimeSpan maxWait, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny([elections.WaitAsync(maxWait, ends.Token), .. asked.Select(s => s.First)]);
        ends.Cancel();
    }

    private static TimeSpan Earlier(TimeSpan? a, TimeSpan b) => a is { } at && at < b ? at : b;

    /// <summary>
    /// A new manager may have the address of a former one. The link to the former one would refuse the new one's certificate.
    /// </summary>
    private DispatcherLink? Link(ManagerPeer peer)
    {
        if (links.TryGetValue(peer.Address, out var known))
        {
            if (known.Node == peer.NodeId)
                return known.Link;
            Drop(peer.Address);
        }

        if (options.Dial(peer) is not { } dialled)
            return null;
        links[peer.Address] = (peer.NodeId, dialled);
        return dialled;
    }

    /// <summary>
    /// Closes the connections to managers that are no longer managers or did not answer, so that the next attempt opens new ones.
    /// </summary>
    private void Forget(IEnumerable<SessionAttempt> searches, SessionAttempt? kept)
    {
        var dead = searches.Where(s => s.IsDead).Select(s => s.Peer.Address).ToHashSet(StringComparer.Ordinal);
        foreach (var gone in links.Keys.Where(a => a != kept?.Peer.Address && (dead.Contains(a) || !Managers.Any(m => m.Address == a)))
            .ToList())
            Drop(gone);
    }

    private void Drop(string address)
    {
        if (links.Remove(address, out var gone))
            gone.Link.Channel?.Dispose();
    }
}
