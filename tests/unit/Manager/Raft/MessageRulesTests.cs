using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class MessageRulesTests
{
    private static readonly Entry[] Good = [new(6, 2, EntryKind.Command, default),
        new(7, 3, EntryKind.Membership, Membership.FromVoters([new(1)]).Encode())];

    public static TheoryData<string, bool> Messages => new()
    {
        { "good", false }, { "gap", true }, { "older term", true }, { "term to come", true }, { "membership", true },
        { "another leader", true },
        { "unnamed snapshot", true }, { "holds more than there is", true }, { "holds all", false },
        { "committed what the leader has forgotten", false },
    };

    [Theory]
    [MemberData(nameof(Messages))]
    internal void A_message_that_would_break_the_core_is_refused_with_its_reason(string what, bool broken)
    {
        var append = new Message { Kind = MessageKind.Append, Term = 3, LogIndex = 5, LogTerm = 2, Entries = Good };
        var reply = new Message { Kind = MessageKind.AppendReply, Term = 3, LogIndex = 7 };
        var (message, leads) = what switch
        {
            "gap" => (append with { Entries = [Good[1]] }, false),
            "older term" => (append with { LogTerm = 3 }, false),
            "term to come" => (append with { Term = 2 }, false),
            "membership" => (append with { Entries = [new(6, 2, EntryKind.Membership, new byte[] { 1 })] }, false),
            "another leader" => (append, true),
            "unnamed snapshot" => (append with { Kind = MessageKind.Snapshot }, false),
            "holds more than there is" => (reply with { LogIndex = 8 }, true),
            "committed what the leader has forgotten" => (reply with { LogIndex = 8, Commit = 8 }, true),
            "holds all" => (reply, true),
            _ => (append, false),
        };
        var reason = MessageRules.Violation(message, term: 3, leads, last: 7);
        Assert.Equal(broken, reason is not null);
    }
}
