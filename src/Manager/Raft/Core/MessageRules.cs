namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// Finds messages that no voter with an intact journal sends. The core relies on what its peers say about their logs, and such a message
/// would break one of its invariants. The whole message is dropped, so that one damaged manager cannot stop another.
/// </summary>
internal static class MessageRules
{
    /// <summary>
    /// Returns the reason why the message has to be dropped; null if it is valid. The numbers are this voter's: its term, and the last
    /// index of its log.
    /// </summary>
    internal static string? Violation(Message message, ulong term, bool leads, ulong last) => message.Kind switch
    {
        MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot when leads && message.Term == term =>
            $"it claims to lead in term {term}, but this manager does",
        MessageKind.Append => Entries(message),
        MessageKind.Snapshot when message.Snapshot is null => "it holds a piece of a snapshot, but does not name the snapshot",
        MessageKind.AppendReply when leads && message.Term == term && ClaimsUnknownEntry(message, last) =>
            $"it claims to have entry {message.LogIndex}, but the leader's log ends at {last}",
        _ => null,
    };

    /// <summary>If the follower has committed it in this term, the leader is at fault, and the core makes it step down.</summary>
    private static bool ClaimsUnknownEntry(Message reply, ulong last) => !reply.Reject && reply.LogIndex > last && reply.Commit <= last;

    private static string? Entries(Message message)
    {
        var (index, term) = (message.LogIndex, message.LogTerm);
        foreach (var entry in message.Entries)
        {
            if (entry.Index != ++index || entry.Term < term || entry.Term > message.Term)
                return $"entry {entry.Index} of term {entry.Term} can't follow entry {index - 1} of term {term}";
            term = entry.Term;
            if (entry.Kind == EntryKind.Membership && !Membership.IsWellFormed(entry.Data.Span))
                return $"entry {index} holds a membership that can't be read";
        }

        return null;
    }
}
