using Npgsql;
using NpgsqlTypes;

namespace Orchestrator.Manager.Raft.Storage.Postgres;

/// <summary>Writes each transaction as one batch, which the server commits or refuses as a whole.</summary>
internal sealed partial class PostgresStore
{
    private const string DivisionByZero = "22012";
    private bool isInDoubt;

    public void Commit(JournalRows rows) => Persist(() =>
    {
        if (isInDoubt && WasCommitted(rows))
        {
            isInDoubt = false;
            writes = rows.Head.Head.Writes;
            return true;
        }

        isInDoubt = true; // until the server has answered
        try
        {
            using var batch = Batch(rows);
            batch.ExecuteNonQuery();
        }
        catch (PostgresException e) when (e.SqlState == DivisionByZero)
        {
            throw new JournalException(
                $"the journal {Name} of node {options.PersistenceId} was taken over by another daemon, or replaced: this manager stops. Two daemons must not run for one node", e);
        }
        catch (PostgresException e) when (!IsTemporary(e))
        {
            throw new JournalException($"the journal {Name} refused a write: {e.Message}", e);
        }

        isInDoubt = false;
        writes = rows.Head.Head.Writes;
        return true;
    });

    /// <summary>The connection broke during the transaction. The stored number of transactions shows whether it was committed.</summary>
    private bool WasCommitted(JournalRows rows)
    {
        var stored = PostgresTables.ReadHead(connection!, options.PersistenceId);
        var number = stored?.Head.Writes ?? 0;
        if (number == rows.Head.Head.Writes && stored!.Payload.AsSpan().SequenceEqual(rows.Head.Payload))
            return true;
        if (number != writes)
            throw new JournalException(
                $"the journal {Name} of node {options.PersistenceId} has {number} transactions, but {writes} were acknowledged: it is another server, or it lost writes. "
                + "This manager stops; restore the server, or remove this node from the swarm and join it again");
        return false;
    }

    private NpgsqlBatch Batch(JournalRows rows)
    {
        var batch = new NpgsqlBatch(connection);
        WriteHead(batch, rows.Head);
        if (rows.CutFrom is { } cut)
            Add(batch, "DELETE FROM orch.journal WHERE persistence_id = $1 AND sequence_number >= $2", Number((long)cut));
        if (rows.ForgetBelow > 0)
            Add(batch, "DELETE FROM orch.journal WHERE persistence_id = $1 AND sequence_number < $2", Number((long)rows.ForgetBelow));
        foreach (var (series, from, to) in rows.Dropped)
            Add(batch, "DELETE FROM orch.snapshot_pieces WHERE persistence_id = $1 AND series = $2 AND number >= $3 AND number < $4",
                Number(series), Number(from), Number(to));
        var now = options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (rows.Entries.Count > 0)
            WriteEntries(batch, rows.Entries, now);
        foreach (var chunk in rows.Chunks)
            Add(batch, "INSERT INTO orch.snapshot_pieces VALUES ($1, $2, $3, $4)", Number(chunk.Series),
                new NpgsqlParameter<int> { TypedValue = chunk.Number }, Bytes(chunk.Payload));
        if (rows.Snapshot is { } snapshot)
            WriteSnapshot(batch, snapshot, now);
        return batch;
    }

    /// <summary>
    /// Comes first, so that it locks the row. The update changes nothing if the last transaction is not the one that this daemon wrote, or
    /// if another daemon has claimed the journal. The second statement then divides by zero, which undoes the batch without another round
    /// trip.
    /// </summary>
    private void WriteHead(NpgsqlBatch batch, HeadRow row)
    {
        var head = row.Head;
        Add(
            batch,
            "UPDATE orch.hard_state SET term = $2, vote = $3, commit_index = $4, writes = $5, first_number = $6, last_number = $7, snapshot_number = $8, payload = $9 "
            + "WHERE persistence_id = $1 AND owner = $10 AND writes = $11",
            Number((long)head.HardState.Term), Number((long)head.HardState.Vote.Value), Number((long)head.HardState.Commit),
            Number((long)head.Writes),
            Number((long)head.First), Number((long)head.Last), Number((long)head.Snapshot), Bytes(row.Payload!), Owner(), Number(
                (long)writes));
        Add(
            batch, "SELECT 1 / count(*) FROM orch.hard_state WHERE persistence_id = $1 AND owner = $2 AND writes = $3",
            Owner(), Number((long)head.Writes));
    }

    /// <summary>
    /// Sends numbers as text and all payloads as one value, which the server takes apart. Arrays as parameters would bring much of the
    /// driver's code into the binary.
    /// </summary>
    private void WriteEntries(NpgsqlBatch batch, IReadOnlyList<EntryRow> entries, long now)
    {
        var (payloads, starts) = (new MemoryStream(), new List<long>(entries.Count));
        foreach (var entry in entries)
        {
            starts.Add(payloads.Length + 1);
            payloads.Write(entry.Payload);
        }

        Add(
            batch, "INSERT INTO orch.journal SELECT $1, e.i, e.t, e.m, substring($7 FROM e.s FOR e.l), $8 FROM unnest("
            + "string_to_array($2, ',')::bigint[], string_to_array($3, ',')::bigint[], string_to_array($4, ','), "
            + "string_to_array($5, ',')::integer[], string_to_array($6, ',')::integer[]) AS e(i, t, m, s, l)",
            List(entries.Select(e => (long)e.Index)), List(entries.Select(e => (long)e.Term)), List(entries.Select(e => e.Manifest)),
            List(starts), List(entries.Select(e => e.Payload.Length)), Bytes(payloads.ToArray()), Number(now));
    }

    private void WriteSnapshot(NpgsqlBatch batch, SnapshotRow snapshot, long now)
    {
        Add(batch, "DELETE FROM orch.snapshots WHERE persistence_id = $1");
        Add(
            batch, "INSERT INTO orch.snapshots VALUES ($1, $2, $3, $4, $5, $6, $7)",
            Number((long)snapshot.Index), Number((long)snapshot.Term), Text(snapshot.Voters), Text(snapshot.Manifest),
            Bytes(snapshot.Payload), Number(now));
    }

    /// <summary>The first parameter is always the persistence id.</summary>
    private void Add(NpgsqlBatch batch, string sql, params ReadOnlySpan<NpgsqlParameter> parameters)
    {
        var command = new NpgsqlBatchCommand(sql);
        command.Parameters.Add(Text(options.PersistenceId));
        foreach (var parameter in parameters)
            command.Parameters.Add(parameter);
        batch.BatchCommands.Add(command);
    }

    private NpgsqlParameter Owner() => new NpgsqlParameter<Guid> { TypedValue = owner };

    private static NpgsqlParameter Number(long value) => new NpgsqlParameter<long> { TypedValue = value };

    private static NpgsqlParameter List<T>(IEnumerable<T> values) => Text(string.Join(',', values));

    private static NpgsqlParameter Text(string value) =>
        new NpgsqlParameter<string> { TypedValue = value, NpgsqlDbType = NpgsqlDbType.Text };

    private static NpgsqlParameter Bytes(byte[] value) =>
        new NpgsqlParameter<byte[]> { TypedValue = value, NpgsqlDbType = NpgsqlDbType.Bytea };
}
