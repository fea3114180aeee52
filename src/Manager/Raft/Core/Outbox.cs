namespace Orchestrator.Manager.Raft.Core;

/// <summary>Messages to be sent: at once, or when all that was written before them is durable.</summary>
/// <param name="term">This node's present term.</param>
internal sealed class Outbox(PeerId self, Func<ulong> term)
{
    private readonly List<Message> messages = [];
    private readonly List<Message> afterPersist = [];

    internal bool IsEmpty => messages.Count == 0 && afterPersist.Count == 0;

    internal void Send(Message m)
    {
        var stamped = m with { From = self, Term = m.Term == 0 ? term() : m.Term };
        // Votes, requests for votes and replies to appends are promises that a crash must not take back, so they wait for the disk. The
        // rest promises nothing: a leader's messages, a pre-vote, read points. A reply to a heartbeat says only that this node knows no
        // later term at this moment. If a later leader had committed anything by then, a majority would have its term on disk (thesis,
        // section 6.4).
        var promises = m.Kind is MessageKind.PreVoteReply or MessageKind.Vote or MessageKind.VoteReply or MessageKind.AppendReply;
        (promises ? afterPersist : messages).Add(stamped);
    }

    internal (IReadOnlyList<Message> Messages, IReadOnlyList<Message> AfterPersist) Take()
    {
        (IReadOnlyList<Message>, IReadOnlyList<Message>) taken = ([.. messages], [.. afterPersist]);
        messages.Clear();
        afterPersist.Clear();
        return taken;
    }
}
