namespace Orchestrator.Manager.Raft.Core;

/// <summary>Reassembles a leader's snapshot from the chunks that arrive (paper, section 7).</summary>
internal sealed class SnapshotArrival(PeerId self)
{
    private readonly List<StagedPiece> staged = [];
    private SnapshotIntake? intake;

    internal bool HasStaged => staged.Count > 0;

    /// <summary>Takes a chunk. Returns true if the snapshot is complete now.</summary>
    /// <param name="reply">To be sent at once; null if the chunk has to be stored first, or was the last.</param>
    internal bool Take(Message piece, SnapshotMeta meta, out Message? reply)
    {
        var into = intake is { } same && (same.Index, same.Term, same.Length) == (meta.Index, meta.Term, piece.Length)
            ? same
            : new(meta.Index, meta.Term, piece.Length);
        if (piece.Offset == 0)
            intake = into; // replaces what was staged, perhaps by an older snapshot of a new leader
        reply = null;
        if (into.Take(piece.Offset, piece.SnapshotData.Span) && !into.IsWhole)
        {
            staged.Add(new(piece, Holding(piece, into)));
            return false;
        }

        if (!into.IsWhole)
        {
            reply = Holding(piece, into); // this chunk came twice, or an earlier one was lost
            return false;
        }

        intake = null;
        if (!into.HasDigest(piece.Digest.Span))
        {
            reply = new() { Kind = MessageKind.SnapshotReply, To = piece.From, LogIndex = meta.Index, LogTerm = meta.Term, Reject = true };
            return false;
        }

        staged.Add(new(piece, null));
        return true;
    }

    internal IReadOnlyList<StagedPiece> TakeStaged()
    {
        StagedPiece[] taken = [.. staged];
        staged.Clear();
        return taken;
    }

    /// <summary>
    /// Says how much of the snapshot this node has. A chunk is taken only in its leader's term, which is this node's term, too.
    /// </summary>
    private Message Holding(Message piece, SnapshotIntake into) => new()
    {
        Kind = MessageKind.SnapshotReply, From = self, To = piece.From, Term = piece.Term, LogIndex = into.Index,
        LogTerm = into.Term, Offset = into.Held,
        Length = into.Length,
    };
}
