using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Finds a stored entry that fits no message. Releases before 0.11.0 wrote such entries, and a leader that has one can commit nothing.
/// </summary>
/// <remarks>
/// Dropping it is safe. No other voter can have received it, or any entry after it, so none of them was committed unless this voter was a
/// majority by itself. And this voter never leads again in their terms, so no other entry gets the same index and term.
/// </remarks>
internal static class OversizedEntries
{
    /// <summary>The position of the first oversized entry that cannot have been committed; null if no entry qualifies.</summary>
    /// <param name="initial">The members at the start of the log, if there is no snapshot that names them.</param>
    internal static int? FindUncommitted(JournalContents stored, PeerId self, Membership initial)
    {
        var members = stored.Snapshot.Index > 0 ? stored.Snapshot.Membership : initial;
        int? found = null;
        for (var i = 0; i < stored.Entries.Count; i++)
        {
            var entry = stored.Entries[i];
            if (entry.Index <= stored.Snapshot.Index)
                continue;
            if (entry.Kind == EntryKind.Membership)
                members = Membership.Decode(entry.Data.Span);
            if (entry.Index <= stored.HardState.Commit || members.HasQuorum(peer => peer == self))
                found = null; // this entry may be committed, and with it all before it
            else if (entry.Data.Length > RaftMethods.MaxMessageBytes)
                found ??= i;
        }

        return found;
    }
}
