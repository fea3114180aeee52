using Orchestrator.Manager.Raft.Storage.Sidecar;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Journal;

/// <summary>
/// Serves the manager's calls, one at a time. Any failure closes the journal: the manager opens it again and sees which writes succeeded.
/// </summary>
internal sealed class JournalService(TimeProvider time) : IAsyncDisposable
{
    /// <summary>A message is sent when it has this many bytes of entries.</summary>
    private const int PartBytes = 1 << 20;

    private readonly AsyncLock requestLock = new();
    private MySqlServer? server;
    private StoredJournal? journal;

    internal RpcServer Map(RpcServer rpc) => rpc
        .MapServerStreaming(SidecarMethods.Open, RpcAccess.Anyone, (which, _) => OpenAsync(which))
        .MapUnary(SidecarMethods.Commit, RpcAccess.Anyone, (rows, _) => WithLockAsync(async () =>
        {
            await Opened.CommitAsync(rows);
            return ReadOnlyMemory<byte>.Empty;
        }))
        .MapUnary(SidecarMethods.ReadChunk, RpcAccess.Anyone,
            (chunk, _) => WithLockAsync(async () => (ReadOnlyMemory<byte>)await Opened.ReadChunkAsync(chunk.Series, chunk.Number)))
        .MapUnary(SidecarMethods.Erase, RpcAccess.Anyone, (which, _) => WithLockAsync(async () =>
        {
            await Server(which).EraseAsync(which.PersistenceId);
            return ReadOnlyMemory<byte>.Empty;
        }));

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        if (server is not null)
            await server.DisposeAsync();
    }

    private StoredJournal Opened => journal ?? throw new RpcException(RpcStatus.Aborted, "the journal is not open");

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> OpenAsync(SidecarJournalRequest which)
    {
        var rows = await WithLockAsync(async () =>
        {
            await CloseAsync();
            journal = await StoredJournal.OpenAsync(Server(which), which.PersistenceId);
            return journal.TakeRows(which.HeadAlone);
        });
        var (from, bytes) = (0, 0);
        for (var i = 0; i < rows.Entries.Count; i++)
        {
            bytes += rows.Entries[i].Payload.Length;
            if (bytes < PartBytes)
                continue;
            yield return RowsFormat.Write(rows with { Entries = [.. rows.Entries.Skip(from).Take(i + 1 - from)] });
            (from, bytes) = (i + 1, 0);
        }

        yield return RowsFormat.Write(rows with { Entries = [.. rows.Entries.Skip(from)] });
    }

    private MySqlServer Server(SidecarJournalRequest which) => server ??= new(MySqlUri.Read(which.Server), time);

    private async Task<T> WithLockAsync<T>(Func<Task<T>> work)
    {
        using var heldLock = await requestLock.AcquireAsync(CancellationToken.None);
        try
        {
            return await work();
        }
        catch (Exception e) when (e is not RpcException { Status: RpcStatus.NotFound })
        {
            await CloseAsync();
            throw e as RpcException ?? ServerFailure.ToRpcException(e);
        }
    }

    private async Task CloseAsync()
    {
        if (journal is not null)
            await journal.DisposeAsync();
        journal = null;
    }
}
