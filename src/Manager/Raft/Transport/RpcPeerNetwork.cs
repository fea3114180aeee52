using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Transport;

/// <summary>
/// Reaches peers over gRPC, with one long stream to each. A link is opened with the first message to a peer and closed when the
/// peer is no longer a member, or has moved. The channel options contain the certificates. While that link is congested,
/// heartbeats take a second one, so that large entries cause no election.
/// </summary>
/// <param name="channelOptions">Returns how to reach a peer now. Null if that is not known: the message is dropped and counted. Called from
/// the node's loop.</param>
/// <param name="jitter">In [0, 1): spreads reconnects.</param>
public sealed class RpcPeerNetwork(Func<PeerId, RpcChannelOptions?> channelOptions, TimeProvider time, ILogger log, Func<double> jitter)
    : IPeerNetwork
{
    private readonly Lock guard = new();
    private readonly Dictionary<PeerId, PeerLink> links = [];
    private readonly Dictionary<PeerId, PeerLink> heartbeatLinks = [];
    private readonly ConcurrentDictionary<PeerLink, Task> leaving = [];
    private Action<PeerEvent>? receive;
    private long droppedBefore;
    private volatile bool disposed;

    /// <summary>Returns this manager's own address, <c>host:port</c>, which it sends to its peers. Empty: it sends none.</summary>
    internal Func<string> Address { get; init; } = static () => "";

    /// <summary>
    /// Called with the sender, once for each stream: a new leader has to be answered even if the state does not have its address yet.
    /// Throws if the certificate belongs to another manager.
    /// </summary>
    internal Action<PeerId, RpcServerCall>? Heard { get; init; }

    /// <summary>Whether a message that has arrived is dropped. Raft takes it for lost.</summary>
    internal Func<Message, bool> IsIgnored { get; init; } = static _ => false;

    /// <summary>Messages that were dropped because a peer's queue was full or its address not known.</summary>
    internal long Dropped
    {
        get
        {
            lock (guard)
                return droppedBefore + links.Values.Concat(heartbeatLinks.Values).Sum(l => l.Dropped);
        }
    }

    public void Attach(Action<PeerEvent> receive) => this.receive = receive;

    public void Send(Message message)
    {
        var link = LinkTo(message.To, links);
        if (message.Kind == MessageKind.Heartbeat && link is { IsCongested: true })
            link = LinkTo(message.To, heartbeatLinks);
        link?.Send(message);
    }

    public void Forget(PeerId peer) => TakeDown(peer, gently: true);

    /// <summary>
    /// The peer's address changed: what is queued for the old one is dropped, and the next message opens a link to the new one.
    /// </summary>
    internal void Moved(PeerId peer) => TakeDown(peer, gently: false);

    /// <summary>The next message to each peer opens a new connection, with the certificate that this node has then.</summary>
    internal void Reconnect()
    {
        List<PeerId> peers;
        lock (guard)
            peers = [.. links.Keys.Union(heartbeatLinks.Keys)];
        foreach (var peer in peers)
            TakeDown(peer, gently: false);
    }

    /// <summary>Serves the raft service on this node's server.</summary>
    public void Map(RpcServer server) => Map(server, () => this);

    /// <summary>Serves the calls with the current network. None means that this node is not a manager.</summary>
    public static void Map(RpcServer server, Func<RpcPeerNetwork?> current) => server
        .MapClientStreaming(RaftMethods.Messages, RpcAccess.Manager, async (messages, call) =>
        {
            var network = Require(current); // a stream belongs to the manager that took it, and ends with it
            var speaks = PeerId.None;
            await foreach (var message in messages.WithCancellation(call.Stop))
            {
                if (network.disposed)
                    throw new RpcException(RpcStatus.Unavailable, "this manager has stopped");
                if (message.From != speaks)
                    network.Heard?.Invoke(speaks = message.From, call);
                network.Receive(message);
            }

            return ReadOnlyMemory<byte>.Empty;
        });

    private static RpcPeerNetwork Require(Func<RpcPeerNetwork?> current) =>
        current() ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager");

    public async ValueTask DisposeAsync()
    {
        lock (guard)
            disposed = true;
        Reconnect();
        foreach (var link in leaving.Keys)
            link.Abort();
        await Task.WhenAll(leaving.Values);
    }

    private PeerLink? LinkTo(PeerId peer, Dictionary<PeerId, PeerLink> table)
    {
        lock (guard)
        {
            if (table.TryGetValue(peer, out var link))
                return link;
            if (disposed || channelOptions(peer) is not { } options)
            {
                droppedBefore++;
                return null;
            }

            // A lost heartbeat says nothing about the entries that are on their way.
            Action<PeerEvent> report = table == links ? e => receive?.Invoke(e) : static _ => { };
            table[peer] = link = new PeerLink(peer, options, Introduction(), report, new(time, log) { Jitter = jitter });
            link.Start();
            return link;
        }
    }

    private RpcCallOptions Introduction()
    {
        var headers = RpcMetadata.Empty.With(RaftMethods.ReleaseHeader, Release.Version);
        return new() { Metadata = Address() is { Length: > 0 } address ? headers.With(RaftMethods.AddressHeader, address) : headers };
    }

    private void TakeDown(PeerId peer, bool gently)
    {
        lock (guard)
        {
            foreach (var table in new[] { links, heartbeatLinks })
            {
                if (!table.Remove(peer, out var link))
                    continue;
                droppedBefore += link.Dropped;
                if (!gently)
                    link.Abort();
                leaving[link] = LeaveAsync(link);
            }
        }
    }

    private async Task LeaveAsync(PeerLink link)
    {
        await Task.Yield(); // so that it is in the list before it is removed from it
        await link.DisposeAsync();
        leaving.TryRemove(link, out _);
    }

    private void Receive(Message message)
    {
        if (receive is not { } deliver)
            throw new RpcException(RpcStatus.Unavailable, "this manager is starting");
        if (!IsIgnored(message))
            deliver(new PeerEvent.Received(message));
    }
}
