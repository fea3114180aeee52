using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager;

/// <summary>Creates the journal of a manager that begins with the state of a backup.</summary>
public static class RestoredJournal
{
    /// <summary>A log that begins with a snapshot has a term, and the first election raises it.</summary>
    private const ulong FirstTerm = 1;

    /// <summary>Writes the state as a snapshot whose only member is this manager. Before that is complete, the journal is empty.</summary>
    /// <exception cref="JournalException">The journal could not be written.</exception>
    public static async Task CreateAsync(ManagerOptions options, ClusterState state, CancellationToken stop)
    {
        await using var journal = Journals.Open(ManagerHost.JournalOf(options));
        await journal.OpenAsync(stop);
        var self = new PeerId(MemberNumber.For(options.NodeId, options.Member).Value);
        await using var writer = journal.BeginSnapshot(new(state.Index, FirstTerm, Membership.FromVoters([self])));
        await using var stream = new SnapshotWriteStream(writer, StoredSnapshot.ChunkBytes);
        foreach (var line in StateSnapshot.Lines(state))
            await stream.WriteAsync(line, stop);
        await stream.FlushAsync(stop);
        await writer.InstallAsync(new(FirstTerm, PeerId.None, state.Index));
    }
}
