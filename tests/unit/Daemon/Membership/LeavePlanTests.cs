using Orchestrator.Daemon.Joining;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class LeavePlanTests
{
    /// <summary>
    /// This node is the first. Each letter is a manager: <c>r</c> reachable, <c>s</c> silent, <c>n</c> without a vote yet.
    /// </summary>
    private static string Refusal(string managers) => LeavePlan.Refusal(new("n0"), locked: false, new(
        new("n0"), Leader: null,
        [.. managers.Select((m, i) => new ManagerMember(new((ulong)i), new($"n{i}"), Votes: m != 'n', Reachable: m != 's'))]));

    [Theory]
    [InlineData("r")]
    [InlineData("rn")]
    public void The_last_manager_is_warned_that_the_state_is_erased(string managers) =>
        Assert.Contains("erases the swarm's state", Refusal(managers), StringComparison.Ordinal);

    [Fact]
    public void A_manager_that_the_others_can_do_without_is_asked_to_be_demoted_first()
    {
        Assert.Contains("orch node demote n0", Refusal("rrr"), StringComparison.Ordinal);
        Assert.Contains("the other 2 managers continue", Refusal("rrr"), StringComparison.Ordinal);
        Assert.Contains("the other 3 managers continue", Refusal("rrrs"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_manager_that_the_majority_needs_is_warned_that_the_swarm_would_be_lost() =>
        Assert.Contains("leaves 1 reachable managers out of 2, which is not a majority", Refusal("rrs"), StringComparison.Ordinal);

    [Fact]
    public void A_locked_manager_must_be_unlocked_first() =>
        Assert.Contains("Unlock it first", LeavePlan.Refusal(new NodeId("n0"), locked: true, view: null), StringComparison.Ordinal);
}
