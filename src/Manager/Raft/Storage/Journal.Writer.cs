using Orchestrator.Manager.Raft.Storage.Keys;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>The journal's thread: gathers work, commits it and notifies the writers.</summary>
internal sealed partial class Journal
{
    // The limits of one transaction, so that a write need not wait for all of the writes before it.
    private const int MaxEntries = 4096;
    private const int MaxBytes = 4 << 20;
    private static readonly TimeSpan IdleDelay = TimeSpan.FromMilliseconds(5);

    // When a commit takes this long, it pays to wait for the writers that the last commit acknowledged, until none of them arrives for a
    // moment.
    private static readonly TimeSpan SlowCommit = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan GatherDelay = TimeSpan.FromMilliseconds(1);

    private readonly List<Work> gathered = [];
    private (long Completed, int Entries, TimeSpan Took) before;
    private int expected;
    private int asked;
    private JournalException? broken;
    private JournalCipher? seal;
    private HighWaterMark? highWaterMark;
    private JournalHead head = JournalHead.New;

    private void Run()
    {
        while (true)
        {
            if (queue.TryTake(out var first, HasGarbage ? IdleDelay : Timeout.InfiniteTimeSpan))
                Execute(Gather(first));
            else if (queue.IsDone)
                break;
            else
                Commit(batch => CollectGarbage(batch, QuietStep));
        }

        seal?.Dispose();
        highWaterMark?.Dispose();
        store.Dispose();
        queue.Dispose();
        ended.SetResult();
    }

    private List<Work> Gather(Work first)
    {
        gathered.Clear();
        gathered.Add(first);
        Interlocked.Add(ref asked, -first.Entries);
        if (first.Into is null)
            return gathered;
        var (entries, bytes) = (first.Entries, first.Bytes);
        var isFull = !TakeMore(TimeSpan.Zero, ref entries, ref bytes);
        // With a slow disk, writers that wait for their acknowledgements split into two groups, and each arrives while the other's writes
        // are committed.
        var since = options.Time.GetElapsedTime(before.Completed);
        if (!isFull && before.Took >= SlowCommit && since < before.Took)
        {
            while (entries < expected && options.Time.GetElapsedTime(before.Completed) < before.Took / 2
                && TakeMore(GatherDelay, ref entries, ref bytes))
            {
                // until the expected writers are there, no more arrive, or half the time of a commit has passed
            }
        }

        return gathered;
    }

    /// <summary>Gathers work that is queued or arrives within the time. False if the transaction is full or nothing arrived.</summary>
    private bool TakeMore(TimeSpan wait, ref int entries, ref int bytes)
    {
        var came = wait == TimeSpan.Zero;
        while (gathered[^1].Into is not null && entries < MaxEntries && bytes < MaxBytes)
        {
            if (!queue.TryTake(out var next, wait))
                return came;
            gathered.Add(next);
            Interlocked.Add(ref asked, -next.Entries);
            entries += next.Entries;
            bytes += next.Bytes;
            (came, wait) = (true, TimeSpan.Zero);
        }

        return false; // full, or followed by work that is not a write and has to wait for this transaction
    }

    private void Execute(List<Work> works)
    {
        if (works[0].Into is not null)
        {
            Commit(batch =>
            {
                foreach (var work in works)
                    work.Into?.Invoke(batch);
                CollectGarbage(batch, BusyStep);
            });
        }

        // Set before the first acknowledgement: a writer that gets one may queue its next write at once, on this thread.
        before.Completed = options.Time.GetTimestamp();
        expected = before.Entries + Volatile.Read(ref asked);
        foreach (var work in works)
            Complete(work);
    }

    private void Complete(Work work)
    {
        if (broken is null && work.Alone is not null)
        {
            try
            {
                work.Alone();
            }
            catch (Exception failure)
            {
                work.Done.SetException(
                    failure as JournalException ?? new JournalException($"the journal {store.Name} failed: {failure.Message}", failure));
                return;
            }
        }

        if (broken is null)
            work.Done.SetResult();
        else
            work.Done.SetException(broken);
    }

    /// <summary>After a failed write nothing more is written, because later writes would depend on the lost one.</summary>
    private void Commit(Action<JournalBatch> fill)
    {
        if (broken is not null)
            return;
        try
        {
            if (seal is null)
                throw new InvalidOperationException("it is not open");
            var batch = new JournalBatch(head);
            fill(batch);
            var rows = batch.Close(seal);
            var start = options.Time.GetTimestamp();
            store.Commit(rows);
            before = (options.Time.GetTimestamp(), rows.Entries.Count, options.Time.GetElapsedTime(start));
            options.Commits.Add(before.Took);
            head = batch.Head;
            deletion.Add(rows.Entries);
            highWaterMark!.Write(head.Writes);
            if (rows.Entries is [.., var last])
                keyUse[JournalCipher.KeyNumber(last.Payload)] = last.Index;
        }
        catch (Exception failure)
        {
            broken = failure as JournalException ?? new JournalException($"the journal {store.Name} failed: {failure.Message}", failure);
            return;
        }

        ForgetKeys();
    }
}
