using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>The Raft state that a manager restores from its journal at start, and from which its Raft loop runs.</summary>
/// <param name="Core">The voter, as its journal has it.</param>
/// <param name="SnapshotBytes">The size of the snapshot after which its log begins.</param>
internal sealed record RestoredVoter(RaftCore Core, long SnapshotBytes, bool HasHistory);

/// <summary>The state of one voter's loop: gives messages to the core, and does what its <see cref="Ready"/> asks for.</summary>
internal sealed class RaftLoop
{
    private readonly RaftCore core;
    private readonly RaftNodeOptions options;
    private readonly RaftDependencies dependencies;
    private readonly RaftStatus raftStatus;
    private readonly AppendTimes appends;
    private readonly BackgroundWork background;
    private readonly LoopWork work;
    private readonly Queue<(ulong Ticket, IReadOnlyList<Message> Messages)> afterPersist = new();
    private readonly WaitingCallers callers = new();
    private readonly SnapshotSchedule schedule;
    private readonly RaftPersister journal;
    private readonly EntryApplier machine;
    private readonly Snapshotter snapshots;
    private readonly SnapshotSenders senders;
    private readonly MemberChanges changes;
    private readonly MemberLinks links;
    private bool ticking;
    private bool hasTicked;

    internal RaftLoop(
        RestoredVoter voter, RaftNodeOptions options, RaftDependencies dependencies, RaftStatus raftStatus, BackgroundWork background)
    {
        core = voter.Core;
        this.options = options;
        this.dependencies = dependencies;
        this.raftStatus = raftStatus;
        appends = new(dependencies.Time, raftStatus.Appends);
        this.background = background;
        work = new("raft", dependencies.Time, dependencies.Log);
        schedule = new(options, core.Log.Snapshot.Index, voter.SnapshotBytes);
        if (voter.HasHistory && dependencies.Machine.NeedsSnapshot)
            schedule.Require(core.Log.Last);
        journal = new(dependencies.Journal, dependencies.Network, background);
        machine = new(dependencies, callers, schedule, background, core.Log.Snapshot.Index);
        snapshots = new(core, options, dependencies, schedule, background);
        senders = new(dependencies.Journal, dependencies.Network, options.Raft.ChunkBytes, background);
        changes = new(core, options.Tick * options.Raft.ElectionTicks);
        links = new(core, dependencies.Network, raftStatus.Members);
    }

    internal void Take(NodeMessage message)
    {
        switch (message)
        {
            case NodeMessage.Tick:
                // Ticks that piled up during a long turn count once: the peers had no heartbeat to respond to in that time.
                if (!hasTicked)
                    core.Tick(dependencies.Machine.ElectionFactor);
                hasTicked = true;
                break;
            case NodeMessage.ApplyMore:
                break;
            case NodeMessage.FromNetwork(var e):
                Take(e);
                break;
            case NodeMessage.Proposal(var entry, var done):
                if (core.Propose(entry) is { } position)
                    callers.Proposed(position, done);
                else
                    done.TrySetException(RaftErrors.NotLeader(core));
                break;
            case NodeMessage.Read(var done):
                if (core.AskRead() is { } read)
                    callers.AskedRead(read, done);
                else
                    done.TrySetException(RaftErrors.NotLeader(core));
                break;
            case NodeMessage.Request change:
                changes.Take(change);
                break;
            case NodeMessage.Persisted(var ticket):
                appends.Durable(ticket);
                core.Persisted(ticket);
                SendAfterPersist(ticket);
                break;
            case NodeMessage.SnapshotStored(var meta, var through, var bytes):
                core.Compact(meta, Math.Min(through, meta.Index));
                schedule.Stored(bytes);
                break;
            case NodeMessage.Restored(var meta, var bytes):
                dependencies.Log.SnapshotInstalled(meta.Index);
                machine.Restored(meta, bytes);
                callers.CompleteReads([], machine.Applied);
                break;
            case NodeMessage.Failed(var failure):
                throw new JournalException($"manager {options.Self} cannot go on: {failure.Message}", failure);
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>Does everything that the core asks for, and publishes what has changed.</summary>
    internal void ProcessAllReady()
    {
        hasTicked = false;
        do
        {
            while (core.HasReady)
                ProcessReady(core.TakeReady());
        }
        while (changes.Advance());
        if (machine.HasWork)
            ApplySome();
        senders.CloseUnused(core.Followers);
        background.ForgetCompleted();
        if (!ticking && !core.Membership.IsAlone(core.Self))
        {
            // A manager without peers needs no ticks, so it sleeps while it is idle.
            ticking = true;
            background.Start(TickAsync);
        }

        Publish();
    }

    /// <summary>Refuses all callers that still wait.</summary>
    internal void Refuse()
    {
        callers.Stop();
        changes.Stop();
        raftStatus.Leadership.Write(new(core.Term, null, false));
    }

    /// <summary>Completes when all background work has ended.</summary>
    internal async Task EndAsync()
    {
        await background.EndedAsync();
        await senders.EndAsync();
        await journal.EndAsync();
    }

    private void Take(PeerEvent e)
    {
        switch (e)
        {
            case PeerEvent.Received(var m):
                // An earlier manager of this host had another number and another journal: this one must not answer its messages.
                // The leader repeats entries that an overloaded follower drops.
                if (m.To == options.Self && IsValid(m) && !(m.Entries.Count > 0 && machine.IsOverloaded))
                    core.Step(m);
                break;
            case PeerEvent.Unreachable(var peer):
                core.ReportUnreachable(peer);
                break;
            case PeerEvent.Broken(var peer):
                core.ReportUnreachable(peer);
                if (core.Leader == peer)
                    core.ForgetLeader();
                break;
            case PeerEvent.SnapshotSent(var peer, var arrived):
                if (!arrived)
                    core.ReportSnapshotLost(peer);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    private void ProcessReady(Ready ready)
    {
        foreach (var chunk in ready.Staged)
            journal.Stage(chunk);
        if (ready.Ticket != 0)
        {
            appends.Begins(ready.Ticket);
            var durable = journal.Persist(ready);
            if (ready.Install is { } meta)
                machine.Restore(meta, durable);
        }

        foreach (var message in ready.Messages)
        {
            if (message.Kind == MessageKind.Snapshot)
                senders.Send(message);
            else
                dependencies.Network.Send(message);
        }

        if (ready.AfterPersist.Count > 0)
            afterPersist.Enqueue((core.LastTicket, ready.AfterPersist));
        if (!core.IsWriting)
            SendAfterPersist(core.LastTicket);
        machine.Take(ready.Committed);
        callers.CompleteReads(ready.Reads, machine.Applied);
    }

    private void ApplySome()
    {
        machine.ApplySome(options.EntriesPerTurn);
        callers.CompleteReads([], machine.Applied);
        snapshots.TakeIfDue(machine.Applied);
        if (machine.HasWork)
            background.TryPost(new NodeMessage.ApplyMore()); // a full inbox starts another turn by itself
    }

    private void SendAfterPersist(ulong ticket)
    {
        while (afterPersist.TryPeek(out var promise) && promise.Ticket <= ticket)
        {
            foreach (var message in afterPersist.Dequeue().Messages)
            {
                if (message.To == core.Self)
                    core.Step(message);
                else
                    dependencies.Network.Send(message);
            }
        }
    }

    private bool IsValid(Message message)
    {
        if (MessageRules.Violation(message, core.Term, core.Role == Role.Leader, core.Log.Last) is not { } reason)
            return true;
        work.ReportFailure($"message {message.Kind} of manager {message.From}", new InvalidDataException(reason));
        return false;
    }

    private async Task TickAsync()
    {
        using var timer = new PeriodicTimer(options.Tick, dependencies.Time);
        while (await timer.WaitForNextTickAsync(background.Stop))
            background.TryPost(new NodeMessage.Tick());
    }

    private void Publish()
    {
        callers.KeepProposalsOf(core.Role == Role.Leader ? core.Term : null);
        links.Publish();
        if (raftStatus.Regressions != core.Regressions)
        {
            raftStatus.Regressions = core.Regressions;
            dependencies.Log.HasForgotten(core.Self, core.Log.Last);
        }

        raftStatus.Log = new(core.Log.Last, core.Log.Commit, machine.Applied, core.Log.Bytes);
        var before = raftStatus.Leadership.Current;
        var isUpToDate = core.HasAppliedOwnTerm && !machine.IsRestoring && core.Log.TermAt(machine.Applied) == core.Term;
        var status = new LeadershipStatus(core.Term, core.Leader.IsNone ? null : core.Leader, isUpToDate);
        if (!raftStatus.Leadership.Write(status) || (before.Leader == status.Leader && before.Term == status.Term))
            return;
        if (status.Leader is null)
            callers.LoseLeader();
        if (status.Leader is { } known)
            dependencies.Log.Leads(known, status.Term);
        else if (before.Leader is not null)
            dependencies.Log.NoLeader(status.Term);
    }
}
