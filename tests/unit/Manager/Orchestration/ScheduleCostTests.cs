using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The work of the control loop beside many schedules, counted in bytes allocated. Planning a job allocates.</summary>
public sealed class ScheduleCostTests(ITestOutputHelper output)
{
    [Fact]
    public void Ten_thousand_waiting_schedules_add_no_work_to_a_check_of_the_clock_a_deploy_or_a_run()
    {
        _ = Measure(10); // the first run also loads types
        var (few, many) = (Measure(10), Measure(10_000));
        output.WriteLine($"bytes for a check of the clock, a new replica and a run: beside 10 schedules {few}, beside 10,000 {many}");
        Assert.Equal(few.Idle, many.Idle);

        // The trees of the state are deeper, and a change copies their paths.
        Assert.InRange(many.Replica, 1, 2 * few.Replica);
        Assert.InRange(many.Run, 1, 2 * few.Run);
    }

    private static (long Idle, long Replica, long Run) Measure(int schedules)
    {
        var scene = new Scene(nodes: 2);
        foreach (var number in Enumerable.Range(0, schedules))
        {
            var cron = number == 0 ? "1 0 * * *" : $"{number % 60} {1 + (number % 23)} * * *";
            Create(scene, JobScene.Spec(new() { Cron = cron }) with { Name = $"job{number}" });
        }

        Settle(scene);
        var idle = Allocated(() => scene.Advance(10));
        var replica = Allocated(() => Create(scene, Scene.Spec("web")));
        var run = Allocated(() => scene.Advance(50));
        Assert.Equal(2, scene.State.Tasks.Count);
        return (idle, replica, run);

        long Allocated(Action change)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            change();
            Settle(scene);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static void Create(Scene scene, ServiceSpec spec) =>
        scene.Do(new CreateService(new(scene.Ids.Next()), spec) { At = scene.Now, Rules = ApplyRules.Newest });

    /// <summary>Unlike <see cref="Scene.Settle"/>, without the full pass.</summary>
    private static void Settle(Scene scene)
    {
        while (scene.Plan().Commands is { Count: > 0 } commands)
            scene.Do(new Turn(commands) { At = scene.Now, Rules = ApplyRules.Newest });
    }
}
