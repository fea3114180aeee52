using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>A message in the inbox of the Raft loop.</summary>
internal abstract record NodeMessage
{
    internal sealed record Tick : NodeMessage;

    /// <summary>Starts another turn, because committed entries wait to be applied.</summary>
    internal sealed record ApplyMore : NodeMessage;

    internal sealed record FromNetwork(PeerEvent Event) : NodeMessage;

    internal sealed record Persisted(ulong Ticket) : NodeMessage;

    internal sealed record SnapshotStored(SnapshotMeta Meta, ulong Through, long Bytes) : NodeMessage;

    /// <summary>The machine has restored the leader's snapshot.</summary>
    internal sealed record Restored(SnapshotMeta Meta, long Bytes) : NodeMessage;

    /// <summary>Background work failed, and the loop ends with its exception.</summary>
    internal sealed record Failed(Exception Failure) : NodeMessage;

    /// <summary>A request whose caller waits for the result.</summary>
    internal abstract record Request(TaskCompletionSource<ulong> Done) : NodeMessage;

    /// <summary>Completed with the entry's index.</summary>
    internal sealed record Proposal(ReadOnlyMemory<byte> Entry, TaskCompletionSource<ulong> Done) : Request(Done);

    /// <summary>Completed with the index that had to be applied first.</summary>
    internal sealed record Read(TaskCompletionSource<ulong> Done) : Request(Done);

    internal sealed record Add(PeerId Peer, TaskCompletionSource<ulong> Done) : Request(Done);

    internal sealed record Remove(PeerId Peer, TaskCompletionSource<ulong> Done) : Request(Done);

    internal sealed record Transfer(PeerId To, TaskCompletionSource<ulong> Done) : Request(Done);
}
