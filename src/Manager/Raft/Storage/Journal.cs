using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage.Keys;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// A journal on top of a store. One thread owns the store. Work that arrives while it writes shares the next transaction (group commit), so
/// that one fsync serves many writes. Compacted entries are deleted in small steps, together with writes or while there are none.
/// </summary>
internal sealed partial class Journal : ISealedJournal
{
    private readonly JournalOptions options;
    private readonly IJournalStore store;
    private readonly JournalDamage damage;
    private readonly WorkQueue<Work> queue = new();
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int closed;

    internal Journal(JournalOptions options, IJournalStore store)
    {
        this.options = options;
        this.store = store;
        damage = new(store.Name, options.Directory);
        new Thread(Run) { Name = "journal", IsBackground = true }.Start();
    }

    public async Task<JournalContents> OpenAsync(CancellationToken stop)
    {
        JournalContents? contents = null;
        await Ask(Work.Exclusive(() => contents = Open())).WaitAsync(stop);
        return contents!;
    }

    public Task WriteAsync(JournalWrite write) => Ask(Work.Write(write));

    public async Task SaveSnapshotAsync(SnapshotMeta meta, ReadOnlyMemory<byte> state, ulong compactThrough)
    {
        await using var writer = new JournalSnapshotWriter(this, meta);
        await writer.AppendAsync(state);
        await writer.SaveAsync(compactThrough);
    }

    public Task InstallSnapshotAsync(SnapshotMeta meta, ReadOnlyMemory<byte> state, HardState hardState)
    {
        // All chunks are queued before this returns, so entries that are written later come after them.
        var writer = new JournalSnapshotWriter(this, meta);
        writer.Append(state.Span);
        return writer.InstallAsync(hardState);
    }

    public ISnapshotWriter BeginSnapshot(SnapshotMeta meta) => new JournalSnapshotWriter(this, meta);

    public async Task<ISnapshotReader?> OpenSnapshotAsync(CancellationToken stop)
    {
        JournalSnapshotReader? reader = null;
        await Ask(Work.Exclusive(() => reader = Pin())).WaitAsync(stop);
        return reader;
    }

    public async Task<(SnapshotMeta Meta, ReadOnlyMemory<byte> State)?> ReadSnapshotAsync(CancellationToken stop)
    {
        (SnapshotMeta Meta, ReadOnlyMemory<byte> State)? read = null;
        await Ask(Work.Exclusive(() => read = ReadFullSnapshot())).WaitAsync(stop);
        return read;
    }

    public Task RotateKeyAsync() => Ask(Work.Exclusive(RotateKey));

    public Task ProtectKeysAsync(byte[]? unlockKey)
    {
        if (unlockKey is { Length: not JournalKeys.KeyBytes })
            throw new ArgumentException($"an unlock key has {JournalKeys.KeyBytes} bytes", nameof(unlockKey));
        var by = unlockKey is null ? null : (byte[])unlockKey.Clone();
        return Ask(Work.Exclusive(() => ProtectKeys(by)));
    }

    public void GiveUp() => store.GiveUp();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref closed, 1) == 0)
        {
            store.GiveUp();
            queue.Close();
        }

        await ended.Task;
    }

    internal Task Ask(Work work)
    {
        Interlocked.Add(ref asked, work.Entries);
        if (!queue.TryAdd(work))
            work.Done.SetException(new JournalException("the journal is closed"));
        return work.Done.Task;
    }

    private static int BytesOf(JournalWrite write)
    {
        var bytes = 0;
        for (var i = 0; i < write.Entries.Count; i++)
            bytes += write.Entries[i].Data.Length;
        return bytes;
    }

    /// <summary>One operation for the thread.</summary>
    /// <param name="Into">Adds its rows to the next transaction; or null.</param>
    /// <param name="Alone">Runs between two transactions; or null.</param>
    internal sealed record Work(Action<JournalBatch>? Into, Action? Alone, int Entries, int Bytes)
    {
        internal TaskCompletionSource Done { get; init; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal static Work Change(Action<JournalBatch> into, int entries, int bytes) => new(into, null, entries, bytes);

        /// <summary>
        /// As <see cref="Change"/>, but the caller continues on the journal's own thread. This saves waking another thread for each write.
        /// </summary>
        internal static Work Write(JournalWrite write) =>
            new(batch => batch.Write(write), null, write.Entries.Count, BytesOf(write)) { Done = new() };

        internal static Work Exclusive(Action alone) => new(null, alone, 0, 0);
    }
}
