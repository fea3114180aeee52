using System.Collections.Immutable;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// Replicates the leader's log to its followers: appends (paper, section 5.3), heartbeats, and snapshots instead of compacted entries
/// (section 7).
/// </summary>
internal sealed class Replication
{
    private readonly PeerId self;
    private readonly RaftLog log;
    private readonly RaftOptions options;
    private readonly Outbox outbox;
    private readonly SortedDictionary<PeerId, Progress> followers = [];
    private readonly Func<PeerId, ulong> matchOf;
    private long now;
    private long lastHeartbeat;
    private bool commitAdvanced;

    internal Replication(PeerId self, RaftLog log, RaftOptions options, Outbox outbox)
    {
        this.self = self;
        this.log = log;
        this.options = options;
        this.outbox = outbox;
        matchOf = MatchOf;
    }

    internal IReadOnlyDictionary<PeerId, Progress> Followers => followers;

    /// <summary>The highest index that a majority has on disk.</summary>
    internal ulong Committed => log.Membership.Committed(matchOf);

    /// <summary>Time passes by one tick.</summary>
    internal void Tick() => now++;

    /// <summary>Begins a term of leadership: nothing is known of the followers.</summary>
    internal void Begin()
    {
        Clear();
        lastHeartbeat = now;
        FollowMembership();
    }

    internal void Clear() => followers.Clear();

    /// <summary>
    /// Starts to send to new members. Removed ones receive messages until the removal is committed, so that they learn of it.
    /// </summary>
    internal void FollowMembership()
    {
        foreach (var peer in log.Membership.Peers)
        {
            if (peer != self && !followers.ContainsKey(peer))
                followers[peer] = new Progress(log.Last + 1, options, now) { RecentlyActive = true };
        }
    }

    /// <summary>Some followers are no longer members.</summary>
    internal bool HasRemovedFollowers => followers.Keys.Any(p => !log.Membership.IsMember(p));

    internal void ForgetRemovedFollowers()
    {
        foreach (var gone in followers.Keys.Except(log.Membership.Peers).ToList())
            followers.Remove(gone);
    }

    /// <summary>The follower has answered. Null if this node does not send to it.</summary>
    internal Progress? Heard(PeerId peer)
    {
        var follower = followers.GetValueOrDefault(peer);
        follower?.Heard(now);
        return follower;
    }

    /// <summary>
    /// Records whether the follower keeps up. Also called when nothing has changed: if nothing is written, a slow first round would never
    /// be followed by a second.
    /// </summary>
    internal void CatchUp(Progress follower) => follower.CatchUp(log.Last, now, options.ElectionTicks);

    /// <summary>Whether a majority has answered since the last call.</summary>
    internal bool TakeQuorum()
    {
        var heard = log.Membership.HasQuorum(
            peer => peer == self || (followers.TryGetValue(peer, out var follower) && follower.RecentlyActive));
        foreach (var follower in followers.Values)
            follower.RecentlyActive = false;
        return heard;
    }

    internal bool IsHeartbeatDue => now - lastHeartbeat >= options.HeartbeatTicks;

    /// <summary>Sends a heartbeat to all followers, and returns the members that have not answered for an election timeout.</summary>
    /// <param name="round">The round that confirms reads; zero: none.</param>
    internal ImmutableArray<PeerId> Heartbeat(ulong round)
    {
        lastHeartbeat = now;
        ImmutableArray<PeerId> silent = [.. followers.Where(f => IsSilent(f.Value)).Select(f => f.Key)];
        foreach (var (peer, follower) in followers)
        {
            var heartbeat = new Message { Kind = MessageKind.Heartbeat, To = peer, Silent = silent, Context = round };

            // The commit index covers only entries that the follower can verify: the rest of its log may conflict.
            outbox.Send(log.TermAt(follower.Acknowledged) is { } term
                ? heartbeat with { LogIndex = follower.Acknowledged, LogTerm = term, Commit = Math.Min(follower.Match, log.Commit) }
                : heartbeat);
        }

        return silent;
    }

    /// <summary>The commit index has grown: the next broadcast carries it to every follower.</summary>
    internal void MarkCommitAdvanced() => commitAdvanced = true;

    internal void Broadcast()
    {
        foreach (var (peer, follower) in followers)
        {
            if (commitAdvanced && follower.MaySend && follower.Next > log.Last)
                SendCommit(peer, follower); // no entries are due that would carry it
            while (follower.MaySend && follower.Next <= log.Last)
                SendAppend(peer, follower);
        }

        commitAdvanced = false;
    }

    /// <summary>Sends one append from the follower's next index. Without new entries it still carries the commit index.</summary>
    internal void SendAppend(PeerId peer, Progress follower)
    {
        var previous = follower.Next - 1;
        RaftInvariant.Assert(
            follower.Match <= previous && previous <= log.Last, "an append starts between the follower's match and the log's end");
        if (log.TermAt(previous) is not { } term)
        {
            follower.BeginSnapshot(log.Snapshot.Index, now);
            SendChunks(peer, follower);
            return;
        }

        var entries = log.Slice(follower.Next, options.MaxAppendBytes);
        outbox.Send(new()
        {
            Kind = MessageKind.Append, To = peer, LogIndex = previous, LogTerm = term, Entries = entries, Commit = log.Commit,
        });
        follower.Sent(entries.Count > 0 ? entries[^1].Index : previous, entries);
    }

    /// <summary>A follower that is probed has to reply. Another one would only repeat its reply to the last entries.</summary>
    private void SendCommit(PeerId peer, Progress follower)
    {
        if (follower.State != ProgressState.Replicate || log.TermAt(log.Last) is not { } term)
        {
            SendAppend(peer, follower);
            return;
        }

        outbox.Send(new()
        {
            Kind = MessageKind.Append, To = peer, LogIndex = log.Last, LogTerm = term, Commit = log.Commit, Notice = true,
        });
    }

    /// <summary>Sends the chunks of a snapshot again whose replies have not come.</summary>
    internal void RepeatChunks()
    {
        foreach (var (peer, follower) in followers)
        {
            if (follower.Sending is not { } sending || IsSilent(follower))
                continue; // a silent follower is not sent the same chunks again and again
            sending.Repeat(now, options.ElectionTicks);
            SendChunks(peer, follower);
        }
    }

    /// <summary>The follower has reported how much of the snapshot it has, or that it was damaged.</summary>
    internal void ContinueSnapshot(Message reply, Progress follower)
    {
        if (follower.Sending is not { } sending)
            return;
        if (reply.Reject)
        {
            follower.Probe(); // starts again where the logs may agree, perhaps with another snapshot
            SendAppend(reply.From, follower);
            return;
        }

        if (reply.LogIndex >= sending.Index)
            sending.Holds(reply.Offset, reply.Length, now);
        SendChunks(reply.From, follower);
    }

    private void SendChunks(PeerId peer, Progress follower)
    {
        while (follower.Sending?.Next(options) is { } offset)
            outbox.Send(new() { Kind = MessageKind.Snapshot, To = peer, Snapshot = log.Snapshot, Offset = offset });
    }

    private bool IsSilent(Progress follower) => now - follower.LastHeard > options.ElectionTicks;

    private ulong MatchOf(PeerId peer) => peer == self ? log.Stable : followers.TryGetValue(peer, out var follower) ? follower.Match : 0;
}
