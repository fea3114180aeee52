using Orchestrator.Manager.Raft.Storage.Postgres;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Storage.Sidecar;

/// <summary>
/// Stores rows on a MySQL or MariaDB server through <c>orch-journal</c>. After any failure the journal is opened again, and its head shows
/// whether the interrupted transaction was committed. If <c>orch-journal</c> has ended, it is started again for that.
/// </summary>
internal sealed class SidecarStore : IJournalStore
{
    private readonly JournalOptions options;
    private readonly ServerRetry wait;
    private SidecarProcess? sidecar;
    private bool isOpen;
    private ulong writes;

    internal SidecarStore(JournalOptions options)
    {
        this.options = options;
        Name = MySqlUri.Read(options.Server!).ToString();
        wait = new(options, Name, static _ => false, Disconnect);
    }

    public string Name { get; }

    public StoredRows Open() => wait.Open(() =>
    {
        File.WriteAllText(Path.Combine(options.Directory, PostgresStore.IdFileName), options.PersistenceId);
        var rows = Ask(channel => ReadAsync(channel, headAlone: false));
        (isOpen, writes) = (true, rows.Head?.Head.Writes ?? 0);
        return rows;
    });

    public void Commit(JournalRows rows)
    {
        var bytes = RowsFormat.Write(rows);
        wait.Persist(() =>
        {
            if (isOpen || !Reopen(rows))
                Ask(channel => channel.CallAsync(SidecarMethods.Commit, bytes));
            return true;
        });
        writes = rows.Head.Head.Writes;
    }

    public byte[]? ReadChunk(long series, int number) => wait.Persist(() =>
    {
        if (!isOpen)
            Reopen(null);
        try
        {
            return Ask(channel => channel.CallAsync(SidecarMethods.ReadChunk, new(series, number))).ToArray();
        }
        catch (RpcException e) when (e.Status == RpcStatus.NotFound)
        {
            return null;
        }
    });

    public void Erase() => Ask(channel => channel.CallAsync(SidecarMethods.Erase, Journal(headAlone: true)));

    public void GiveUp() => wait.GiveUp();

    public void Dispose()
    {
        sidecar?.Dispose();
        wait.Dispose();
    }

    /// <summary>
    /// Opens the journal again after a failure. Returns whether the interrupted transaction was committed, according to the stored head.
    /// </summary>
    private bool Reopen(JournalRows? underWay)
    {
        var stored = Ask(channel => ReadAsync(channel, headAlone: true)).Head;
        var number = stored?.Head.Writes ?? 0;
        var counts = underWay is not null && number == underWay.Head.Head.Writes
            && stored!.Payload.AsSpan().SequenceEqual(underWay.Head.Payload);
        if (!counts && number != writes)
            throw new JournalException(
                $"the journal {Name} of node {options.PersistenceId} has {number} transactions, but {writes} were acknowledged: it is another server, it lost writes, or another daemon wrote to it. "
                + "This manager stops; restore the server, or remove this node from the swarm and join it again");
        isOpen = true;
        return counts;
    }

    private async Task<StoredRows> ReadAsync(RpcChannel channel, bool headAlone)
    {
        StoredRows? all = null;
        List<EntryRow> entries = [];
        await foreach (var part in channel.ServerStreamAsync(SidecarMethods.Open, Journal(headAlone)))
        {
            var rows = RowsFormat.ReadStored(part);
            all ??= rows;
            entries.AddRange(rows.Entries);
        }

        return (all ?? throw new FormatException("the companion sent no rows")) with { Entries = entries };
    }

    private SidecarJournalRequest Journal(bool headAlone) => new(options.Server!, options.PersistenceId, headAlone);

    private T Ask<T>(Func<RpcChannel, Task<T>> question)
    {
        try
        {
            sidecar ??= SidecarProcess.Start(options.Directory);
            return question(sidecar.Channel).GetAwaiter().GetResult();
        }
        catch (RpcException e) when (e.Status == RpcStatus.Unavailable)
        {
            sidecar!.Dispose(); // it has ended, or hangs
            sidecar = null;
            throw new IOException($"{SidecarProcess.ProgramName} was lost: {e.Detail}", e);
        }
        catch (RpcException e) when (e.Status == RpcStatus.Aborted)
        {
            throw new IOException(e.Detail, e);
        }
        catch (RpcException e) when (e.Status == RpcStatus.AlreadyExists)
        {
            throw new JournalInUseException(e.Detail, e);
        }
        catch (RpcException e) when (e.Status == RpcStatus.DataLoss)
        {
            throw new JournalDamage(Name, options.Directory).Damaged(e.Detail, e);
        }
        catch (RpcException e) when (e.Status != RpcStatus.NotFound)
        {
            throw new JournalException($"the journal {Name}: {e.Detail}", e);
        }
    }

    private void Disconnect() => isOpen = false;
}
