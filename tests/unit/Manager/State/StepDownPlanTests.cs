using Orchestrator.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class StepDownPlanTests
{
    [Theory]
    [InlineData(1, 1, 1, false)]
    [InlineData(2, 2, 1, false)]
    [InlineData(3, 3, 1, true)]
    [InlineData(3, 2, 1, false)]
    [InlineData(3, 3, 2, false)]
    [InlineData(5, 4, 1, true)]
    public void A_leader_hands_over_only_if_the_others_are_a_majority(int voters, int reachable, int leader, bool handsOver)
    {
        var members = Enumerable.Range(1, voters).Select(n => new ManagerMember(new((ulong)n), Scene.NodeOf(n).Id, true, n <= reachable));
        var view = new ManagersView(Scene.NodeOf(1).Id, Scene.NodeOf(leader).Id, [.. members]);
        Assert.Equal(handsOver, StepDownPlan.HandsOver(new Scene(voters).State, view));
    }
}
