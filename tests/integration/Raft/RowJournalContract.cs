using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Tests.Integration.Raft;

/// <summary>Further contract tests of a journal that stores entries and chunks as rows: changes to the rows are reported.</summary>
public abstract class RowJournalContract : JournalContract
{
    /// <summary>Somebody changes the stored rows behind the journal's back.</summary>
    private protected abstract void Tamper(string sql);

    private protected abstract long Scalar(string sql);

    private protected override long Writes() => Scalar("SELECT writes FROM hard_state WHERE persistence_id = 'raft'");

    private protected override Task UntilOldChunksAreGoneAsync() =>
        UntilAsync(() => Scalar("SELECT count(*) FROM snapshot_pieces WHERE persistence_id = 'raft'") == 1);

    [Fact]
    public async Task Compaction_goes_in_steps_beside_the_writes_until_it_is_done()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        await journal.WriteAsync(new(new(1, new(1), 5000), Entries(1, 5000)));
        var before = Writes();
        await journal.SaveSnapshotAsync(new(4990, 1, Alone), "state"u8.ToArray(), compactThrough: 4900);
        await journal.WriteAsync(Write(Entry(5001, 1)));
        await UntilAsync(() => Scalar("SELECT count(*) FROM journal") == 102);
        Assert.InRange(Writes() - before, 5, 30); // a transaction deletes 1,024 rows at most
    }

    [Fact]
    public async Task A_hole_in_the_middle_is_refused_with_what_to_do()
    {
        await WriteThreeAsync();
        Tamper("DELETE FROM journal WHERE sequence_number = 2");
        var refusal = await RefusalAsync();
        Assert.Contains("entries 2 to 2 are missing in the middle", refusal, StringComparison.Ordinal);
        Assert.Contains("remove the directory", refusal, StringComparison.Ordinal);
        Assert.Contains("--force-new-cluster", refusal, StringComparison.Ordinal);
        Assert.Contains("orch swarm restore", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DELETE FROM journal WHERE sequence_number > 1", "ends at entry 1, but entry 3 was committed")]
    [InlineData("DELETE FROM journal WHERE sequence_number = 1", "entries 1 to 1, after the snapshot, are missing")]
    [InlineData("DELETE FROM hard_state", "its head is missing")]
    [InlineData("DELETE FROM journal", "it ends at entry 0, but entry 3 was committed")]
    [InlineData("UPDATE hard_state SET commit_index = 2", "its head says")]
    [InlineData("UPDATE hard_state SET vote = 9", "its head says")]
    [InlineData("UPDATE hard_state SET writes = writes - 1", "its head cannot be opened")]
    [InlineData("UPDATE hard_state SET payload = NULL", "encrypted part of its head is missing")]
    [InlineData("UPDATE journal SET manifest = 'sealed-empty' WHERE sequence_number = 2", "entry 2 cannot be opened")]
    [InlineData("UPDATE journal SET term = 2 WHERE sequence_number = 3", "entry 3 cannot be opened")]
    [InlineData("DELETE FROM journal WHERE sequence_number > 0; DELETE FROM hard_state", "has lost acknowledged writes")]
    public async Task Tampered_rows_are_reported(string sql, string expected)
    {
        await WriteThreeAsync();
        Tamper(sql);
        Assert.Contains(expected, await RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_older_copy_is_refused_even_though_it_is_sound()
    {
        await using (var journal = Journal())
        {
            await journal.OpenAsync(default);
            await journal.WriteAsync(Write(Entry(1, 1)));
            Tamper("CREATE TABLE older AS SELECT * FROM hard_state");
            await journal.WriteAsync(Write(Entry(2, 1)));
        }

        Tamper("DELETE FROM journal WHERE sequence_number = 2; DELETE FROM hard_state; INSERT INTO hard_state SELECT * FROM older; DROP TABLE older");
        var refusal = await RefusalAsync();
        Assert.Contains("it has 1 transactions, but 2 were acknowledged", refusal, StringComparison.Ordinal);
        File.Delete(Root["j/" + HighWaterMark.FileName]); // as the message says
        Assert.Equal([1ul], (await ReopenAsync()).Entries.Select(e => e.Index));
    }

    [Fact]
    public async Task A_damaged_chunk_of_a_snapshot_is_reported_when_it_is_read()
    {
        await using (var journal = Journal())
        {
            await journal.OpenAsync(default);
            await journal.WriteAsync(new(new(1, new(1), 2), Entries(1, 2)));
            await journal.SaveSnapshotAsync(new(2, 1, Alone), new byte[200_000], compactThrough: 1);
        }

        Tamper("UPDATE snapshot_pieces SET payload = (SELECT payload FROM snapshot_pieces WHERE number = 0) WHERE number = 1");
        await using (var again = Journal())
        {
            await again.OpenAsync(default);
            var refusal = await Assert.ThrowsAsync<JournalException>(() => again.ReadSnapshotAsync(default));
            Assert.Contains("piece 1 of snapshot 2 cannot be opened", refusal.Message, StringComparison.Ordinal);
        }

        Tamper("DELETE FROM snapshot_pieces WHERE number = 3");
        Assert.Contains("piece 3 of snapshot 2 is missing", await RefusalAsync(), StringComparison.Ordinal);
    }
}
