using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// One voter, as the rest of the manager sees it: requests go into the inbox of its loop, and the loop's results come out.
/// </summary>
/// <param name="draw">The extra ticks of an election timeout, from zero to below the given bound.</param>
internal sealed class RaftNode(RaftNodeOptions options, RaftDependencies outside, Func<int, int> draw) : IProposer
{
    /// <summary>
    /// The maximum number of messages that wait, and that the loop takes in one turn, so that a stream of messages cannot keep the disk
    /// waiting.
    /// </summary>
    private const int InboxSize = 4096;

    // When it is full, proposers wait. Messages from peers are dropped then, which happens rarely, and Raft repeats them.
    private readonly Mailbox<NodeMessage> inbox = new(InboxSize, OverflowPolicy.Wait);
    private readonly RaftStatus status = new();
    private long dropped;

    /// <summary>Peers' messages that were dropped because the inbox was full.</summary>
    internal long Dropped => Interlocked.Read(ref dropped);

    public LeadershipStatus Current => status.Leadership.Current;

    public IAsyncEnumerable<LeadershipStatus> WatchLeadershipAsync(CancellationToken stop) => status.Leadership.WatchAsync(stop);

    internal async Task WaitUntilLeaderAsync(CancellationToken stop)
    {
        await foreach (var leadership in WatchLeadershipAsync(stop))
        {
            if (leadership.IsLeader)
                return;
        }
    }

    public MembershipView Members => status.Members.Current;

    public IAsyncEnumerable<MembershipView> WatchMembersAsync(CancellationToken stop) => status.Members.WatchAsync(stop);

    /// <summary>Raft's status and metrics.</summary>
    internal RaftStatus Status => status;

    public Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop) =>
        status.Proposals.MeasureAsync(outside.Time, () => AskAsync(new NodeMessage.Proposal(entry, Waiter()), stop));

    public Task ReadIndexAsync(CancellationToken stop) => AskAsync(new NodeMessage.Read(Waiter()), stop);

    public Task AddMemberAsync(PeerId peer, CancellationToken stop) => AskAsync(new NodeMessage.Add(peer, Waiter()), stop);

    public Task RemoveMemberAsync(PeerId peer, CancellationToken stop) => AskAsync(new NodeMessage.Remove(peer, Waiter()), stop);

    public Task TransferAsync(PeerId to, CancellationToken stop) => AskAsync(new NodeMessage.Transfer(to, Waiter()), stop);

    /// <summary>Opens the journal and restores the machine. Returns the voter that <see cref="RunAsync"/> runs.</summary>
    internal async Task<RestoredVoter> RestoreAsync(CancellationToken stop)
    {
        var stored = WithoutOversized(await outside.Journal.OpenAsync(stop));
        if (options.ForceNewCluster)
            stored = await ForceNewClusterAsync(stored);
        var snapshotBytes = stored.Snapshot.Index > 0 ? await EntryApplier.RestoreAsync(outside, stop) : 0;
        var start = new RaftInitialState
        {
            Self = options.Self,
            Voters = options.Voters,
            HardState = stored.HardState,
            Snapshot = stored.Snapshot,
            Entries = stored.Entries,
            FirstRead = (ulong)outside.Time.GetUtcNow().Ticks,
        };
        var core = new RaftCore(start, options.Raft, () => draw(options.Raft.ElectionTicks));
        outside.Log.Starts(options.Self, stored.Snapshot.Index, core.Log.Last, core.Term);
        outside.Network.Attach(e =>
        {
            if (!inbox.TrySend(new NodeMessage.FromNetwork(e)))
                Interlocked.Increment(ref dropped); // Raft repeats it
        });
        return new(core, snapshotBytes, HasHistory: stored.Snapshot.Index > 0 || stored.Entries.Count > 0);
    }

    /// <summary>
    /// Runs the loop that owns the core, until cancelled. An exception means that this voter must not go on: the host stops.
    /// </summary>
    internal async Task RunAsync(RestoredVoter voter, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var loop = new RaftLoop(voter, options, outside, status, new(inbox, ending.Token));
        try
        {
            if (voter.Core.Membership.IsSole(options.Self))
                voter.Core.CampaignNow(); // nobody else could be leading
            loop.ProcessAllReady();
            while (await inbox.Reader.WaitToReadAsync(stop))
            {
                for (var n = 0; n < InboxSize && inbox.Reader.TryRead(out var message); n++)
                    loop.Take(message);
                loop.ProcessAllReady();
            }
        }
        finally
        {
            inbox.Close();
            while (inbox.Reader.TryRead(out var message))
            {
                if (message is NodeMessage.Request late)
                    late.Done.TrySetException(RaftErrors.Stopping());
            }

            loop.Refuse();
            ending.Cancel();
            await loop.EndAsync();
        }
    }

    /// <summary>The journal keeps the dropped entries until the next entry is written in their place.</summary>
    private JournalContents WithoutOversized(JournalContents stored)
    {
        if (OversizedEntries.FindUncommitted(stored, options.Self, Membership.FromVoters(options.Voters)) is not { } at)
            return stored;
        outside.Log.DropsOversized(stored.Entries[at].Index, stored.Entries[at].Data.Length, stored.Entries.Count - at - 1);
        return stored with { Entries = [.. stored.Entries.Take(at)] };
    }

    private static TaskCompletionSource<ulong> Waiter() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<ulong> AskAsync(NodeMessage.Request request, CancellationToken stop)
    {
        if (!await inbox.SendAsync(request, stop))
            throw RaftErrors.Stopping();
        // Not WaitAsync: on a source that continues asynchronously it goes through the thread pool, and the simulation could not replay it.
        using var cancel = stop.UnsafeRegister(
            static (done, token) => ((TaskCompletionSource<ulong>)done!).TrySetCanceled(token), request.Done);
        return await request.Done.Task;
    }

    /// <summary>
    /// Makes this node the only member, in a new term and after everything that is stored. Nothing that is stored here is lost; entries
    /// that only other managers had are given up (as by etcd's --force-new-cluster).
    /// </summary>
    private async Task<JournalContents> ForceNewClusterAsync(JournalContents stored)
    {
        var last = stored.Entries is [.., var newest] ? newest.Index : stored.Snapshot.Index;
        var state = stored.HardState with { Term = stored.HardState.Term + 1, Vote = PeerId.None };
        var alone = new Entry(last + 1, state.Term, EntryKind.Membership, Membership.FromVoters([options.Self]).Encode());
        await outside.Journal.WriteAsync(new(state, [alone]));
        await Task.Yield(); // leaves the journal's thread
        outside.Log.ForcesNewCluster(options.Self, alone.Index);
        return stored with { HardState = state, Entries = [.. stored.Entries, alone] };
    }
}
