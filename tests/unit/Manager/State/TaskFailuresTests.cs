using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class TaskFailuresTests
{
    [Fact]
    public void Each_task_that_fails_counts_once_until_its_service_is_gone()
    {
        var scene = new Scene();
        var failures = new TaskFailures();
        var id = scene.Create(Scene.Spec("web"));
        scene.Settle();
        var task = Assert.Single(scene.Tasks);
        foreach (var state in new[] { TaskState.Running, TaskState.Failed, TaskState.Failed })
            Follow(scene.Do(
                new ReportTasks(
                    [new(task.NodeId,
                        [new()
                        {
                            TaskId = task.Id, Status = new() { State = state, Timestamp = scene.Now, Message = $"{scene.State.Index}" },
                        }])])
                {
                    At = scene.Now,
                }));
        Assert.Equal(1, failures.CountFor(id));
        failures.Follow(new(scene.State, ChangeKind.Removed, scene.State.Services[id], null));
        Assert.Equal(0, failures.CountFor(id));

        void Follow(Applied applied)
        {
            foreach (var change in applied.Changes)
                failures.Follow(new(applied.State, change.Kind, change.Before, change.After));
        }
    }
}
