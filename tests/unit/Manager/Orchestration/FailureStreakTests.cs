using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class FailureStreakTests
{
    [Fact]
    public void A_new_leader_knows_the_count_and_the_beginning_of_a_long_crash_loop()
    {
        var web = new DeployScene();
        web.Run(Scene.Spec("web"));
        var began = web.Scene.Now;
        for (var i = 0; i < 40; i++)
        {
            web.Pass(i == 0 ? 0 : 10);
            web.Report(web.Serving[0], TaskState.Failed);
        }

        web.Pass(1);
        var service = web.Scene.State.Services.Values.Single();
        var failure = new SlotJudge("1").Find(web.Scene.Tasks, service, new Dictionary<NodeId, Node>(), web.Scene.Now)!;
        var problem = ServiceProblemPlan.Describe(service, [failure]);
        Assert.Equal(("40", began), (problem.Argument("times"), problem.Since));
        Assert.InRange(web.Scene.Tasks.Count, 1, 6);

        web.Deploy("web:2");
        Assert.Null(web.Scene.Tasks[^1].EarlierFailures);
    }
}
