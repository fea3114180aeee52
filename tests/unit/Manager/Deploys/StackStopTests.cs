using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class StackStopTests
{
    private static readonly ServiceSpec[] Services =
    [
        WithRoute(WithReplicas(WebServer("web", 1), 2)), WebServer("agent", 1) with { Mode = new() { Global = new() } },
        WithData(WebServer("db", 1)), Migration(1, "work 1 0", Needs("db")), WithReplicas(Job("seed", 1), 1),
        Job("minutely", 1) with { Orch = new() { Schedule = new() { Cron = "* * * * *" } } },
    ];

    private readonly StackLab lab = new(nodes: 2);

    public StackStopTests()
    {
        lab.Apply(lab.Request(new() { Services = Services }));
        lab.Finish();
        lab.Pass(10);
    }

    [Fact]
    public async Task A_stopped_stack_runs_nothing_has_only_a_notice_and_starts_as_it_was()
    {
        lab.Scale("web", 3);
        var version = lab.State.StackHistories[Stack].NewestNumber;
        Set(isStopped: true);
        await lab.ChangeLeaderAsync();
        lab.Started.Clear();
        lab.Pass(200);
        Assert.DoesNotContain(lab.State.Tasks.Scan(), task => !task.Status.State.IsTerminal());
        var notice = Assert.Single(lab.Finder.Report().Problems).Rendered();
        Assert.Equal(("stack app is stopped", "orch stack start app", false), (notice.Summary, notice.Command, notice.NeedsPerson));
        Assert.True(ServedRoutes.From(lab.State, lab.State.RouteIndex.ByService[lab.Service("web").Id]).IsInMaintenance);

        Set(isStopped: false);
        Assert.Equal(["agent:1", "agent:1", "db:1", "web:1", "web:1", "web:1"], lab.Started.Order());
        Assert.DoesNotContain(lab.Finder.Report().Problems, problem => problem.Code == notice.Code);
        Assert.Equal(version, lab.State.StackHistories[Stack].NewestNumber);
        lab.Pass(60);
        Assert.Single(lab.Started, "minutely:1");
    }

    [Fact]
    public void A_deploy_starts_exactly_the_services_that_it_names()
    {
        Set(isStopped: true);
        lab.Started.Clear();
        lab.Apply(lab.Request(new() { Services = [Services[2]] }));
        Assert.Equal((DeployState.Done, "db:1"), (lab.Finish(), Assert.Single(lab.Started)));
        lab.Apply(lab.Request(new() { Services = Services }));
        Assert.Equal((DeployState.Done, "migrate:1", "1 1"), (lab.Finish(), lab.Started[1], lab.Serving("web")));
    }

    [Fact]
    public void A_stop_ends_an_update_without_a_verdict_and_waits_for_a_migration()
    {
        lab.Apply(lab.Request(new() { Services = [WithRoute(WebServer("web", 2, "hang")), Migration(2, "work 9 0")] }));
        lab.Pass(3);
        Assert.Equal(DeployStatus.HeldMember, lab.Apply(new SetStackStopped(Stack, true) { At = lab.Now }).Refusal!.Problems[0].Member);
        lab.Pass(20);
        Set(isStopped: true);
        Assert.Equal((DeployState.Failed, true), (lab.Status.State, lab.Status.Failure!.IsTakenOver));
    }

    [Fact]
    public void Dependents_stop_first_and_databases_last() => Assert.Equal(
        ["app_front app_worker", "app_api", "app_db"],
        StopOrderPlan.Plan([WithData(WebServer("db", 1)), WebServer("front", 1, "serve", Needs("api")), WebServer("api", 1), WebServer("worker", 1)])
            .Select(wave => string.Join(' ', wave)));

    private void Set(bool isStopped)
    {
        Assert.Null(lab.Apply(new SetStackStopped(Stack, isStopped) { At = lab.Now }).Refusal);
        lab.Pass(4);
    }
}
