using System.Collections.Concurrent;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager;

/// <summary>
/// The addresses of the other managers. They come from the state, from the list that this node has stored, which is newer while its state
/// lags, and from managers that have contacted this one, so that it can answer a new leader that neither of the two names yet.
/// An address only says where to connect: the certificate there has to name the manager's node.
/// </summary>
/// <param name="storedManagers">Returns the managers that the node has stored.</param>
/// <param name="connect">
/// Opens a connection to a manager's address. If a node is named, the manager has to be on that node. Null if this node is alone.
/// </param>
internal sealed class PeerDirectory(
    Func<ClusterState> state, Func<IReadOnlyList<ManagerPeer>> storedManagers, Func<ManagerPeer, RpcConnect>? connect,
    TimeProvider time) : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<(RpcChannel Channel, IControl Control)>> controls = new(StringComparer.Ordinal);

    // One for each node: the address and the number that it sent last.
    private readonly ConcurrentDictionary<NodeId, ManagerPeer> heard = new();

    /// <inheritdoc cref="ManagerOptions.Locate"/>
    internal Func<ManagerPeer, ManagerPeer> Locate { get; init; } = static peer => peer;

    /// <summary>Every manager whose address is known.</summary>
    internal IReadOnlyList<ManagerPeer> All => [.. Listed.DistinctBy(peer => (peer.NodeId, peer.Address))];

    private IEnumerable<ManagerPeer> Listed => ManagerPeers.From(state()).Select(Locate).Concat(storedManagers());

    /// <summary>The manager with this member number. One that was removed and admitted again has another number.</summary>
    internal ManagerPeer? Find(PeerId peer) => Listed.Concat(heard.Values).FirstOrDefault(p => Is(p, peer));

    /// <summary>Whether the number belongs to another node than the sender. What managers say of themselves does not count here.</summary>
    internal bool IsAnothers(PeerId peer, NodeId speaker) => Listed.Any(p => Is(p, peer) && p.NodeId != speaker);

    /// <summary>Records the address of a manager that has contacted this one.</summary>
    /// <param name="peer">The member number that it uses.</param>
    /// <param name="speaker">The node from its certificate, and the address that it sent.</param>
    internal void Heard(PeerId peer, ManagerPeer speaker) => heard[speaker.NodeId] = speaker with { Member = peer.Value };

    /// <summary>
    /// The channel options by which Raft reaches a peer. Each new connection uses the address that is known at that time.
    /// </summary>
    internal RpcChannelOptions? ChannelOptions(PeerId peer) =>
        connect is null || Find(peer) is null
            ? null
            : new()
            {
                Connect = stop =>
                    Find(peer) is { } now ? connect(now)(stop) : throw new IOException($"the address of manager {peer} is not known"),
                ConnectTimeout = TimeSpan.FromSeconds(2),
                KeepAlive = TimeSpan.FromSeconds(3),
                Time = time,
            };

    /// <summary>The channel options for the manager on a node, whatever its number.</summary>
    internal RpcChannelOptions? ChannelOptions(NodeId node) =>
        connect is null || All.FirstOrDefault(p => p.NodeId == node) is not { } peer
            ? null
            : new() { Connect = connect(peer), ConnectTimeout = TimeSpan.FromSeconds(2), KeepAlive = TimeSpan.FromSeconds(3), Time = time };

    internal IControl? Control(PeerId peer) => Find(peer) is { } known ? Control(known.Address) : null;

    /// <summary>The control service at an address; connections are kept.</summary>
    internal IControl? Control(string address) => Kept(address)?.Control;

    /// <summary>The kept channel to the manager on a node; null for a worker.</summary>
    internal RpcChannel? Channel(NodeId node) => All.FirstOrDefault(p => p.NodeId == node) is { } peer ? Kept(peer.Address)?.Channel : null;

    private (RpcChannel Channel, IControl Control)? Kept(string address)
    {
        if (connect is not { } open || address.Length == 0)
            return null;
        return controls.GetOrAdd(address, at => new(() =>
        {
            var channel = new RpcChannel(new()
            {
                Connect = stop => open(ManagerPeer.At(at, All))(stop),
                ConnectTimeout = TimeSpan.FromSeconds(2),
                KeepAlive = TimeSpan.FromSeconds(3),
                Time = time,
            });
            return (channel, ControlRpc.Client(channel));
        })).Value;
    }

    /// <summary>The next calls open new connections, with the certificate that this node has then.</summary>
    internal void Reconnect()
    {
        foreach (var address in controls.Keys)
        {
            if (controls.TryRemove(address, out var control) && control.IsValueCreated)
                control.Value.Channel.Dispose();
        }
    }

    public void Dispose() => Reconnect();

    private static bool Is(ManagerPeer known, PeerId peer) =>
        known.NodeId.Value is { Length: > 0 } && MemberNumber.For(known.NodeId, known.Member).Value == peer.Value;
}
