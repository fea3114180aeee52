using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class RollbackTargetTests
{
    private readonly StackLab lab = new();

    [Fact]
    public void A_rollback_passes_a_scaling_and_a_restart_and_keeps_their_effects()
    {
        Deploy(1);
        Deploy(2);
        Change(() => lab.Scale("web", 3));
        Change(() => lab.Restart("db"));
        Assert.Equal("release worked, release worked, scaling worked, restart worked", History());
        lab.Started.Clear();
        Assert.Equal("1 1 1", RollBack());
        Assert.DoesNotContain("db:0", lab.Started);
    }

    [Fact]
    public void A_rollback_passes_the_versions_that_have_failed()
    {
        Deploy(1);
        Deploy(2, "crash");
        Deploy(3);
        Assert.Equal("release worked, release failed, release worked", History());
        Assert.Equal("1", RollBack());
    }

    [Fact]
    public void A_second_rollback_goes_further_back_and_never_to_a_release_that_was_undone()
    {
        Deploy(1);
        Deploy(2);
        Deploy(3);
        Assert.Equal("2", RollBack());
        Deploy(4);
        Assert.Equal(("2", "1"), (RollBack(), RollBack()));
        Assert.StartsWith("stack app has no earlier release that worked", Assert.Throws<ApiException>(() => lab.RollBack()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rollback_that_is_typed_twice_in_a_hurry_goes_back_once()
    {
        Deploy(1);
        Deploy(2);
        Deploy(3);
        lab.RollBack();
        Assert.Equal("2", RollBack());
    }

    [Fact]
    public void After_a_deploy_that_was_rolled_back_a_rollback_stays_and_names_the_way_further_back()
    {
        Deploy(1);
        Deploy(2);
        Assert.Equal(DeployState.RolledBack, Deploy(3, "crash", DeployFailureAction.Rollback));
        Assert.EndsWith(
            "To go back further: orch stack rollback app --to 1",
            Assert.Single(lab.PlanRollback().Warnings),
            StringComparison.Ordinal);
        Assert.Equal(("2", "1"), (RollBack(), RollBack()));
    }

    [Fact]
    public async Task The_history_keeps_the_release_that_worked_through_any_number_of_failures_and_scalings()
    {
        Deploy(1);
        Deploy(2);
        foreach (var replicas in Enumerable.Range(0, 12))
            Change(() => lab.Scale("web", 2 + (replicas % 2)));
        foreach (var version in Enumerable.Range(3, 12))
            Deploy(version, "crash");
        await lab.ChangeLeaderAsync();
        Assert.Equal(10, lab.State.StackHistories[Stack].Revisions.Count);
        Assert.Equal(("2 2 2", "1 1 1"), (RollBack(), RollBack()));
    }

    [Fact]
    public void A_version_of_a_service_update_has_the_verdict_of_that_update()
    {
        Deploy(1);
        Change(() => lab.Update("web", _ => WebServer("web", 2, "crash")));
        Change(() => lab.Update("web", _ => WebServer("web", 3)));
        Assert.Equal("release worked, release failed, release worked", History());
        Assert.Equal("1", RollBack());
    }

    [Fact]
    public void A_scaling_leaves_a_failed_version_failed()
    {
        Deploy(1);
        Deploy(2, "crash");
        Change(() => lab.Scale("web", 2));
        Deploy(3);
        Assert.Equal("release worked, release failed, scaling failed, release worked", History());
        Assert.Equal("1", RollBack());
    }

    [Fact]
    public void A_version_of_the_present_release_is_named_for_its_scale()
    {
        Deploy(1);
        Change(() => lab.Scale("web", 3));
        Assert.Equal("1", RollBack(to: 1));
    }

    [Fact]
    public void A_rollback_takes_back_the_scale_of_a_deploy_that_has_failed()
    {
        Deploy(1);
        Assert.Equal(DeployState.Failed, Deploy(new StackSpec { Services = [WithReplicas(WebServer("web", 2, "crash"), 3), WebServer("db", 0)] }));
        Assert.Equal("1", RollBack());
    }

    [Fact]
    public void A_rollback_adds_a_deployer_s_constraints_to_the_services_that_it_changes()
    {
        Deploy(1);
        Deploy(2);
        Assert.Null(lab.Apply(lab.Rollback(1) with { Constraints = ["node.role==manager"] }).Refusal);
        Assert.Equal(["node.role==manager"], lab.Service("web").Spec.TaskTemplate.Placement!.Constraints);
        Assert.Null(lab.Service("db").Spec.TaskTemplate.Placement);
    }

    [Fact]
    public void A_deploy_that_began_before_one_that_changed_nothing_is_refused()
    {
        Deploy(1);
        lab.Pass(30);
        lab.Apply(new RepeatDeploy(Stack, TimeSpan.FromSeconds(1)) { At = lab.Now });
        var slow = lab.Request(new() { Services = [WebServer("web", 2)] }) with { Waited = TimeSpan.FromSeconds(20) };
        Assert.StartsWith("a newer request has overtaken this deploy", lab.Apply(slow).Refusal!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_clock_that_was_set_back_refuses_no_deploy()
    {
        Deploy(1);
        var request = lab.Request(new() { Services = [WebServer("web", 2)] });
        Assert.Null(lab.Apply(request with { At = request.At.AddHours(-1), Waited = TimeSpan.FromSeconds(1) }).Refusal);
    }

    [Fact]
    public void A_repeated_deploy_resumes_the_update_that_an_outside_cause_has_paused()
    {
        var file = new StackSpec { Services = [WithReplicas(WebServer("web", 2), 2)] };
        Deploy(new StackSpec { Services = [WithReplicas(WebServer("web", 1), 2)] });
        lab.Apply(lab.Request(file));
        CrashWhenItServes("2");
        Assert.Equal(DeployState.Failed, lab.Finish());
        lab.Pass(20);
        Assert.Equal((DeployState.Done, "2 2"), (Deploy(file), lab.Serving("web")));
        Assert.Equal("release worked, release worked", History());
    }

    [Fact]
    public void A_repeated_deploy_starts_a_new_service_that_has_given_up()
    {
        var web = WebServer("web", 1);
        var template = web.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } };
        var file = new StackSpec { Services = [web with { TaskTemplate = template }] };
        lab.Apply(lab.Request(file));
        CrashWhenItServes("1");
        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.Equal((DeployState.Done, "1"), (Deploy(file), lab.Serving("web")));
    }

    private void CrashWhenItServes(string version)
    {
        while (!lab.Serving("web").Contains(version, StringComparison.Ordinal))
            lab.Pass(1);
        var tasks = lab.State.Tasks.OfService(lab.Service("web").Id);
        lab.Report(tasks.First(task => task.IsServing && VersionOf(task.Spec) == version), TaskState.Failed);
    }

    private DeployState Deploy(int version, string program = "serve", DeployFailureAction? onFailure = null) =>
        Deploy(new StackSpec { Services = [WebServer("web", version, program), WebServer("db", 0)], OnFailure = onFailure });

    private DeployState Deploy(StackSpec file)
    {
        Assert.Null(lab.Apply(lab.Request(file)).Refusal);
        return lab.Finish();
    }

    private void Change(Func<Orchestrator.Manager.State.Outcome> change)
    {
        Assert.Null(change().Refusal);
        lab.Pass(30);
    }

    private string RollBack(int? to = null)
    {
        Assert.Null(lab.RollBack(to).Refusal);
        Assert.Equal(DeployState.RolledBack, lab.Finish());
        lab.Pass(2);
        return lab.Serving("web");
    }

    private string History() => string.Join(", ", new HistoryPlan(lab.State).Describe(VersionVerdicts.Read(lab.State, Stack))
        .Select(entry => $"{entry.Kind?.ToWireName()} {entry.Verdict?.ToWireName()}"));
}
