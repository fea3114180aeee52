using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>
/// One connection of a mount's client, which outlasts those to its servers. It decides for each call whether that is sent, waits or fails
/// (src/Worker/Volumes/SharedFolders/README.md). It has neither sockets nor timers. Thread-safe.
/// </summary>
internal sealed class MountSession
{
    /// <summary>After this time calls fail, so that a move which never ends does not occupy all workers of an application.</summary>
    internal static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(1);

    private readonly Lock guard = new();
    private readonly Action<RpcRecord> toClient;
    private readonly Callers callers;
    private readonly TimeProvider time;
    private readonly ClientState state;
    private readonly LockLease lease;

    /// <summary>The threads for which an interrupt is on its way. It must not meet their next wait.</summary>
    private readonly HashSet<int> interrupting = [];

    private List<ClientCall> waiting = [];
    private ServerConnection? server;
    private Phase phase;
    private long? pausedAt;
    private bool isGraceOver;

    internal MountSession(Action<RpcRecord> toClient, Callers callers, TimeProvider time)
    {
        (this.toClient, this.callers, this.time) = (toClient, callers, time);
        state = new(toClient, callers.NoteHolder);
        lease = new(state.Locks, callers.EndHolder, time);
    }

    private enum Phase
    {
        /// <summary>There is no server, or it has not accepted the handshake yet.</summary>
        Away,
        Restoring,
        Open,
    }

    /// <summary>Signalled when a property may have changed.</summary>
    internal AsyncSignal Changed { get; } = new();

    internal bool IsConnected => Read(() => phase == Phase.Open && state.Handshake is not null);

    /// <summary>The client has all its locks at the present server, or their holders have ended.</summary>
    internal bool HasReclaimed => Read(() => phase == Phase.Open && !lease.HasLostLocks);

    /// <summary>The server has announced its stop, and has replied to all calls but the waits for locks.</summary>
    internal bool IsDrained => Read(() => server is { IsStopping: true } && (server.IsIdle || phase != Phase.Open));

    internal bool IsServerSilent => Read(() => server is not null && time.GetElapsedTime(server.HeardAt) >= LockLease.Duration);

    /// <inheritdoc cref="ServerConnection.Stalled"/>
    internal TimeSpan Stalled => Read(() => server?.Stalled ?? TimeSpan.Zero);

    /// <summary>The client waits for the reply to a call that takes no lock.</summary>
    internal bool OwesReply => Read(() => waiting.Concat(server?.ClientCalls ?? []).Any(call => !call.AsksForLock));

    /// <summary>Something waits that only <see cref="Tick"/> can end.</summary>
    internal bool HasWaits => Read(() => waiting.Count > 0 || ListLockWaits().Any() || lease.HasLostLocks);

    internal IReadOnlyList<string> Holders => Read(() => state.Locks.All.Select(held => held.Container).OfType<string>().ToList());

    private bool IsPaused => pausedAt is { } since && time.GetElapsedTime(since) < MaxPause;

    internal void FromClient(RpcRecord record)
    {
        var call = new ClientCall(record);
        lock (guard)
            Route(call);
    }

    /// <exception cref="IOException">The connection is of no further use.</exception>
    internal void FromServer(RpcRecord record)
    {
        lock (guard)
        {
            if (record.IsCall) // an upcall, which gets no reply
            {
                toClient(record);
                return;
            }

            server!.Receive(new(record));
            if (phase == Phase.Open)
                lease.Renew(server.HeardAt);
            else if (phase == Phase.Restoring && server.IsIdle)
                Open();
            if (server.IsStopping)
                Changed.NotifyAll();
        }
    }

    internal void Connect(Action<RpcRecord> toServer) => Change(() =>
    {
        Invariant.Assert(server is null, "a session has one server at a time");
        server = new(toServer, time);
        if (state.Handshake is { } handshake)
            server.Call(GlusterRpc.Handshake(handshake, Guid.NewGuid()), origin: null, Restore);
        else
            Open();
    });

    /// <summary>The server has waited for the other clients to reclaim their locks.</summary>
    internal void EndGrace() => Change(() =>
    {
        isGraceOver = true;
        RouteWaiting();
    });

    /// <summary>New calls wait for the next server.</summary>
    internal void AnnounceStop() => Change(() =>
    {
        server!.IsStopping = true;
        if (phase != Phase.Open)
            return;
        pausedAt ??= time.GetTimestamp();
        state.FindDeleted(server);
    });

    /// <summary>An open call may or may not have been carried out, so it fails. A request for a lock ends with its connection.</summary>
    internal void Disconnect() => Change(() =>
    {
        var open = server?.ClientCalls.ToLookup(call => call.AsksForLock || call.IsConnecting);
        (server, phase, isGraceOver) = (null, Phase.Away, false);
        interrupting.Clear();
        state.ForgetServer();
        foreach (var call in open?[false] ?? [])
            state.Reply(call, call.Closes ? 0 : Errno.ENOTCONN);
        waiting.InsertRange(0, open?[true] ?? []);
        RouteWaiting();
    });

    /// <summary>The client has gone, and its locks with it.</summary>
    internal void End() => Change(lease.EndAll);

    /// <summary>Call it each second, and more often while <see cref="HasWaits"/>.</summary>
    internal void Tick() => Change(() =>
    {
        lease.Enforce(server);
        if (phase == Phase.Open && time.GetElapsedTime(server!.HeardAt) >= PingInterval)
            server.Ping();
        foreach (var wait in ListLockWaits().Where(call => callers.StateOf(call.Thread) != CallerState.Waiting).ToList())
            Interrupt(wait);
        waiting.RemoveAll(TryInterruptWaiting);
        RouteWaiting();
    });

    private void Route(ClientCall call)
    {
        var isServed = phase == Phase.Open && !server!.IsStopping;
        var waitsForGrace = call.AsksForLock && (!isGraceOver || interrupting.Contains(call.Thread));
        var waitsForServer = !call.Closes && (call.IsConnecting || IsPaused);
        if (call.IsPing)
            state.Reply(call, errno: 0);
        else if (isServed && !waitsForGrace)
            state.Forward(call, server!);
        else if (isServed || phase == Phase.Restoring || waitsForServer)
            waiting.Add(call);
        else
            state.CloseOrFail(call, Errno.ENOTCONN);
        if (call.WaitsForLock || waiting.Count > 0)
            Changed.NotifyAll();
    }

    private void RouteWaiting()
    {
        (var calls, waiting) = (waiting, []);
        calls.ForEach(Route);
    }

    private void Restore(ServerReply handshake)
    {
        if (!handshake.HasSucceeded)
            throw new IOException("its server is starting");
        lease.Enforce(server);
        phase = Phase.Restoring;
        state.Restore(server!);
    }

    private void Open()
    {
        phase = Phase.Open;
        lease.Renew(server!.HeardAt);
        if (!server.IsStopping)
            pausedAt = null;
        RouteWaiting();
        Changed.NotifyAll();
    }

    private IEnumerable<ClientCall> ListLockWaits() => server?.ClientCalls.Where(call => call.WaitsForLock) ?? [];

    /// <summary>The reply to the wait decides whether it has the lock. An interrupt that overtakes the wait is repeated.</summary>
    private void Interrupt(ClientCall wait)
    {
        if (state.FindFile(wait) is not { Descriptor: { } descriptor } file || !interrupting.Add(wait.Thread))
            return;
        server!.Call(GlusterRpc.Interrupt(file.Id, descriptor, wait.Thread), origin: null, _ =>
        {
            interrupting.Remove(wait.Thread);
            RouteWaiting();
        });
    }

    /// <summary>The kernel repeats a call for a lock after a signal. Any other would fail, so it ends only with its program.</summary>
    private bool TryInterruptWaiting(ClientCall call)
    {
        if (call.Closes || call.IsConnecting)
            return false;
        var caller = callers.StateOf(call.Thread);
        var setsLock = call.Command is LockCommand.Set or LockCommand.SetOrWait;
        var ends = caller == CallerState.Killed || (caller == CallerState.Interrupted && setsLock);
        if (ends)
            state.Reply(call, Errno.EINTR);
        return ends;
    }

    private T Read<T>(Func<T> read)
    {
        lock (guard)
            return read();
    }

    private void Change(Action change)
    {
        lock (guard)
            change();
        Changed.NotifyAll();
    }
}
