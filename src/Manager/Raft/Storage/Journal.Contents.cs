using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage.Keys;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Opening, compaction, chunks of snapshots, and keys. All of it runs on the journal's thread.</summary>
internal sealed partial class Journal
{
    private const int BusyStep = 256;
    private const int QuietStep = 1024;
    private const int StepChunks = 8;

    private readonly Dictionary<long, Series> series = [];
    private readonly SortedDictionary<uint, ulong> keyUse = [];
    private readonly DeletionSteps deletion = new();
    private StoredSnapshot? snapshot;
    private ulong forgetBelow;

    private bool HasGarbage =>
        broken is null && seal is not null && (Math.Min(forgetBelow, head.Last) > head.First || series.Values.Any(s => s.MayGo));

    private JournalContents Open()
    {
        try
        {
            Directory.CreateDirectory(options.Directory);
            File.SetUnixFileMode(options.Directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            var file = new JournalKeyFile(options.Directory, options.SyncDirectory);
            // A locked journal is reported before anything is changed.
            var keys = file.Exists ? JournalKeys.Read(file, options.UnlockKey) : null;
            highWaterMark = new(options.Directory, options.PersistenceId);
            var acknowledged = highWaterMark.Read();
            var rows = store.Open();
            if (keys is null && (acknowledged > 0 || IsSealed(rows)))
                // Throws because they are missing: lost keys are never replaced by new ones.
                keys = JournalKeys.Read(file, options.UnlockKey);
            seal = new(keys ?? JournalKeys.Create(file, options.Time, options.UnlockKey), options.PersistenceId);
            var load = LoadedJournal.FromRows(rows, seal, acknowledged, damage);
            Begin(load, rows);
            return load.Contents;
        }
        catch (Exception failure)
        {
            broken = failure as JournalException ?? new JournalException(
                $"the journal {store.Name} cannot be opened: {failure.Message}", failure);
            throw broken;
        }
    }

    private static bool IsSealed(StoredRows rows) =>
        rows.Head?.Payload is not null || rows.Entries.Any(e => JournalManifest.IsSealed(e.Manifest))
            || (rows.Snapshot is { } s && JournalManifest.IsSealed(s.Manifest));

    private void Begin(LoadedJournal load, StoredRows rows)
    {
        (head, snapshot) = (load.Head, load.Snapshot);
        foreach (var (key, last) in load.KeyUse)
            keyUse[key] = last;
        foreach (var stored in rows.Series)
            series[stored.Series] = new(stored.From, stored.To, seal!.Keys.Oldest) { IsSuperseded = stored.Series != snapshot?.Series };
        deletion.Add(rows.Entries);
        highWaterMark!.Write(head.Writes);
        if (rows.TornTail is { } torn)
            options.Log.TornTail(store.Name, torn, head.Last);
    }

    /// <summary>Deletes a limited number of entries and chunks that compaction and newer snapshots have made unneeded.</summary>
    private void CollectGarbage(JournalBatch batch, uint step)
    {
        if (forgetBelow > batch.Head.First)
            batch.Forget(Math.Min(Math.Min(forgetBelow, batch.Head.First + step), deletion.EndOfRun(batch.Head.First)));
        if (series.FirstOrDefault(s => s.Value.MayGo) is not { Value: { } old, Key: var which })
            return;
        var to = Math.Min(old.To, old.From + StepChunks);
        batch.Drop(new(which, old.From, to));
        old.From = to;
        if (old.From >= old.To)
            series.Remove(which);
    }

    internal void PutChunk(JournalBatch batch, long which, int number, ReadOnlySpan<byte> bytes)
    {
        if (!series.TryGetValue(which, out var chunks))
            series[which] = chunks = new(0, 0, seal!.Keys.Newest);
        chunks.To = number + 1;
        batch.Put(new(which, number, seal!.Seal(JournalManifest.Chunk, (ulong)which, (ulong)number, bytes)));
    }

    internal void Save(JournalBatch batch, StoredSnapshot next, ulong compactThrough)
    {
        if (next.Meta.Index <= batch.Head.Snapshot)
            return; // a leader's newer snapshot was installed while this one was written; its writer drops the chunks
        Supersede(next with { Key = seal!.Keys.Newest });
        batch.Save(next.Seal(seal));
        // The last of the compacted entries is kept: the next append is checked against its term.
        forgetBelow = Math.Max(forgetBelow, compactThrough);
    }

    internal void Install(JournalBatch batch, StoredSnapshot next, HardState state)
    {
        Supersede(next with { Key = seal!.Keys.Newest });
        batch.Install(next.Seal(seal), state);
        forgetBelow = 0;
    }

    /// <summary>The chunks can be deleted, unless they are those of the stored snapshot.</summary>
    internal void Abandon(long which)
    {
        if (series.TryGetValue(which, out var chunks) && which != snapshot?.Series)
            chunks.IsSuperseded = true;
    }

    private void Supersede(StoredSnapshot next)
    {
        if (snapshot is { } before && series.TryGetValue(before.Series, out var chunks))
            chunks.IsSuperseded = true;
        snapshot = next;
    }

    private JournalSnapshotReader? Pin()
    {
        if (snapshot is null)
            return null;
        if (series.TryGetValue(snapshot.Series, out var chunks))
            chunks.Readers++;
        return new(this, snapshot);
    }

    internal void Unpin(StoredSnapshot read)
    {
        if (series.TryGetValue(read.Series, out var chunks))
            chunks.Readers--;
    }

    internal ReadOnlyMemory<byte> ReadChunk(StoredSnapshot from, int number) =>
        from.Open(number, store.ReadChunk(from.Series, number), seal!, damage);

    private (SnapshotMeta Meta, ReadOnlyMemory<byte> State)? ReadFullSnapshot()
    {
        if (snapshot is not { } stored)
            return null;
        if (stored.InlineState is { } inline)
            return (stored.Meta, inline);
        var state = new byte[stored.Length];
        for (var i = 0; i < stored.Chunks; i++)
            ReadChunk(stored, i).CopyTo(state.AsMemory(i * StoredSnapshot.ChunkBytes));
        return (stored.Meta, state);
    }

    private void RotateKey()
    {
        seal!.Use(seal.Keys.Rotate(options.Time));
        options.Log.KeyRotated(store.Name, seal.Keys.Newest);
    }

    private void ProtectKeys(byte[]? by)
    {
        if (!seal!.Keys.IsProtectedBy(by))
            seal.Use(seal.Keys.Protect(by));
    }

    /// <summary>
    /// Deletes keys that nothing stored needs any more. The head never needs an old one, because each transaction encrypts it again.
    /// </summary>
    private void ForgetKeys()
    {
        var keys = seal!.Keys;
        if (keys.Oldest == keys.Newest)
            return;
        foreach (var unused in keyUse.Where(u => u.Key != keys.Newest && u.Value < head.First).Select(u => u.Key).ToList())
            keyUse.Remove(unused);
        var needed = series.Values.Select(s => s.Key).Concat(keyUse.Keys).Append(keys.Newest).Min();
        if (snapshot is not null)
            needed = Math.Min(needed, snapshot.Key);
        if (needed <= keys.Oldest)
            return;
        try
        {
            seal.Use(keys.Forget(needed));
            options.Log.KeysForgotten(store.Name, needed);
        }
        catch (JournalException e)
        {
            options.Log.KeysKept(e, store.Name, needed);
            options.Log.Failures()?.Fail("keys", $"the former keys of the journal {store.Name} cannot be deleted: {e.Message}");
        }
    }

    /// <summary>The stored chunks of one snapshot.</summary>
    private sealed class Series(int from, int to, uint key)
    {
        internal int From { get; set; } = from;
        internal int To { get; set; } = to;

        /// <summary>The oldest key that any of them may need.</summary>
        internal uint Key { get; } = key;

        internal int Readers { get; set; }
        internal bool IsSuperseded { get; set; }
        internal bool MayGo => IsSuperseded && Readers == 0;
    }
}
