namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The leader's side of reads without log entries: thesis, section 6.4 (read index). No clock is trusted: before the leader answers, a
/// majority has to confirm that it still leads. Reads that arrive while a round is under way share the next one.
/// </summary>
internal sealed class ReadRounds(PeerId self)
{
    private readonly List<(PeerId Requester, ulong Read)> gathering = [];
    private readonly List<(PeerId Requester, ulong Read)> confirming = [];
    private readonly HashSet<PeerId> confirmations = [];
    private ulong index;
    private ulong round;

    /// <summary>Reads wait for a round, and none is under way.</summary>
    internal bool IsDue => gathering.Count > 0 && confirming.Count == 0;

    /// <summary>The round under way, which heartbeats name; zero if there is none.</summary>
    internal ulong Current => confirming.Count > 0 ? round : 0;

    internal void Gather(PeerId requester, ulong read) => gathering.Add((requester, read));

    /// <summary>
    /// Begins a round. The commit index is taken first: everything acknowledged before these reads were asked for is at or below it.
    /// </summary>
    internal void Begin(ulong commit)
    {
        confirming.AddRange(gathering);
        gathering.Clear();
        index = commit;
        round++;
        confirmations.Clear();
        confirmations.Add(self);
    }

    /// <summary>The peer has answered a heartbeat of this round. False if that changes nothing.</summary>
    internal bool Confirm(PeerId peer, ulong ofRound) => confirming.Count > 0 && ofRound == round && confirmations.Add(peer);

    /// <summary>
    /// Ends the round if a majority has confirmed it. <paramref name="reply"/> gets each read with the index that has to be applied first.
    /// </summary>
    internal bool TryFinish(Membership members, Action<PeerId, ulong, ulong> reply)
    {
        if (!members.HasQuorum(confirmations.Contains))
            return false;
        foreach (var (requester, read) in confirming)
            reply(requester, read, index);
        confirming.Clear();
        return true;
    }

    /// <summary>This node no longer leads: the requesters will ask the new leader.</summary>
    internal void Drop()
    {
        gathering.Clear();
        confirming.Clear();
    }
}
