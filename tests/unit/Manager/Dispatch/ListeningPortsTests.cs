using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class ListeningPortsTests
{
    private readonly Scene scene = new(2);
    private readonly ServiceId web;
    private readonly DispatchScene dispatch;

    public ListeningPortsTests()
    {
        dispatch = new(scene);
        scene.Network("back");
        web = scene.Create(Scene.On(Scene.Spec("web", 2), "back"));
        scene.Settle();
    }

    private IReadOnlyList<string> Ports
    {
        get
        {
            dispatch.Advance();
            return dispatch.Dispatch.Listening.For(web);
        }
    }

    [Fact]
    public void The_newest_running_task_that_listens_names_the_ports()
    {
        Runs(0, "8080/tcp");
        Runs(1);
        Assert.Equal(["8080/tcp"], Ports);
        Runs(1, "80/tcp");
        Assert.Equal(["80/tcp"], Ports);
    }

    [Fact]
    public void A_task_that_has_ended_names_them_until_another_one_runs()
    {
        Runs(0, "80/tcp");
        scene.Report(scene.Tasks[0], new() { State = TaskState.Shutdown }, rules: 7);
        Assert.Equal(["80/tcp"], Ports);
        Runs(1);
        Assert.Empty(Ports);
    }

    [Fact]
    public void The_state_has_no_ports_while_a_manager_would_drop_them()
    {
        scene.Report(scene.Tasks[0], new() { State = TaskState.Running, Listens = ["80/tcp"] }, rules: 0);
        Assert.Empty(scene.Tasks[0].Status.Listens);
    }

    [Fact]
    public void The_state_has_no_wait_for_a_listener_while_a_manager_would_drop_it()
    {
        scene.Report(scene.Tasks[0], new() { State = TaskState.Starting, AwaitsListener = true }, rules: 7);
        Assert.False(scene.Tasks[0].Status.AwaitsListener);
    }

    private void Runs(int task, params string[] ports)
    {
        scene.Advance(1);
        scene.Report(scene.Tasks[task], new() { State = TaskState.Running, Listens = ports }, rules: 7);
    }
}
