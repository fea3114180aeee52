using System.Collections.Immutable;
using System.Net.Security;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Discovery;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Daemon.Roles;

/// <summary>A member's connections to the managers of its cluster.</summary>
internal sealed class ManagerLinks : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly IdentityHolder identity;
    private readonly CredentialHolder credentials;
    private readonly TimeProvider time;

    /// <summary>The identity whose addresses the last request for a session had.</summary>
    private volatile NodeIdentity? registered;

    /// <param name="identity">This node, which is not called over the network.</param>
    /// <param name="credentials">The certificate for new connections.</param>
    /// <param name="local">The dispatcher of this process's own manager.</param>
    /// <param name="heard">Receives every message of the agent's session.</param>
    /// <param name="time">The clock.</param>
    internal ManagerLinks(
        IdentityHolder identity, CredentialHolder credentials, IDispatcher local, Action<Assignments> heard, TimeProvider time)
    {
        this.identity = identity;
        this.credentials = credentials;
        this.time = time;
        Found = new(time);
        Dispatcher = new(new()
        {
            Managers = identity.Current.Managers,
            Dial = peer => IsSelf(peer) ? new(local, Channel: null) { AcceptedAt = time.GetTimestamp } : Dial(peer),
            Complete = request =>
            {
                var own = registered = identity.FollowAddresses();
                return request with { Address = own.ClusterAddr, DataAddress = own.DataPathAddr, BoundAddress = own.BoundAddr };
            },
            OnMessage = message =>
            {
                if (message.Managers is { } listed)
                    Found.Forget(listed);
                heard(message);
                EndOutdatedSession();
            },
            OnEnd = () =>
            {
                SearchDue.Set();
                OnSessionEnd?.Invoke();
            },
            OnDisowned = () => OnDisowned?.Invoke(),
            Locate = peer => peer.NodeId == identity.Current.NodeId
                ? peer with { Address = identity.Current.ClusterAddr }
                : Found.Locate(peer) ?? peer,
            Jitter = SwarmParts.Jitter,
            Time = time,
        });
        Control = new(() => Others, address => new OneCall(() => Open(ManagerPeer.At(address, Known))), time);
    }

    /// <summary>The agent's session with the leading manager.</summary>
    internal ClusterDispatcher Dispatcher { get; }

    internal Action? OnSessionEnd { get; init; }

    /// <inheritdoc cref="ClusterDispatcherOptions.OnDisowned"/>
    internal Action? OnDisowned { get; init; }

    internal FoundManagers Found { get; }

    /// <summary>Wakes the <see cref="ManagerSearch"/>.</summary>
    internal Wakeup SearchDue { get; } = new();

    /// <summary>The node's own calls to the leading manager.</summary>
    internal ControlCaller Control { get; }

    /// <summary>The last known managers, including one on this node.</summary>
    internal IReadOnlyList<ManagerPeer> Known => Dispatcher.Managers;

    /// <summary>The last known managers on other nodes.</summary>
    internal IReadOnlyList<ManagerPeer> Others => [.. Known.Where(m => !IsSelf(m))];

    /// <summary>The managers as registries: they are asked for an image before its own registry is.</summary>
    internal ImmutableArray<RegistryEndpoint> ImageSources =>
        [.. Others.Select(peer => RegistryEndpoint.ForManager(peer.Address, Connect(peer, MutualTls.Http11)))];

    /// <summary>
    /// A manager of this node's state, with its newest address. The session's list is newer than a state that lags, and that state can
    /// catch up only if this node replies to the leader.
    /// </summary>
    internal ManagerPeer Locate(ManagerPeer stored) =>
        Known.FirstOrDefault(peer => peer.NodeId == stored.NodeId && peer.Member == stored.Member) ?? Found.Locate(stored) ?? stored;

    /// <summary>The leader learns a node's addresses only when a session begins.</summary>
    internal void EndOutdatedSession()
    {
        if (registered is { } sent && identity.Current is var own
            && (sent.ClusterAddr, sent.DataPathAddr, sent.BoundAddr) != (own.ClusterAddr, own.DataPathAddr, own.BoundAddr))
            Dispatcher.EndSession("this node has a new address");
    }

    /// <summary>Connects to any member of the cluster.</summary>
    internal RpcConnect ToNode(string node, string address) => MutualTls.Client(
        ClusterEndpoints.Parse(address) is { } endpoint ? NodeLinks.WithKeepAlive(RpcConnects.Tcp(endpoint)) : _ =>
            throw new IOException($"'{address}' is not a valid address"),
        credentials, time, new(Role: null, new(node)), MutualTls.Http11);

    /// <summary>Connects to the volume agent of any member.</summary>
    internal Task<Stream> ToVolumePeerAsync(NodeId node, string address, CancellationToken stop) =>
        VolumeLinks.ConnectAsync(ToNode(node.Value, address), time, stop);

    /// <summary>Connects to a manager. If the peer has a node id, the certificate of the other end must have it, too.</summary>
    internal RpcConnect Connect(ManagerPeer peer, SslApplicationProtocol? protocol = null) => MutualTls.Client(
        ClusterEndpoints.Parse(peer.Address) is { } endpoint ? RpcConnects.Tcp(endpoint) : _ =>
            throw new IOException($"'{peer.Address}' is not a valid address"),
        credentials, time, Expect(peer), protocol);

    public void Dispose() => Dispatcher.Dispose();

    private static PeerExpectation Expect(ManagerPeer peer) =>
        new(NodeRole.Manager, peer.NodeId.Value is { Length: > 0 } ? peer.NodeId : null);

    private bool IsSelf(ManagerPeer peer) => identity.Current.IsSelf(peer);

    /// <summary>Opens a channel to a manager. The caller disposes it.</summary>
    internal RpcChannel Open(ManagerPeer peer) => new(new() { Connect = Connect(peer), ConnectTimeout = ConnectTimeout, Time = time });

    private DispatcherLink? Dial(ManagerPeer peer)
    {
        if (ClusterEndpoints.Parse(peer.Address) is not { } endpoint)
            return null;
        var acceptedAt = long.MinValue;
        var connect = MutualTls.Client(ConnectAsync, credentials, time, Expect(peer));
        var channel = new RpcChannel(DispatcherRpc.ChannelOptions(connect, credentials.Current, time));
        return new(DispatcherRpc.Client(channel), channel) { AcceptedAt = () => Volatile.Read(ref acceptedAt) };

        async ValueTask<Stream> ConnectAsync(CancellationToken stop)
        {
            var connection = await RpcConnects.Tcp(endpoint)(stop);
            Volatile.Write(ref acceptedAt, time.GetTimestamp());
            return connection;
        }
    }

    /// <summary>Opens a connection for each call, because a node makes few of them.</summary>
    private sealed class OneCall(Func<RpcChannel> open) : IControl
    {
        public Task<ProposeReply> ProposeAsync(ProposeRequest request, CancellationToken stop) =>
            AskAsync(c => c.ProposeAsync(request, stop));

        public Task<AdmitReply> AdmitAsync(AdmitRequest request, CancellationToken stop) => AskAsync(c => c.AdmitAsync(request, stop));

        public Task<LeaveReply> LeaveAsync(LeaveRequest request, CancellationToken stop) => AskAsync(c => c.LeaveAsync(request, stop));

        private async Task<T> AskAsync<T>(Func<IControl, Task<T>> ask)
        {
            using var channel = open();
            return await ask(ControlRpc.Client(channel));
        }
    }
}
