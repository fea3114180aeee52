using System.Collections.Concurrent;
using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>A simulated node's connections to the managers, with the client and the timeouts of a real node.</summary>
internal sealed class ManagerConnections : IDisposable
{
    private readonly CredentialHolder credentials;
    private readonly bool keepsFollowers;
    private readonly ConcurrentQueue<(string Address, Stream Socket)> opened = [];

    internal ManagerConnections(NodeCredentials own, IReadOnlyList<ManagerPeer> known, bool keepsFollowers)
    {
        (credentials, this.keepsFollowers) = (new(own), keepsFollowers);
        Dispatcher = CreateDispatcher(known);
    }

    internal ClusterDispatcher Dispatcher { get; private set; }

    /// <summary>Begins with a new client, as after a restart. Such a client looks for the leader without a random delay.</summary>
    internal void Reset()
    {
        Dispatcher.Dispose();
        Dispatcher = CreateDispatcher(Dispatcher.Managers);
    }

    /// <summary>Closes the connections to all managers but the session's. A channel connects again when it is used.</summary>
    internal void CloseIdle()
    {
        while (opened.TryDequeue(out var connection))
        {
            if (connection.Address != Dispatcher.Leader?.Address)
                connection.Socket.Dispose();
        }
    }

    public void Dispose() => Dispatcher.Dispose();

    private ClusterDispatcher CreateDispatcher(IReadOnlyList<ManagerPeer> known) =>
        new(new() { Managers = known, Dial = Dial, Jitter = Chance.Fraction, WatchesElections = keepsFollowers });

    private DispatcherLink Dial(ManagerPeer peer)
    {
        var expected = new PeerExpectation(NodeRole.Manager, string.IsNullOrEmpty(peer.NodeId.Value) ? null : peer.NodeId);
        var connect = MutualTls.Client(ConnectAsync, credentials, TimeProvider.System, expected);
        var channel = new RpcChannel(DispatcherRpc.ChannelOptions(connect, credentials.Current, TimeProvider.System));
        return new(DispatcherRpc.Client(channel), channel);

        async ValueTask<Stream> ConnectAsync(CancellationToken stop)
        {
            var socket = await RpcConnects.Tcp(IPEndPoint.Parse(peer.Address))(stop);
            if (!keepsFollowers)
                opened.Enqueue((peer.Address, socket));
            return socket;
        }
    }
}
