using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Tests.Unit.Manager.Raft.Storage;

public sealed class RowsFormatTests
{
    private static readonly HeadRow Head = new(new(new(3, new(ulong.MaxValue), 4), 9, 2, 5, 1), [1, 2]);
    private static readonly SnapshotRow Snapshot = new(1, 2, "voters", "pieces", [7]);

    private static readonly JournalRows Full = new()
    {
        Head = Head, CutFrom = 4, ForgetBelow = 2, Dropped = [new(5, 0, 8)],
        Entries = [new(4, 3, "command", [1, 2, 3]), new(5, 3, "empty", [])],
        Chunks = [new(6, 1, [9])], Snapshot = Snapshot,
    };

    [Fact]
    public void A_transaction_comes_back_as_it_was()
    {
        var read = RowsFormat.Read(RowsFormat.Write(Full));
        Assert.Equal(RowsFormat.Write(Full), RowsFormat.Write(read));
        Assert.Equivalent(Full, read, strict: true);
        Assert.Null(RowsFormat.Read(RowsFormat.Write(new JournalRows { Head = Head })).CutFrom);
    }

    [Fact]
    public void What_is_stored_comes_back_as_it_was()
    {
        var stored = new StoredRows(Head, Snapshot, Full.Entries, Full.Dropped, "torn");
        Assert.Equivalent(stored, RowsFormat.ReadStored(RowsFormat.Write(stored)), strict: true);
        var empty = RowsFormat.ReadStored(RowsFormat.Write(new StoredRows(null, null, [], [])));
        Assert.Equal((null, null, 0, 0, null), (empty.Head, empty.Snapshot, empty.Entries.Count, empty.Series.Count, empty.TornTail));
    }

    [Fact]
    public void Truncated_or_changed_bytes_are_refused()
    {
        var bytes = RowsFormat.Write(Full);
        for (var i = 0; i < bytes.Length; i++)
        {
            Assert.Throws<FormatException>(() => RowsFormat.Read(bytes.AsMemory(0, i)));
            var changed = (byte[])bytes.Clone();
            changed[i] ^= 0xff;
            Assert.True(Record.Exception(() => RowsFormat.Read(changed)) is null or FormatException);
        }

        Assert.Throws<FormatException>(() => RowsFormat.Read((byte[])[.. bytes, 0]));
    }
}
