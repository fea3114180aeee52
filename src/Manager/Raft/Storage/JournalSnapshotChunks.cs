using System.Buffers.Binary;
using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Cuts a state into the journal's chunks. A full chunk is queued at once, and a few may be in the queue.</summary>
internal sealed class JournalSnapshotWriter(Journal journal, SnapshotMeta meta) : ISnapshotWriter
{
    private const int MaxQueuedChunks = 4;
    private readonly long series = BinaryPrimitives.ReadInt64BigEndian(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue;
    private readonly Queue<Task> underWay = new();
    private readonly byte[] chunk = new byte[StoredSnapshot.ChunkBytes];
    private int filled;
    private int chunks;
    private bool done;

    public SnapshotMeta Meta => meta;

    public long Length { get; private set; }

    public async Task AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var some = Math.Min(bytes.Length, chunk.Length - filled);
            Append(bytes.Span[..some]);
            bytes = bytes[some..];
            while (underWay.Count > MaxQueuedChunks)
                await underWay.Dequeue();
        }
    }

    /// <summary>Does not wait: the bytes are copied into the journal's queue.</summary>
    internal void Append(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        while (!bytes.IsEmpty)
        {
            var some = Math.Min(bytes.Length, chunk.Length - filled);
            bytes[..some].CopyTo(chunk.AsSpan(filled));
            filled += some;
            bytes = bytes[some..];
            if (filled == chunk.Length)
                PutChunk();
        }
    }

    public Task SaveAsync(ulong compactThrough) => Finish((batch, stored) => journal.Save(batch, stored, compactThrough));

    public Task InstallAsync(HardState hardState) => Finish((batch, stored) => journal.Install(batch, stored, hardState));

    /// <summary>Drops the chunks, unless the snapshot was completed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (chunks == 0)
            return;
        try
        {
            await journal.Ask(Journal.Work.Exclusive(() => journal.Abandon(series)));
        }
        catch (JournalException)
        {
            // the journal is closed or broken: it deletes chunks without a snapshot after it is opened again
        }
    }

    private Task Finish(Action<JournalBatch, StoredSnapshot> finish)
    {
        if (done)
            throw new InvalidOperationException("the snapshot was completed before");
        done = true;
        if (filled > 0)
            PutChunk();
        var stored = new StoredSnapshot(meta, series, Length, null);
        return journal.Ask(Journal.Work.Change(batch => finish(batch, stored), 0, 0)); // comes after its chunks, which were queued before
    }

    private void PutChunk()
    {
        var (number, bytes) = (chunks++, chunk.AsSpan(0, filled).ToArray());
        filled = 0;
        underWay.Enqueue(journal.Ask(Journal.Work.Change(batch => journal.PutChunk(batch, series, number, bytes), 0, bytes.Length)));
    }
}

/// <summary>Reads a stored snapshot. Its chunks are kept until this is disposed.</summary>
internal sealed class JournalSnapshotReader(Journal journal, StoredSnapshot snapshot) : ISnapshotReader
{
    private bool disposed;

    public SnapshotMeta Meta => snapshot.Meta;

    public long Length => snapshot.Length;

    public async Task<ReadOnlyMemory<byte>> ReadAsync(long offset, CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ObjectDisposedException.ThrowIf(disposed, this);
        if (offset >= Length)
            return default;
        var (number, within) = ((int)(offset / StoredSnapshot.ChunkBytes), (int)(offset % StoredSnapshot.ChunkBytes));
        if (snapshot.InlineState is { } stored)
            return stored.Slice((int)offset, Math.Min(StoredSnapshot.ChunkBytes - within, stored.Length - (int)offset));
        ReadOnlyMemory<byte> chunk = default;
        await journal.Ask(Journal.Work.Exclusive(() => chunk = journal.ReadChunk(snapshot, number))).WaitAsync(stop);
        return chunk[within..];
    }

    public async ValueTask DisposeAsync()
    {
        if (disposed)
            return;
        disposed = true;
        try
        {
            await journal.Ask(Journal.Work.Exclusive(() => journal.Unpin(snapshot)));
        }
        catch (JournalException)
        {
            // the journal is closed or broken, so there is nothing to release
        }
    }
}
