using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class PortMismatchTests
{
    [Theory]
    [InlineData(7, false)]
    [InlineData(8, true)]
    public void The_state_has_a_tasks_closed_ports_only_if_every_manager_would_keep_them(int rules, bool isStored)
    {
        var scene = new Scene();
        scene.Create(Scene.Spec("web"));
        scene.Settle();
        scene.Report(scene.Tasks[0], new() { State = TaskState.Running, PortMismatch = new() { Closed = ["80/tcp"] } }, rules);
        Assert.Equal(isStored, scene.Tasks[0].Status.PortMismatch is not null);
    }
}
