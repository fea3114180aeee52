namespace Orchestrator.Manager.Raft.Core;

/// <summary>Reassembles a leader's snapshot from the chunks that arrive (paper, section 7).</summary>
internal sealed class SnapshotReceiver(PeerId self)
{
    private readonly List<StagedChunk> staged = [];
    private PartialSnapshot? intake;

    internal bool HasStaged => staged.Count > 0;

    /// <summary>Takes a chunk. Returns true if the snapshot is complete now.</summary>
    /// <param name="reply">To be sent at once; null if the chunk has to be stored first, or was the last.</param>
    internal bool Take(Message chunk, SnapshotMeta meta, out Message? reply)
    {
        var into = intake is { } same && (same.Index, same.Term, same.Length) == (meta.Index, meta.Term, chunk.Length)
            ? same
            : new(meta.Index, meta.Term, chunk.Length);
        if (chunk.Offset == 0)
            intake = into; // replaces what was staged, perhaps by an older snapshot of a new leader
        reply = null;
        if (into.Take(chunk.Offset, chunk.SnapshotData.Span) && !into.IsComplete)
        {
            staged.Add(new(chunk, Holding(chunk, into)));
            return false;
        }

        if (!into.IsComplete)
        {
            reply = Holding(chunk, into); // this chunk came twice, or an earlier one was lost
            return false;
        }

        intake = null;
        if (!into.HasDigest(chunk.Digest.Span))
        {
            reply = new() { Kind = MessageKind.SnapshotReply, To = chunk.From, LogIndex = meta.Index, LogTerm = meta.Term, Reject = true };
            return false;
        }

        staged.Add(new(chunk, null));
        return true;
    }

    internal IReadOnlyList<StagedChunk> TakeStaged()
    {
        StagedChunk[] taken = [.. staged];
        staged.Clear();
        return taken;
    }

    /// <summary>
    /// Says how much of the snapshot this node has. A chunk is taken only in its leader's term, which is this node's term, too.
    /// </summary>
    private Message Holding(Message chunk, PartialSnapshot into) => new()
    {
        Kind = MessageKind.SnapshotReply, From = self, To = chunk.From, Term = chunk.Term, LogIndex = into.Index,
        LogTerm = into.Term, Offset = into.Held,
        Length = into.Length,
    };
}
