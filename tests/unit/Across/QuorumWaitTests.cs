using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Across;

public sealed class QuorumWaitTests
{
    [Fact]
    public void A_member_that_stays_on_a_drained_node_is_explained_with_the_command_that_releases_it()
    {
        var set = new MemberScene();
        var node = set.Member(2).NodeId;
        set.Drain(node);
        Assert.Empty(Explain(set));
        set.Stuck.Add(1);
        set.Pass(5);
        Assert.Equal(
            $"db.2 stays on the drained node {set.Scene.State.Nodes[node].Description!.Hostname} until db.1 is ready, to keep the quorum. "
            + "To stop it anyway: orch service update --update-parallelism 2 db",
            Assert.Single(Explain(set)));
    }

    private static IEnumerable<string> Explain(MemberScene set) =>
        QuorumWaitPlan.Explain(set.Service, set.Tasks, set.Scene.State.Nodes.Values.ToDictionary(n => n.Id));
}
