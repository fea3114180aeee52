using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>The calls that one connection to a server has open. It numbers them itself, because the relay makes calls too.</summary>
internal sealed class ServerConnection(Action<RpcRecord> send, TimeProvider time)
{
    private readonly Dictionary<int, OpenCall> open = [];
    private long progressAt;
    private int lastXid, working;
    private bool isPinging;

    /// <summary>The server has announced its stop.</summary>
    internal bool IsStopping { get; set; }

    /// <summary>The timestamp at which the newest call with a reply was sent. The server has heard from this node since.</summary>
    internal long HeardAt { get; private set; } = time.GetTimestamp();

    /// <summary>No call is open but pings and waits for locks.</summary>
    internal bool IsIdle => working == 0;

    /// <summary>The time for which calls have been open without any reply.</summary>
    internal TimeSpan Stalled => IsIdle ? TimeSpan.Zero : time.GetElapsedTime(progressAt);

    internal IEnumerable<ClientCall> ClientCalls => open.Values.Select(call => call.Origin).OfType<ClientCall>();

    /// <param name="origin">Null: it is the relay's own call.</param>
    internal void Call(RpcRecord record, ClientCall? origin, Action<ServerReply> take) =>
        Send(record, new(origin, take, time.GetTimestamp(), IsWork: origin is not { WaitsForLock: true }));

    /// <summary>The server replies to a ping also while its disk is busy.</summary>
    internal void Ping()
    {
        if (isPinging)
            return;
        isPinging = true;
        Send(GlusterRpc.Ping(), new(Origin: null, _ => isPinging = false, time.GetTimestamp(), IsWork: false));
    }

    /// <exception cref="IOException">No call has the reply's number.</exception>
    internal void Receive(ServerReply reply)
    {
        var xid = reply.Record.Xid;
        if (!open.TryGetValue(xid, out var call))
            throw new IOException($"the server has replied to call {xid}, which is not open");
        HeardAt = Math.Max(HeardAt, call.SentAt);
        if (call.IsWork)
            (working, progressAt) = (working - 1, time.GetTimestamp());
        call.Take(reply);
        open.Remove(xid); // after a failure it stays open, and ends with the connection
    }

    private void Send(RpcRecord record, OpenCall call)
    {
        if (call.IsWork && working++ == 0)
            progressAt = call.SentAt;
        record.Xid = unchecked(++lastXid);
        open.Add(lastXid, call);
        send(record);
    }

    private sealed record OpenCall(ClientCall? Origin, Action<ServerReply> Take, long SentAt, bool IsWork);
}
