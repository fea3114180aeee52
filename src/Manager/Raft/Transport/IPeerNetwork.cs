using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Transport;

/// <summary>Carries messages between voters. It may lose, repeat and reorder them; it never changes them.</summary>
internal interface IPeerNetwork : IAsyncDisposable
{
    /// <summary>Sets the receiver, once and before the first message is sent. It must not block.</summary>
    void Attach(Action<PeerEvent> receive);

    /// <summary>Queues a message and returns at once. A message that does not fit is dropped and counted.</summary>
    void Send(Message message);

    /// <summary>
    /// The peer is no longer a member: its link is closed when all queued messages are sent. A later message opens a new one.
    /// </summary>
    void Forget(PeerId peer)
    {
    }
}

/// <summary>An event that the network reports to the node.</summary>
public abstract record PeerEvent
{
    internal sealed record Received(Message Message) : PeerEvent;

    /// <summary>Messages to this peer were lost: send one append at a time again.</summary>
    internal sealed record Unreachable(PeerId Peer) : PeerEvent;

    /// <summary>The connection to this peer broke, and messages were lost. The peer may be dead.</summary>
    internal sealed record Broken(PeerId Peer) : PeerEvent;

    /// <summary>A chunk of a snapshot for this peer was sent or lost.</summary>
    internal sealed record SnapshotSent(PeerId Peer, bool Arrived) : PeerEvent;
}
