using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Problems;

public sealed class NodeCrashTests
{
    [Theory]
    [InlineData(nameof(ProblemTypes.TaskFailed), false)]
    [InlineData(nameof(ProblemTypes.TaskExited), true)]
    public void Tasks_that_ended_with_their_node_are_no_crash_loop(string cause, bool keepsFailing)
    {
        var scene = new ProblemScene();
        var ended = new ServiceTaskStatus
        {
            State = TaskState.Failed, Err = "task: 255", Cause = cause, ContainerStatus = new() { ExitCode = 255 },
        };
        scene.Create(Scene.Spec("web"));
        for (var times = 0; times < 2; times++)
        {
            scene.Obey(20);
            scene.RunFor(5, scene.Reporting(_ => true, ended with { Timestamp = scene.Scene.Now }));
        }

        scene.Obey(20);
        Assert.Equal(keepsFailing ? ["service web keeps failing"] : [], scene.Problems.Select(problem => problem.Rendered().Summary));
    }
}
