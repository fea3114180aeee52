using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Applies committed entries to the state machine, a few in each turn of the loop, so that heartbeats go on. Entries also wait while the
/// machine is being restored from a leader's snapshot.
/// </summary>
/// <param name="applied">The last entry that the machine has at the start.</param>
internal sealed class EntryApplier(
    RaftDependencies outside, WaitingCallers callers, SnapshotSchedule schedule, BackgroundWork background, ulong applied)
{
    /// <summary>A turn begins no further entry after this time.</summary>
    internal static readonly TimeSpan TurnTime = TimeSpan.FromMilliseconds(10);

    private const long MaxBacklogBytes = 64 << 20;

    private readonly Queue<Entry> backlog = [];
    private long backlogBytes;
    private Task restored = Task.CompletedTask;
    private int restoring;

    /// <summary>The last entry that the machine has.</summary>
    internal ulong Applied { get; private set; } = applied;

    internal bool IsRestoring => restoring > 0;

    /// <summary>Entries wait for the next turn.</summary>
    internal bool HasWork => backlog.Count > 0 && !IsRestoring;

    /// <summary>The machine is slower than the leader, so more entries would only fill the memory.</summary>
    internal bool IsOverloaded => HasWork && backlogBytes > MaxBacklogBytes;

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
        for (var i = 0; i < committed.Count; i++)
        {
            backlog.Enqueue(committed[i]);
            backlogBytes += committed[i].Data.Length;
        }
    }

    /// <summary>Applies at least one waiting entry, and more until the turn's time or <paramref name="maxEntries"/> is reached.</summary>
    internal void ApplySome(int maxEntries)
    {
        var began = outside.Time.GetTimestamp();
        do
        {
            var entry = backlog.Dequeue();
            RaftInvariant.Assert(entry.Index == Applied + 1, "entries are applied in order, and none is left out");
            Applied = entry.Index;
            backlogBytes -= entry.Data.Length;
            schedule.Grew(entry.Data.Length);
            if (entry.Kind == EntryKind.Command)
                outside.Machine.Apply(entry.Index, entry.Data);
            callers.Applied(entry);
        }
        while (backlog.Count > 0 && --maxEntries > 0 && outside.Time.GetElapsedTime(began) < TurnTime);
    }

    /// <summary>
    /// Restores the machine when the snapshot is durable in the journal. Entries that are committed before that are applied afterwards.
    /// </summary>
    internal void Restore(SnapshotMeta meta, Task durable)
    {
        backlog.Clear();
        backlogBytes = 0;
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
    }
}
