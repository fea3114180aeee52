using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Applies committed entries to the state machine. They wait while the machine is being restored from a leader's snapshot.
/// </summary>
/// <param name="applied">The last entry that the machine has at the start.</param>
internal sealed class EntryApplier(
    RaftDependencies outside, WaitingCallers callers, SnapshotSchedule schedule, BackgroundWork background, ulong applied)
{
    private readonly List<Entry> backlog = [];
    private Task restored = Task.CompletedTask;
    private int restoring;

    /// <summary>The last entry that the machine has.</summary>
    internal ulong Applied { get; private set; } = applied;

    internal bool IsRestoring => restoring > 0;

    /// <summary>Restores the machine from the journal's snapshot, and returns the size of that.</summary>
    internal static async Task<long> RestoreAsync(RaftDependencies from, CancellationToken stop)
    {
        await using var reader = await from.Journal.OpenSnapshotAsync(stop) ?? throw new JournalException(
            "the journal has no snapshot, but its log begins after one");
        await using var state = new SnapshotReadStream(reader);
        await from.Machine.RestoreAsync(state, stop);
        return reader.Length;
    }

    internal void Take(IReadOnlyList<Entry> committed)
    {
        if (IsRestoring)
            backlog.AddRange(committed);
        else
            Apply(committed);
    }

    /// <summary>
    /// Restores the machine when the snapshot is durable in the journal. Entries that are committed before that are applied afterwards.
    /// </summary>
    internal void Restore(SnapshotMeta meta, Task durable)
    {
        backlog.Clear();
        restoring++;
        restored = background.AfterAsync(restored, async () =>
        {
            await durable;
            var bytes = await RestoreAsync(outside, background.Stop);
            await background.PostAsync(new NodeMessage.Restored(meta, bytes));
        });
    }

    /// <summary>The machine has the state of this snapshot.</summary>
    internal void Restored(SnapshotMeta meta, long bytes)
    {
        if (--restoring > 0)
            return; // a newer snapshot has arrived
        Applied = meta.Index;
        schedule.Replaced(meta.Index, bytes);
        Apply(backlog);
        backlog.Clear();
    }

    private void Apply(IReadOnlyList<Entry> committed)
    {
        foreach (var entry in committed)
        {
            Applied = entry.Index;
            schedule.Grew(entry.Data.Length);
            if (entry.Kind == EntryKind.Command)
                outside.Machine.Apply(entry.Index, entry.Data);
            callers.Applied(entry);
        }
    }
}
