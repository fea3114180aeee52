using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class TaskStepTests
{
    [Theory]
    [InlineData(TaskState.Running, TaskState.Assigned, TaskAction.Accept)]
    [InlineData(TaskState.Running, TaskState.Accepted, TaskAction.BeginPreparing)]
    [InlineData(TaskState.Running, TaskState.Preparing, TaskAction.Prepare)]
    [InlineData(TaskState.Running, TaskState.Ready, TaskAction.BeginStarting)]
    [InlineData(TaskState.Ready, TaskState.Preparing, TaskAction.Prepare)]
    [InlineData(TaskState.Ready, TaskState.Ready, TaskAction.None)]
    [InlineData(TaskState.Running, TaskState.Starting, TaskAction.Start)]
    [InlineData(TaskState.Running, TaskState.Running, TaskAction.Watch)]
    [InlineData(TaskState.Shutdown, TaskState.Starting, TaskAction.Stop)]
    [InlineData(TaskState.Shutdown, TaskState.Assigned, TaskAction.Stop)]
    [InlineData(TaskState.Shutdown, TaskState.Running, TaskAction.Stop)]
    [InlineData(TaskState.Shutdown, TaskState.Failed, TaskAction.None)]
    [InlineData(TaskState.Running, TaskState.Complete, TaskAction.None)]
    [InlineData(TaskState.Remove, TaskState.Running, TaskAction.Stop)]
    [InlineData(TaskState.Remove, TaskState.Shutdown, TaskAction.Remove)]
    public void The_next_step_follows_from_what_is_and_what_is_desired(TaskState desired, TaskState observed, object work) =>
        Assert.Equal((TaskAction)work, TaskStep.Next(desired, observed, default));

    [Theory]
    [InlineData(TaskState.Starting, HealthState.Unchecked, TaskAction.Run)]
    [InlineData(TaskState.Starting, HealthState.Starting, TaskAction.None)]
    [InlineData(TaskState.Starting, HealthState.Healthy, TaskAction.Run)]
    [InlineData(TaskState.Starting, HealthState.Unhealthy, TaskAction.Fail)]
    [InlineData(TaskState.Running, HealthState.Unchecked, TaskAction.None)]
    [InlineData(TaskState.Running, HealthState.Healthy, TaskAction.None)]
    [InlineData(TaskState.Running, HealthState.Unhealthy, TaskAction.Fail)]
    public void A_started_task_runs_when_it_is_healthy_and_fails_when_it_is_not(TaskState observed, object health, object work)
    {
        Assert.Equal(TaskAction.Watch, TaskStep.Next(TaskState.Running, observed, new ObservedContainer(true, false, (HealthState)health)));
        Assert.Equal((TaskAction)work, TaskStep.Next(TaskState.Running, observed, new ObservedContainer(true, true, (HealthState)health)));
    }

    [Theory]
    [InlineData(HookState.Due, HealthState.Unchecked, TaskAction.BeginHooks)]
    [InlineData(HookState.Running, HealthState.Healthy, TaskAction.None)]
    [InlineData(HookState.Running, HealthState.Unhealthy, TaskAction.Fail)]
    [InlineData(HookState.Succeeded, HealthState.Starting, TaskAction.EndHooks)]
    [InlineData(HookState.Failed, HealthState.Healthy, TaskAction.Fail)]
    public void A_started_task_waits_for_its_hooks_however_healthy_it_is(object hooks, object health, object work)
    {
        Assert.Equal((TaskAction)work,
            TaskStep.Next(TaskState.Running, TaskState.Starting, new ObservedContainer(true, true, (HealthState)health, (HookState)hooks)));
        Assert.Equal(TaskAction.Stop,
            TaskStep.Next(
                TaskState.Shutdown, TaskState.Starting, new ObservedContainer(true, true, (HealthState)health, (HookState)hooks)));
    }

    [Theory]
    [InlineData(0, false, null, TaskState.Complete, null)]
    [InlineData(1, false, null, TaskState.Failed, "task: non-zero exit (1)")]
    [InlineData(137, true, null, TaskState.Failed, "task: non-zero exit (137): out of memory, the limit was reached")]
    [InlineData(255, false, "lost", TaskState.Failed, "task: lost")]
    public void An_end_is_reported_in_swarms_words(int code, bool oom, string? unknown, TaskState state, string? error)
    {
        var status = TaskOutcome.FromExit(
            new TaskExit { Container = new TaskContainerStatus { ExitCode = code }, OutOfMemory = oom, Unknown = unknown },
            DateTimeOffset.UnixEpoch);
        Assert.Equal((state, error), (status.State, status.Err));
    }
}
