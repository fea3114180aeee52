using Orchestrator.Manager.Backups.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>An hourly job, whose cluster is backed up at some minute and restored later.</summary>
public sealed class RestoredScheduleTests
{
    private readonly JobScene job = new(new() { Cron = "@hourly" });

    [Fact]
    public void A_run_that_was_due_since_the_backup_does_not_start()
    {
        job.GoTo(30);
        var restored = Restore(minute: 150);
        Assert.Equal((RunState.Missed, 0), (Assert.Single(StatusOf(restored).Runs).State, restored.Tasks.Count(IsLive)));
        Assert.Equal(Scene.Start.AddHours(3), StatusOf(restored).Next);
    }

    [Fact]
    public void A_run_that_was_under_way_does_not_start_again()
    {
        job.GoTo(61);
        var restored = Restore(minute: 70);
        Assert.Equal((RunState.Failed, 0), (Assert.Single(StatusOf(restored).Runs).State, restored.Tasks.Count(IsLive)));
    }

    [Fact]
    public void A_run_that_is_not_due_yet_keeps_its_time()
    {
        job.GoTo(30);
        var status = StatusOf(Restore(minute: 40));
        Assert.Equal((0, Scene.Start.AddHours(1)), (status.Runs.Count, status.Next));
    }

    private static bool IsLive(ServiceTask task) => task.DesiredState <= TaskState.Running;

    private static ScheduleStatus StatusOf(Scene scene) => scene.State.Services.Values.Single().ScheduleStatus!;

    private Scene Restore(int minute)
    {
        var (backup, now) = (job.Scene.State, Scene.Start.AddMinutes(minute));
        var self = backup.Nodes.Values.First() with { ManagerStatus = new() { Addr = "192.0.2.1:2377", Member = 99 } };
        var scene = new Scene(RestorePlan.Make(backup, self, now)) { Now = now };
        scene.Do(new ResumeSwarm { At = now });
        scene.Settle();
        return scene;
    }
}
