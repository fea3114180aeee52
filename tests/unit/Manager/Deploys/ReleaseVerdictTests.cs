using Orchestrator.Manager.Deploys;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class ReleaseVerdictTests
{
    private readonly StackLab lab = new(nodes: 2);

    [Fact]
    public async Task A_release_whose_requests_fail_is_no_target_also_after_the_problem_and_the_leader_have_gone()
    {
        Deploy(1);
        Deploy(2);
        FailRequests();
        EndFinding();
        await lab.ChangeLeaderAsync();
        lab.JudgeReleases();
        Deploy(3);
        Assert.Equal("worked failed worked", Verdicts());
        Assert.Equal("1", RollBack());
    }

    [Fact]
    public void A_failed_deploy_goes_back_to_the_release_that_has_served()
    {
        Deploy(1);
        Deploy(2);
        FailRequests();
        Assert.Equal((DeployState.RolledBack, "1"), (Deploy(3, "crash"), lab.Serving("web")));
    }

    [Fact]
    public void A_failed_deploy_still_goes_back_if_no_release_has_served()
    {
        Deploy(1);
        FailRequests();
        Assert.Equal("failed", Verdicts());
        Assert.Equal((DeployState.RolledBack, "1"), (Deploy(2, "crash"), lab.Serving("web")));
    }

    [Fact]
    public void A_program_that_crashes_after_the_monitor_period_fails_its_release()
    {
        Deploy(1);
        Assert.Equal(DeployState.Done, Deploy(2, "work 20 1"));
        for (var second = 0; second < 150; second++)
        {
            lab.Pass(1);
            lab.JudgeReleases();
        }

        Assert.Equal("worked failed", Verdicts());
    }

    [Fact]
    public void A_scaling_shares_the_verdict_and_a_restart_that_helps_has_worked()
    {
        Deploy(1);
        Deploy(2);
        lab.Scale("web", 2);
        FailRequests();
        EndFinding();
        lab.Restart("web");
        lab.Pass(30);
        lab.JudgeReleases();
        Assert.Equal("worked failed failed worked", Verdicts());
    }

    [Fact]
    public void The_errors_of_the_update_itself_do_not_count()
    {
        Deploy(1);
        Deploy(2);
        lab.Apply(new SetFailingRequests(lab.Service("web").Id, new(lab.Now, 100, null)) { At = lab.Now });
        lab.JudgeReleases("web");
        lab.Pass(30);
        lab.JudgeReleases();
        Assert.Equal("worked worked", Verdicts());
    }

    [Fact]
    public void A_problem_during_the_loss_of_a_node_does_not_count()
    {
        Deploy(1);
        Deploy(2);
        var other = lab.State.Nodes.Keys.Single(id => lab.State.Tasks.OnNode(id).All(task => !IsWeb(task)));
        lab.Apply(new SetNodeState(other, NodeState.Down, "silent", lab.Now) { At = lab.Now });
        FailRequests();
        Assert.Equal("worked worked", Verdicts());

        static bool IsWeb(ServiceTask task) => task is { ServiceName: "app_web", IsServing: true };
    }

    [Fact]
    public void A_problem_of_a_service_that_the_release_has_not_changed_does_not_count()
    {
        Deploy(1);
        Deploy(2);
        FailRequests("db");
        Assert.Equal("worked worked", Verdicts());
    }

    [Fact]
    public void A_release_that_has_served_for_an_hour_keeps_its_verdict()
    {
        Deploy(1);
        Deploy(2);
        lab.Skip(ReleaseVerdictPlan.TrialTime);
        FailRequests();
        Assert.Equal("worked worked", Verdicts());
    }

    [Fact]
    public void A_release_that_runs_for_a_day_without_the_problem_has_worked_after_all()
    {
        Deploy(1);
        Deploy(2);
        FailRequests();
        lab.JudgeReleases();
        lab.Skip(WatchedReleases.RecoveryTime);
        lab.JudgeReleases();
        EndFinding();
        Assert.Equal("worked failed", Verdicts());
        lab.Skip(WatchedReleases.RecoveryTime);
        lab.JudgeReleases();
        Assert.Equal("worked worked", Verdicts());
    }

    [Fact]
    public void A_deploy_fails_if_no_proxy_can_open_the_port_of_its_route()
    {
        var held = new NodeCondition { Type = ConditionTypes.ProxyFailing, Subject = "443/tcp", Message = "nginx has port 443" };
        var nodes = lab.State.Nodes.Values.ToList();
        lab.Apply(new RegisterNode(nodes[0].Id, nodes[0].Description!, "") { At = lab.Now, Conditions = [held] });
        Assert.Equal(DeployState.Done, DeployRouted(1));
        lab.Apply(new RegisterNode(nodes[1].Id, nodes[1].Description!, "") { At = lab.Now, Conditions = [held] });
        Assert.Equal(DeployState.Failed, DeployRouted(2));
        Assert.Equal("app_web: no node can open the proxy's ports for its routes", lab.Status.Failure!.Message);
        Assert.NotNull(Assert.Single(lab.Finder.Report().Problems, problem => problem.Type == ProblemTypes.PortsBlocked).CausedBy);

        DeployState DeployRouted(int version)
        {
            Assert.Null(lab.Apply(lab.Request(new() { Services = [WithRoute(WebServer("web", version))] })).Refusal);
            return lab.Finish();
        }
    }

    private DeployState Deploy(int version, string program = "serve")
    {
        var file = new StackSpec { Services = [WebServer("web", version, program), WebServer("db", 0)] };
        Assert.Null(lab.Apply(lab.Request(file with { OnFailure = DeployFailureAction.Rollback })).Refusal);
        return lab.Finish();
    }

    private void FailRequests(string name = "web")
    {
        lab.Apply(new SetFailingRequests(lab.Service(name).Id, new(lab.Now, 100, null)) { At = lab.Now });
        lab.Pass(20);
        lab.JudgeReleases(name);
    }

    private void EndFinding() => lab.Apply(new SetFailingRequests(lab.Service("web").Id, null) { At = lab.Now });

    private string RollBack()
    {
        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal(DeployState.RolledBack, lab.Finish());
        return lab.Serving("web");
    }

    private string Verdicts() =>
        string.Join(' ', VersionVerdicts.Read(lab.State, Stack).Revisions.Select(revision => revision.Stamp.Verdict?.ToWireName()));
}
