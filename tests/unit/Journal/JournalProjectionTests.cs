using Orchestrator.Journal;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Tests.Unit.Journal;

public sealed class JournalProjectionTests
{
    private static readonly byte[] Claim = [(byte)EventKind.Claim, 1, 2, 3];
    private readonly JournalProjection fold = new();
    private long last;

    [Fact]
    public void A_transaction_replaces_the_end_and_forgets_the_beginning_of_those_before_it()
    {
        Add(Claim);
        Add(Rows(1, Entry(1, 1), Entry(2, 1), Entry(3, 1)));
        Add(Rows(2, Entry(3, 2), Entry(4, 2)) with { CutFrom = 3 });
        Add(Rows(3, Entry(5, 2)) with { ForgetBelow = 2 });
        Assert.Equal(
            [(2ul, 1ul), (3ul, 2ul), (4ul, 2ul), (5ul, 2ul)], fold.TakeRows(headAlone: false).Entries.Select(e => (e.Index, e.Term)));
        Assert.Equal((3ul, 4L, 2L), (fold.Head!.Head.Writes, fold.Last, fold.Needed));
    }

    [Fact]
    public void An_event_is_needed_while_an_entry_a_chunk_or_the_snapshot_lies_in_it()
    {
        Add(Rows(1, Entry(1, 1)));
        Add(Rows(2) with { Chunks = [new(7, 0, [1]), new(7, 1, [2])] });
        Add(Rows(3) with { Snapshot = new(1, 1, "", "pieces", [1]) });
        Add(Rows(4, Entry(2, 1)) with { ForgetBelow = 2 });
        Assert.Equal((2L, 2L, null), (fold.Needed, fold.Find(7, 1)!.Value, fold.Find(7, 2)));
        Assert.Equal([new ChunkRange(7, 0, 2)], fold.TakeRows(headAlone: false).Series);
        Add(Rows(5) with { Dropped = [new(7, 0, 2)] });
        Assert.Equal(3, fold.Needed);
        Add(Rows(6) with { CutFrom = 0, Snapshot = new(9, 1, "", "pieces", [1]) });
        Assert.Equal(fold.Last, fold.Needed);
    }

    [Fact]
    public void A_long_transaction_counts_with_its_last_part_and_not_at_all_when_another_daemon_came_first()
    {
        var bytes = RowsFormat.Write(Rows(1, Entry(1, 1) with { Payload = new byte[(2 * StoredEvent.MaxBytes) + 5] }));
        var parts = StoredEvent.Split(bytes).ToList();
        Assert.Equal(3, parts.Count);
        Add(parts[0]);
        Add(parts[1]);
        Assert.Null(fold.Head);
        Add(Claim);
        Assert.Null(fold.Head);
        foreach (var part in parts)
            Add(part);
        Assert.Equal((1ul, 4L), (fold.Head!.Head.Writes, fold.Needed));
    }

    [Fact]
    public void An_unfinished_end_is_named()
    {
        Add(StoredEvent.Split(new byte[StoredEvent.MaxBytes + 1]).First());
        Add(Claim);
        Assert.Contains("was not finished", fold.TakeRows(headAlone: false).TornTail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_event_is_refused_also_where_the_rest_looks_sound()
    {
        Add(Rows(1, Entry(1, 1)));
        last++;
        Assert.Contains(
            "events 2 to 2 are missing", Assert.Throws<FormatException>(() => Add(Rows(3, Entry(2, 1)))).Message, StringComparison.Ordinal);
    }

    private void Add(JournalRows rows) => Add(StoredEvent.Split(RowsFormat.Write(rows)).Single());

    private void Add(byte[] payload) => fold.Add(++last, payload);

    private static JournalRows Rows(ulong writes, params EntryRow[] entries) =>
        new() { Head = new(JournalHead.New with { Writes = writes }, [1]), Entries = entries };

    private static EntryRow Entry(ulong index, ulong term) => new(index, term, "command", [1, 2, 3]);
}
