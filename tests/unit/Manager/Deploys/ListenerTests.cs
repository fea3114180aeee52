using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>A task that does not listen replaces none that does.</summary>
public sealed class ListenerTests
{
    private const string Observed = "the program has not listened on port 80/tcp in 2m0s, although the previous task listened";

    private readonly StackLab lab = new();

    private ServiceTask NewTask =>
        lab.State.Tasks.OfService(lab.Service("web").Id).Last(task => task is { IsLive: true, IsServing: false });

    [Theory]
    [InlineData("route", "route", "80/tcp", true)]
    [InlineData("80/tcp", "80/tcp", "80/tcp", true)]
    [InlineData("80/tcp", "81/tcp", "80/tcp", true)]
    [InlineData("53/udp", "53/udp", "53/udp", true)]
    [InlineData("needed", "needed", "80/tcp", true)]
    [InlineData("80/tcp", "", "80/tcp", false)]
    [InlineData("route", "", "80/tcp", false)]
    [InlineData("80/tcp", "80/tcp", "9090/tcp", false)]
    [InlineData("80/tcp", "80/tcp", null, false)]
    [InlineData("needed", "needed", "5353/udp", false)]
    public void A_new_task_has_to_listen_if_clients_reached_the_former_one_and_are_sent_to_it(
        string before, string after, string? listened, bool expected)
    {
        Deploy(Reached(WebServer("web", 1), before));
        lab.Finish();
        Deploy(Reached(WebServer("web", 2, "hang"), after));
        lab.Pass(5);
        Assert.Equal(expected, ListenerRule.MustListen(lab.State, NewTask, listened is null ? [] : [listened]));
    }

    [Fact]
    public void A_further_replica_of_the_same_version_and_the_successor_of_a_standby_need_not_listen()
    {
        Deploy(WithRoute(WebServer("web", 1)));
        lab.Finish();
        lab.Scale("web", 2);
        lab.Pass(0);
        Assert.False(ListenerRule.MustListen(lab.State, NewTask, ["80/tcp"]));
        Report(NewTask, new() { State = TaskState.Running, PortMismatch = new() { Closed = ["80/tcp"], IsTotal = true } });
        Deploy(WithReplicas(WithRoute(WebServer("web", 2, "hang")), 2));
        lab.Pass(5);
        Assert.False(ListenerRule.MustListen(lab.State, NewTask, ["80/tcp"]));
    }

    [Theory]
    [InlineData("pause", DeployFailureAction.Pause, DeployState.Failed, UpdateState.Paused)]
    [InlineData("rollback", DeployFailureAction.Pause, DeployState.Failed, UpdateState.RollbackCompleted)]
    [InlineData("pause", DeployFailureAction.Rollback, DeployState.RolledBack, UpdateState.RollbackCompleted)]
    public void An_overdue_task_fails_its_update_and_the_old_tasks_serve_on(
        string action, DeployFailureAction onFailure, DeployState result, UpdateState update)
    {
        Deploy(WithReplicas(WithRoute(WebServer("web", 1)), 2));
        lab.Finish();
        var next = WithReplicas(WithRoute(WebServer("web", 2, "hang")), 2);
        next = next with { UpdateConfig = next.UpdateConfig! with { FailureAction = action } };
        lab.Apply(lab.Request(new() { Services = [next], OnFailure = onFailure }));
        lab.Pass(120);
        Report(NewTask, new() { State = TaskState.Starting, Err = Observed, Cause = ProblemTypes.TaskNeverListens.Code });
        Assert.Equal(result, lab.Finish(maxSeconds: 30));
        lab.Pass(10);
        Assert.Equal(("1 1", update), (lab.Serving("web"), lab.Service("web").UpdateStatus!.State));
        Assert.EndsWith(Observed, lab.Status.Failure!.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec[] Reached(ServiceSpec web, string by) => by.Split('/') switch
    {
        ["route"] => [WithRoute(web)],
        ["needed"] => [web, WebServer("front", 1, "serve web:80")],
        [var port, var protocol] =>
        [
            web with
            {
                EndpointSpec = new()
                {
                    Ports = [new() { TargetPort = int.Parse(port, null), PublishedPort = 8080, Protocol = protocol }],
                },
            },
        ],
        _ => [web],
    };

    private void Deploy(params ServiceSpec[] services) => Assert.Null(lab.Apply(lab.Request(new() { Services = services })).Refusal);

    private void Report(ServiceTask task, ServiceTaskStatus status) => lab.Apply(
        new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status with { Timestamp = lab.Now } }])]) { At = lab.Now });
}
