using MySqlConnector;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Journal;

/// <summary>
/// One manager's open journal. After a failure it cannot be used any more; opening it again shows whether the last write succeeded.
/// </summary>
internal sealed class StoredJournal : IAsyncDisposable
{
    /// <summary>The number of events between two searches for unneeded ones: each search costs as much as some transactions.</summary>
    private const int CompactEvery = 256;

    private readonly EventLog events;
    private readonly string id;
    private readonly MySqlConnection session;
    private readonly JournalProjection fold = new();
    private Task compacting = Task.CompletedTask;
    private long compacted;
    private long checkedAt;
    private (long Event, JournalRows? Rows) read;

    private StoredJournal(EventLog events, string id, MySqlConnection session) =>
        (this.events, this.id, this.session) = (events, id, session);

    internal static async Task<StoredJournal> OpenAsync(MySqlServer server, string id)
    {
        var journal = new StoredJournal(await server.EventsAsync(), id, await server.ClaimAsync(id));
        try
        {
            await foreach (var (number, payload) in journal.events.ReadAsync(id, 1))
                journal.fold.Add(number, payload);
            journal.compacted = journal.fold.Needed - 1;
            await journal.AppendAsync([(byte)EventKind.Claim, .. Guid.NewGuid().ToByteArray()]);
            return journal;
        }
        catch (Exception e)
        {
            await journal.DisposeAsync();
            if (e is FormatException)
                throw new RpcException(RpcStatus.DataLoss, e.Message, e);
            if (ServerFailure.IsDuplicate(e)) // the last write of a killed daemon arrived late
                throw new RpcException(RpcStatus.Aborted, "another write arrived while the journal was opened", e);
            throw;
        }
    }

    internal StoredRows TakeRows(bool headAlone) => fold.TakeRows(headAlone);

    internal async Task CommitAsync(ReadOnlyMemory<byte> rows)
    {
        // While the session lives, this is still the same server, and no other daemon has the journal.
        if (!await session.PingAsync())
            throw new RpcException(RpcStatus.Aborted, "the session that held the journal was lost");
        try
        {
            foreach (var part in StoredEvent.Split(rows))
                await AppendAsync(part);
        }
        catch (Exception e) when (ServerFailure.IsDuplicate(e))
        {
            throw new RpcException(RpcStatus.FailedPrecondition,
                $"another daemon has taken it over: this manager stops. Two daemons must not run for node {id}", e);
        }

        if (fold.Last - checkedAt < CompactEvery || !compacting.IsCompleted)
            return;
        checkedAt = fold.Last;
        if (fold.Needed - 1 is var through && through > compacted)
            compacting = CompactAsync(through);
    }

    /// <exception cref="RpcException"><c>NotFound</c>: there is no such chunk.</exception>
    internal async Task<byte[]> ReadChunkAsync(long series, int number)
    {
        if (fold.Find(series, number) is not { } at)
            throw new RpcException(RpcStatus.NotFound, $"there is no piece {number}");
        if (read.Event != at)
            read = (at, await ReadTransactionAsync(at));
        return read.Rows!.Chunks.First(p => p.Series == series && p.Number == number).Payload;
    }

    public async ValueTask DisposeAsync()
    {
        await compacting;
        await session.DisposeAsync();
    }

    private async Task AppendAsync(byte[] payload)
    {
        var next = fold.Last + 1;
        await events.AppendAsync(id, next, payload);
        fold.Add(next, payload);
    }

    private async Task<JournalRows> ReadTransactionAsync(long from)
    {
        List<byte> parts = [];
        for (var number = from; ; number++)
        {
            byte[]? part = null;
            await foreach (var (_, payload) in events.ReadAsync(id, number, number))
                part = payload;
            if (part is not [var kind, .. var bytes])
                throw new RpcException(RpcStatus.DataLoss, $"event {number} is missing");
            parts.AddRange(bytes);
            if ((EventKind)kind == EventKind.Transaction)
                return RowsFormat.Read(parts.ToArray());
        }
    }

    /// <summary>Runs beside the writes. If it fails, it is tried again when more events can be deleted.</summary>
    private async Task CompactAsync(long through)
    {
        try
        {
            await events.DeleteThroughAsync(id, through);
            compacted = through;
        }
        catch (Exception e)
        {
            await Console.Error.WriteLineAsync($"orch-journal: events through {through} could not be deleted yet: {e.Message}");
        }
    }
}
