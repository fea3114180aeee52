using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Problems;

public sealed class CrashLoopTests
{
    private readonly ProblemScene scene = new();
    private readonly HashSet<(string? Summary, ProblemSeverity Severity)> seen = [];

    [Theory]
    [InlineData(1, 1, 1, "service web is down", ProblemSeverity.Critical)]
    [InlineData(1, 1, 10, "service web keeps failing", ProblemSeverity.Critical)]
    [InlineData(2, 2, 10, "service web keeps failing", ProblemSeverity.Critical)]
    [InlineData(2, 1, 10, "service web keeps failing", ProblemSeverity.Warning)]
    [InlineData(2, 1, 1, "service web runs 1 of 2 tasks", ProblemSeverity.Warning)]
    public void A_crash_loop_keeps_its_summary_and_its_severity(
        ulong replicas, ulong failing, int lifetime, string summary, ProblemSeverity severity)
    {
        scene.Create(Scene.Spec("web") with { Mode = new() { Replicated = new() { Replicas = replicas } } });
        Loop(60, failing, lifetime);
        seen.Clear();

        Loop(120, failing, lifetime);

        Assert.Equal((summary, severity), Assert.Single(seen));
    }

    [Fact]
    public void A_task_that_outlives_its_start_is_not_down_and_ends_the_problem()
    {
        scene.Create(Scene.Spec("web"));
        Loop(20, failing: 1, lifetime: 1);
        while (!scene.Scene.Tasks.Any(task => task.Status.State == TaskState.Running))
            Loop(1, failing: 0, lifetime: 0);

        Loop(10, failing: 0, lifetime: 0);
        Assert.Equal("service web keeps failing", Assert.Single(scene.Problems).Rendered().Summary);

        Loop(300, failing: 0, lifetime: 0);
        Assert.Empty(scene.Problems);
    }

    /// <summary>The tasks of the first slots fail when they have run for their lifetime. Each second's problem is noted.</summary>
    private void Loop(int seconds, ulong failing, int lifetime)
    {
        for (var second = 0; second < seconds; second++)
        {
            scene.Scene.Advance(1);
            scene.Scene.Settle(ApplyRules.Newest);
            Report(failing, TimeSpan.FromSeconds(lifetime));
            var problem = scene.Problems.SingleOrDefault()?.Rendered();
            seen.Add((problem?.Summary, problem?.Severity ?? ProblemSeverity.Notice));
        }
    }

    private void Report(ulong failing, TimeSpan lifetime)
    {
        var now = scene.Scene.Now;
        var failed = new ServiceTaskStatus
        {
            State = TaskState.Failed, Err = "task: non-zero exit (1)", Cause = ProblemTypes.TaskExited.Code, Timestamp = now,
        };
        scene.Reporting(task => (ulong)task.Slot <= failing && now - task.RunningSince >= lifetime, failed)();
    }
}
