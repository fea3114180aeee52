using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class LogBoundTests
{
    private static readonly PeerId Self = new(1);
    private static readonly Membership Three = Membership.FromVoters([Self, new(2), new(3)]);
    private static readonly Membership Alone = Membership.FromVoters([Self]);
    private static readonly byte[] Oversized = GC.AllocateUninitializedArray<byte>(RaftMethods.MaxMessageBytes + 1);

    [Fact]
    public void An_entry_that_fits_no_message_is_dropped_only_if_it_cannot_have_been_committed()
    {
        Entry[] log = [Command(1, new byte[1]), Command(2, Oversized), Command(3, Oversized)];
        Assert.Equal(1, Find(log, Three, commit: 1));
        Assert.Equal(2, Find(log, Three, commit: 2));
        Assert.Null(Find(log[..1], Three, commit: 0));
        Assert.Null(Find(log, Alone, commit: 0));
        Assert.Null(Find([.. log, new(4, 1, EntryKind.Membership, Three.Encode())], Alone, commit: 0));
        Assert.Null(Find([.. log, new(4, 2, EntryKind.Membership, Alone.Encode())], Three, commit: 0)); // --force-new-cluster

        static int? Find(Entry[] entries, Membership members, ulong commit) =>
            OversizedEntries.FindUncommitted(new(new(2, Self, commit), SnapshotMeta.None, entries), Self, members);
    }

    [Fact]
    public void The_kept_entries_are_limited_in_number_and_in_bytes()
    {
        var log = new RaftLog(SnapshotMeta.None, [.. Enumerable.Range(1, 10).Select(i => Command(i, new byte[100]))], 10, Three);
        Assert.Equal(7ul, log.StartOfTail(10, maxEntries: 3, maxBytes: 1000));
        Assert.Equal(8ul, log.StartOfTail(10, maxEntries: 3, maxBytes: 299));
        Assert.Equal(0ul, log.StartOfTail(10, maxEntries: 50, maxBytes: 1000));
    }

    [Fact]
    public void The_size_of_the_log_follows_its_entries()
    {
        var log = new RaftLog(SnapshotMeta.None, [Command(1, new byte[100])], 1, Three);
        log.Append(Command(2, new byte[20]));
        Assert.Equal(120, log.Bytes);
        log.Merge([new(2, 2, EntryKind.Command, new byte[3])]);
        Assert.Equal(103, log.Bytes);
        log.Restore(new(5, 2, Three));
        Assert.Equal(0, log.Bytes);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(RaftMethods.MaxMessageBytes + 1)]
    public void A_snapshot_of_any_size_is_due_when_the_log_is_full_or_has_an_entry_that_fits_no_message(int entry)
    {
        var options = new RaftNodeOptions { Self = Self, Voters = [], SnapshotBytes = 5, MaxLogBytes = entry == 10 ? 10 : 1 << 30 };
        var schedule = new SnapshotSchedule(options, last: 0, bytes: 1L << 40);
        schedule.Grew(entry);
        Assert.True(schedule.TryBegin(1));
    }

    [Fact]
    public void One_transaction_deletes_a_few_megabytes_of_entries()
    {
        var (steps, payload) = (new DeletionSteps(), new byte[DeletionSteps.StepBytes / 4]);
        steps.Add([.. Enumerable.Range(1, 10).Select(i => new EntryRow((ulong)i, 1, "", payload))]);
        Assert.Equal((5ul, 5ul, 9ul, ulong.MaxValue), (steps.EndOfRun(1), steps.EndOfRun(4), steps.EndOfRun(5), steps.EndOfRun(9)));
    }

    [Fact]
    public void A_voter_whose_log_is_ahead_of_its_term_stops_before_it_sends_anything()
    {
        var core = new RaftCore(
            new() { Self = Self, Voters = Three.Voters, HardState = new(0, PeerId.None, 0), Entries = [Command(1, [])] }, new(), () => 0);
        Assert.Contains(
            "no entry is of a later term", Assert.Throws<InvalidOperationException>(core.TakeReady).Message, StringComparison.Ordinal);
    }

    private static Entry Command(int index, byte[] data) => new((ulong)index, 1, EntryKind.Command, data);
}
