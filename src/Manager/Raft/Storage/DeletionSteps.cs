namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Divides the stored entries into runs of a few megabytes. Deleting takes time for each byte, and writes wait for it, so one transaction
/// deletes at most one run.
/// </summary>
internal sealed class DeletionSteps
{
    internal const int StepBytes = 4 << 20;

    /// <summary>The index after each run. Entries that are replaced leave theirs behind, which only moves a boundary.</summary>
    private readonly Queue<ulong> ends = [];
    private long bytes;

    internal void Add(IReadOnlyList<EntryRow> stored)
    {
        for (var i = 0; i < stored.Count; i++)
        {
            if ((bytes += stored[i].Payload.Length) < StepBytes)
                continue;
            ends.Enqueue(stored[i].Index + 1);
            bytes = 0;
        }
    }

    /// <summary>The index after the run that holds the first stored entry.</summary>
    internal ulong EndOfRun(ulong first)
    {
        while (ends.TryPeek(out var end))
        {
            if (end > first)
                return end;
            ends.Dequeue();
        }

        return ulong.MaxValue;
    }
}
