using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Reads a snapshot in chunks from a journal that returns it in one buffer.</summary>
internal sealed class BufferedSnapshotReader(SnapshotMeta meta, ReadOnlyMemory<byte> state) : ISnapshotReader
{
    internal const int ChunkBytes = 64 << 10;

    public SnapshotMeta Meta => meta;

    public long Length => state.Length;

    public Task<ReadOnlyMemory<byte>> ReadAsync(long offset, CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var from = (int)Math.Min(offset, state.Length);
        return Task.FromResult(state.Slice(from, Math.Min(ChunkBytes - (from % ChunkBytes), state.Length - from)));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

/// <summary>Buffers chunks for a journal that takes a snapshot in one call.</summary>
internal sealed class BufferedSnapshotWriter(IJournal journal, SnapshotMeta meta) : ISnapshotWriter
{
    private readonly MemoryStream state = new();

    public SnapshotMeta Meta => meta;

    public long Length => state.Length;

    public Task AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        state.Write(bytes.Span);
        return Task.CompletedTask;
    }

    public Task SaveAsync(ulong compactThrough) => journal.SaveSnapshotAsync(meta, Written(), compactThrough);

    public Task InstallAsync(HardState hardState) => journal.InstallSnapshotAsync(meta, Written(), hardState);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private ReadOnlyMemory<byte> Written() => state.GetBuffer().AsMemory(0, (int)state.Length);
}
