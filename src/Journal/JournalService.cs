using Orchestrator.Manager.Raft.Storage.Sidecar;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Journal;

/// <summary>
/// Serves the manager's calls, one at a time. Any failure closes the journal: the manager opens it again and sees which writes succeeded.
/// </summary>
internal sealed class JournalService(TimeProvider time) : IAsyncDisposable
{
    /// <summary>A message is sent when it has this many bytes of entries.</summary>
    private const int PartBytes = 1 << 20;

    private readonly SemaphoreSlim requestLock = new(1);
    private MySqlServer? server;
    private StoredJournal? journal;

    internal RpcServer Map(RpcServer rpc) => rpc
        .MapServerStreaming(SidecarMethods.Open, RpcAccess.Anyone, (which, _) => OpenAsync(which))
        .MapUnary(SidecarMethods.Commit, RpcAccess.Anyone, (rows, _) => InTurnAsync(async () =>
        {
            await Opened.CommitAsync(rows);
            return ReadOnlyMemory<byte>.Empty;
        }))
        .MapUnary(SidecarMethods.ReadChunk, RpcAccess.Anyone,
            (chunk, _) => InTurnAsync(async () => (ReadOnlyMemory<byte>)await Opened.ReadChunkAsync(chunk.Series, chunk.Number)))
        .MapUnary(SidecarMethods.Erase, RpcAccess.Anyone, (which, _) => InTurnAsync(async () =>
        {
            await Server(which).EraseAsync(which.PersistenceId);
            return ReadOnlyMemory<byte>.Empty;
        }));

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        if (server is not null)
            await server.DisposeAsync();
        requestLock.Dispose();
    }

    private StoredJournal Opened => journal ?? throw new RpcException(RpcStatus.Aborted, "the journal is not open");

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> OpenAsync(SidecarJournalRequest which)
    {
        var rows = await InTurnAsync(async () =>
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

    private async Task<T> InTurnAsync<T>(Func<Task<T>> work)
    {
        await requestLock.WaitAsync();
        try
        {
            return await work();
        }
        catch (Exception e) when (e is not RpcException { Status: RpcStatus.NotFound })
        {
            await CloseAsync();
            throw e as RpcException ?? ServerFailure.ToRpcException(e);
        }
        finally
        {
            requestLock.Release();
        }
    }

    private async Task CloseAsync()
    {
        if (journal is not null)
            await journal.DisposeAsync();
        journal = null;
    }
}
