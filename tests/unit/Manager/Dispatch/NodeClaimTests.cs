using Orchestrator.Manager.Dispatch;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class NodeClaimTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly NodeBoot Original = new() { Id = "a", Address = "10.0.0.2" }, Other = new() { Id = "b", Address = "10.0.0.9" };

    private readonly NodeClaim claim = new(Scene.NodeOf(2, NodeRole.Worker) with { Description = new() { Boot = Original } }, At(0), At(0));

    [Theory]
    [InlineData("b", "10.0.0.2", true, 1, true)] // a reboot
    [InlineData("a", "10.0.0.9", false, 1, true)] // a daemon that starts at another address
    [InlineData("b", "10.0.0.9", true, 8, true)] // a reboot at another address
    [InlineData("b", "10.0.0.9", false, 1, false)]
    [InlineData("a", "10.0.0.9", true, 1, false)] // a clone with the memory
    public void A_host_waits_only_while_another_one_may_run(string id, string address, bool hasSession, int second, bool isAccepted) =>
        Assert.Equal(
            isAccepted ? ClaimVerdict.Accepted : ClaimVerdict.Contested,
            claim.Judge(new() { Id = id, Address = address }, hasSession, StopStage.None, At(second), Period));

    [Fact]
    public void A_node_of_an_older_release_is_accepted_at_once() => Assert.Equal(ClaimVerdict.Accepted, Judge(null, 1));

    [Fact]
    public void A_host_that_has_shut_down_is_not_waited_for() => Assert.Equal(ClaimVerdict.Accepted, Judge(Other, 1, StopStage.Tasks));

    [Fact]
    public void A_host_whose_daemon_restarts_is_waited_for_longer() =>
        Assert.Equal(ClaimVerdict.Contested, Judge(Other, 20, StopStage.Daemon));

    [Fact]
    public void One_late_heartbeat_does_not_make_a_clone_but_two_do()
    {
        Assert.Equal(ClaimVerdict.Contested, Judge(Other, 1));
        claim.Heard(Original, At(2));
        Assert.Equal(ClaimVerdict.Contested, Judge(Other, 3));
        claim.Heard(Original, At(7));
        Assert.Equal(ClaimVerdict.Clone, Judge(Other, 8));
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(90, false)]
    public void A_replaced_host_takes_the_node_back_only_within_a_minute_and_the_loser_is_the_clone(int second, bool takesBack)
    {
        var twin = Original with { Id = "b" };
        Assert.Equal(ClaimVerdict.Accepted, Judge(twin, 1));
        claim.Heard(twin, At(second));

        Assert.Equal(takesBack ? ClaimVerdict.Returned : ClaimVerdict.Contested, Judge(Original, second));

        var (winner, loser) = takesBack ? (Original, twin) : (twin, Original);
        Assert.Equal(ClaimVerdict.Contested, Judge(loser, second));
        claim.Heard(winner, At(second + 1));
        claim.Heard(winner, At(second + 2));
        Assert.Equal(ClaimVerdict.Clone, Judge(loser, second + 3));
    }

    [Fact]
    public void A_clone_is_named_once_also_by_the_next_leader_until_it_stops_calling()
    {
        claim.AddClone(Other.Address, At(0), Scene.Start);
        claim.AddClone(Other.Address, At(30), Scene.Start.AddSeconds(30));
        var named = Assert.Single(claim.ListClones(At(60)));
        Assert.Equal((Other.Address, Scene.Start), (named.Subject, named.Since));

        var next = new NodeClaim(Scene.NodeOf(2, NodeRole.Worker) with { Status = new() { Conditions = [named] } }, null, At(60));
        Assert.Equal([named], next.ListClones(At(70)));
        Assert.Empty(claim.ListClones(At(70)));
    }

    private ClaimVerdict Judge(NodeBoot? boot, int second, StopStage stage = StopStage.None) =>
        claim.Judge(boot, hasSession: true, stage, At(second), Period);

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
