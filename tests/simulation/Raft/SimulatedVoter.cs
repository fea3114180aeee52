using System.Buffers.Binary;
using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Simulation.Raft;

/// <summary>One voter: core, disk and a machine whose state is a hash of everything applied.</summary>
internal sealed class SimulatedVoter
{
    private readonly Queue<(ulong Ticket, Message Message)> promises = new();
    private readonly RaftOptions options = new() { MaxInflight = 4, MaxAppendBytes = 24, ChunkBytes = 10, MaxChunks = 3 };
    private readonly List<byte> staged = [];
    private readonly Queue<(ulong Read, ulong Floor)> reads = new();
    private readonly PeerId[] voters;
    private readonly SeededRandom random;
    private readonly SafetyChecker checker;
    private bool hasGoneBack;

    internal SimulatedVoter(PeerId id, PeerId[] voters, SeededRandom random, SafetyChecker checker)
    {
        Id = id;
        ClockRate = 50 + random.Below(51);
        DiskRate = 20 + random.Below(81);
        this.voters = voters;
        this.random = random;
        this.checker = checker;
        Core = Boot();
    }

    internal PeerId Id { get; }

    /// <summary>The ticks of this clock per hundred ticks of a normal one.</summary>
    internal int ClockRate { get; }

    internal int DiskRate { get; }

    internal int OpenReads => reads.Count;

    internal int CompletedReads { get; private set; }

    /// <summary>
    /// The read's result has to contain every entry that any member applied before now (Herlihy and Wing, "Linearizability").
    /// </summary>
    internal void AskRead()
    {
        if (Core.AskRead() is { } read)
            reads.Enqueue((read, checker.Newest));
    }

    internal RaftCore Core { get; private set; }

    internal SimulatedDisk Disk { get; private set; } = new();

    /// <summary>A snapshot of the whole disk, as a hosting provider makes it.</summary>
    internal SimulatedDisk DiskImage { get; set; } = new();

    internal ulong State { get; private set; }

    /// <summary>Handles the core's output until there is no more; returns the messages for other voters.</summary>
    internal List<Message> ProcessReady()
    {
        List<Message> outgoing = [];
        Assert.True(Core.Regressions == 0 || hasGoneBack, $"{Id} is taken for a voter that has gone back");
        while (Core.HasReady)
        {
            var ready = Core.TakeReady();
            checker.Saw(Core);
            checker.Appended(Core, ready.Entries);
            foreach (var (chunk, reply) in ready.Staged)
            {
                if (chunk.Offset == 0)
                    staged.Clear();
                Assert.Equal(chunk.Offset, staged.Count);
                staged.AddRange(chunk.SnapshotData.Span);
                if (reply is not null)
                    outgoing.Add(reply);
            }

            var installed = staged.ToArray();
            if (ready.Ticket != 0)
                Disk.Write(ready, installed);
            foreach (var m in ready.Messages)
                outgoing.Add(m.Kind == MessageKind.Snapshot ? Fill(m) : m);
            foreach (var m in ready.AfterPersist)
                promises.Enqueue((Core.LastTicket, m));
            if (!Core.IsWriting)
                Release(Core.LastTicket, outgoing);
            if (ready.Install is { } install)
                State = Load(install, installed);
            foreach (var entry in ready.Committed)
            {
                State = SafetyChecker.Mix(State, entry);
                checker.Applied(Core, entry, State);
            }

            foreach (var point in ready.Reads)
                CompleteRead(point);
        }

        checker.Saw(Core);
        return outgoing;
    }

    private void CompleteRead(ReadPoint point)
    {
        while (reads.TryPeek(out var read) && read.Read <= point.Through)
        {
            reads.Dequeue();
            if (point.Index is not { } index)
                continue;
            CompletedReads++;
            if (index < read.Floor)
                throw new InvalidOperationException(
                    $"{Id} may answer a read at {index}, but {read.Floor} was applied before it was asked for");
        }
    }

    internal List<Message> CompleteWrite()
    {
        var ticket = Disk.Complete();
        List<Message> outgoing = [];
        if (ticket == 0)
        {
            var keep = Math.Min(Disk.Snapshot.Index, Core.Log.Applied);
            Core.Compact(Disk.Snapshot, keep > 5 ? keep - 5 : 0);
            return outgoing;
        }

        Core.Persisted(ticket);
        Release(ticket, outgoing);
        outgoing.AddRange(ProcessReady());
        return outgoing;
    }

    internal void TakeSnapshot()
    {
        var applied = Core.Log.Applied;
        if (applied <= Core.Log.Snapshot.Index)
            return;
        var data = new byte[8 + (int)(applied % 50)]; // one chunk or many
        BinaryPrimitives.WriteUInt64LittleEndian(data, State);
        Disk.SaveSnapshot(
            new(applied, Core.Log.TermAt(applied)!.Value, Core.Log.MembershipAt(applied)), data, applied > 5 ? applied - 5 : 0);
    }

    internal void BootFromImage()
    {
        (Disk, hasGoneBack) = (DiskImage.Copy(), true);
        Crash();
    }

    internal void Crash()
    {
        Disk.Crash(random.Below(Disk.UnderWay + 1));
        promises.Clear();
        reads.Clear();
        Core = Boot();
    }

    /// <summary>The newest snapshot's chunk, also when the transfer began with an older one: the receiver has to notice.</summary>
    private Message Fill(Message m)
    {
        var snapshotBytes = Disk.SnapshotData;
        var from = (int)Math.Min(m.Offset, snapshotBytes.Length);
        var chunk = snapshotBytes.Slice(from, Math.Min(options.ChunkBytes, snapshotBytes.Length - from));
        return m with
        {
            Snapshot = Disk.Snapshot, Length = snapshotBytes.Length, SnapshotData = chunk,
            Digest = from + chunk.Length == snapshotBytes.Length ? SHA256.HashData(snapshotBytes.Span) : default(ReadOnlyMemory<byte>),
        };
    }

    private RaftCore Boot()
    {
        staged.Clear();
        State = Disk.Snapshot.Index == 0 ? 0 : Load(Disk.Snapshot, Disk.SnapshotData);
        return new(
            new()
            {
                Self = Id, Voters = voters, HardState = Disk.HardState, Snapshot = Disk.Snapshot, Entries = Disk.Entries,
                FirstRead = random.Next(),
            },
            options, () => random.Below(10));
    }

    private ulong Load(SnapshotMeta meta, ReadOnlyMemory<byte> data)
    {
        var state = BinaryPrimitives.ReadUInt64LittleEndian(data.Span);
        checker.Restored(meta.Index, state);
        return state;
    }

    private void Release(ulong ticket, List<Message> outgoing)
    {
        while (promises.TryPeek(out var promise) && promise.Ticket <= ticket)
        {
            var m = promises.Dequeue().Message;
            if (m.To == Id)
                Core.Step(m);
            else
                outgoing.Add(m);
        }
    }
}
