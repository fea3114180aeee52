using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class DeployStateTests
{
    private readonly StackLab lab = new();

    [Fact]
    public void With_on_failure_rollback_one_failing_service_takes_all_back_and_removes_the_new_ones()
    {
        Deploy(DeployFailureAction.Rollback, Migration(1), WebServer("web", 1), WebServer("worker", 1), WebServer("old", 1));
        Assert.Equal(DeployState.RolledBack,
            Deploy(DeployFailureAction.Rollback, Migration(2), WebServer("web", 2), WebServer("worker", 2, "crash"), WebServer("new", 2)));
        lab.Pass(5);
        Assert.Equal(("1", "1", "1"), (lab.Serving("web"), lab.Serving("worker"), lab.Serving("old")));
        Assert.Null(lab.Service("new"));
        Assert.Single(lab.Started, "migrate:1");
        var stamp = lab.State.StackHistories[Stack].Revisions[^1].Stamp;
        Assert.Equal((3, RevisionCause.AutomaticRollback, 1), (stamp.Number, stamp.Cause, stamp.RestoredNumber));
        Assert.Equal(
            "it was rolled back: app_worker: task: non-zero exit (1)", Assert.Single(lab.Finder.Report().Problems).Rendered().Message);
        Assert.Equal(["The deploy of app has failed, and all services were rolled back to version 1."], LastLines());
    }

    [Fact]
    public void Without_it_the_last_lines_name_each_service_s_version_and_only_the_stack_s_rollback()
    {
        var two = new ServiceMode { Replicated = new() { Replicas = 2 } };
        Deploy(null, WebServer("web", 1) with { Mode = two }, WebServer("worker", 1), WebServer("db", 1));
        var web = WebServer("web", 2, "crash") with
        {
            Mode = two, UpdateConfig = new() { Parallelism = 1, Delay = TimeSpan.FromSeconds(10) },
        };
        Assert.Equal(DeployState.Failed, Deploy(null, web, WebServer("worker", 2), WebServer("db", 1)));
        while (lab.Serving("web") != "1" || lab.Serving("worker") != "2")
            lab.Pass(1);
        Assert.Equal(
            [
                "The deploy of app from version 1 to 2 has failed:", "  app_web     runs version 1 (1 task)",
                "  app_worker  runs version 2 (1 task)", "To roll back all services: orch stack rollback app",
            ],
            LastLines());
        Assert.Equal("orch stack rollback app", lab.Finder.Report().Problems.Single(p => p.Code == "UpdateFailed").Rendered().Command);
    }

    [Fact]
    public void A_rollback_skips_the_failed_deploys_before_it()
    {
        Deploy(null, WebServer("web", 1), WebServer("worker", 1));
        Deploy(null, WebServer("web", 2, "crash"), WebServer("worker", 2));
        Deploy(null, WebServer("web", 3, "crash"), WebServer("worker", 2));
        Assert.Equal("To roll back all services: orch stack rollback app --to 1", LastLines()[^1]);
        Assert.Equal(DeployState.RolledBack, Deploy(DeployFailureAction.Rollback, WebServer("web", 4, "crash"), WebServer("worker", 2)));
        Assert.Equal(("1", "1"), (lab.Serving("web"), lab.Serving("worker")));
    }

    [Fact]
    public void A_first_deploy_that_fails_keeps_its_services()
    {
        Assert.Equal(DeployState.Failed, Deploy(DeployFailureAction.Rollback, WebServer("web", 1, "crash"), WebServer("db", 1)));
        Assert.Equal("1", lab.Serving("db"));
    }

    [Fact]
    public void A_deploy_that_waits_for_an_unchanged_service_that_is_down_fails_and_frees_the_stack()
    {
        var db = WebServer("db", 1) with
        {
            TaskTemplate = WebServer("db", 1).TaskTemplate with { Placement = new() { Constraints = ["node.labels.disk!=broken"] } },
        };
        Deploy(null, WebServer("web", 1, "serve", Needs("db")), db);
        var node = lab.State.Nodes.Values.Single();
        var labels = new Dictionary<string, string> { ["disk"] = "broken" };
        lab.Apply(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = labels }) { At = lab.Now });
        lab.Pass(60);
        Assert.Equal(
            (DeployState.Failed, "app_db"), (Deploy(null, WebServer("web", 2, "serve", Needs("db")), db), lab.Status.Failure!.Service));
    }

    [Fact]
    public void A_new_service_is_monitored_before_the_deploy_is_done()
    {
        Deploy(null, WebServer("web", 1));
        Assert.Equal(DeployState.RolledBack, Deploy(DeployFailureAction.Rollback, WebServer("web", 2), WebServer("new", 2, "work 3 1")));
    }

    [Fact]
    public void A_failed_deploy_is_done_when_its_update_is_resumed_and_works()
    {
        Deploy(null, WebServer("web", 1));
        lab.Apply(lab.Request(new() { Services = [WebServer("web", 2)] }));
        while (lab.Serving("web") != "2")
            lab.Pass(1);
        lab.Report(lab.State.Tasks.OfService(lab.Service("web").Id).Single(t => t.Status.State == TaskState.Running), TaskState.Failed);
        Assert.Equal(DeployState.Failed, lab.Finish());
        lab.Apply(new ControlUpdate(lab.Service("web").Id, UpdateAction.Resume) { At = lab.Now });
        lab.Pass(20);
        Assert.Equal((DeployState.Done, null), (lab.Status.State, lab.Status.Failure));
    }

    [Fact]
    public void A_migration_holds_the_stack_against_every_deploy_and_rollback()
    {
        Deploy(null, Migration(1), WebServer("web", 1));
        lab.Apply(lab.Request(new() { Services = [Migration(2, "work 30 0"), WebServer("web", 2)] }));
        lab.Pass(3);
        var next = lab.Request(new() { Services = [Migration(3), WebServer("web", 3)] }) with { IsExclusive = false };
        var problem = Assert.Single(lab.Apply(next).Refusal!.Problems);
        Assert.Equal(DeployStatus.HeldMember, problem.Member);
        Assert.Matches(@"^stack app is held by the deploy by alice of [\d :-]+ UTC \(migrating: app_migrate\): try again", problem.Message);
        Assert.Contains("not stopped half-way", lab.Apply(lab.Rollback(1)).Refusal!.Message, StringComparison.Ordinal);
        Assert.Equal(DeployState.Done, lab.Finish());
    }

    [Fact]
    public void An_update_holds_the_stack_only_against_a_deploy_that_would_rather_wait()
    {
        Deploy(null, WebServer("web", 1));
        lab.Apply(lab.Request(new() { Services = [WebServer("web", 2)] }));
        var next = lab.Request(new() { Services = [WebServer("web", 3)] });
        Assert.Equal(RefusalKind.Conflict, lab.Apply(next).Refusal!.Kind);
        Assert.Null(lab.Apply(next with { IsExclusive = false, By = "bob" }).Refusal);
        Assert.Equal("a later deploy by bob has taken over", lab.State.Deploys[Stack].Earlier[0].Failure!.Message);
        Assert.Equal((DeployState.Done, "3"), (lab.Finish(), lab.Serving("web")));
    }

    [Fact]
    public void A_deploy_that_has_waited_does_not_replace_one_that_was_requested_later()
    {
        Deploy(null, WebServer("web", 1));
        DeployStack Waiting(int version, int seconds) =>
            lab.Request(new() { Services = [WebServer("web", version)] }) with { Waited = TimeSpan.FromSeconds(seconds) };
        Assert.Null(lab.Apply(Waiting(3, 2)).Refusal);
        Assert.StartsWith("a newer request has overtaken this deploy", lab.Apply(Waiting(2, 3)).Refusal!.Message, StringComparison.Ordinal);
        Assert.Equal(DeployStatus.HeldMember, lab.Apply(Waiting(4, 1)).Refusal!.Problems[0].Member);
    }

    [Theory]
    [InlineData(DeployFailureAction.Pause, DeployState.Failed)]
    [InlineData(DeployFailureAction.Rollback, DeployState.RolledBack)]
    public void A_failed_release_fails_again_when_it_is_deployed_again(DeployFailureAction onFailure, DeployState expected)
    {
        Deploy(onFailure, WebServer("web", 1));
        Assert.Equal(
            (expected, expected), (Deploy(onFailure, WebServer("web", 2, "crash")), Deploy(onFailure, WebServer("web", 2, "crash"))));
    }

    [Fact]
    public void A_canary_that_awaits_its_promotion_keeps_the_deploy_open_and_the_stack_free()
    {
        ServiceSpec Web(int version) => WebServer("web", version) with
        {
            Mode = new() { Replicated = new() { Replicas = 2 } }, Orch = new() { Canary = new() { Replicas = 1 } },
        };
        Deploy(DeployFailureAction.Rollback, Web(1), WebServer("worker", 1));
        lab.Apply(lab.Request(new() { Services = [Web(2), WebServer("worker", 2)], OnFailure = DeployFailureAction.Rollback }));
        lab.Pass(30);
        Assert.Equal((DeployState.Updating, true), (lab.Status.State, lab.Status.AwaitsOperator));
        lab.Report(lab.State.Tasks.OfService(lab.Service("web").Id).Single(task => VersionOf(task.Spec) == "2"), TaskState.Failed);
        Assert.Equal((DeployState.RolledBack, "1 1", "1"), (lab.Finish(), lab.Serving("web"), lab.Serving("worker")));
    }

    [Fact]
    public void Only_a_client_that_knows_on_failure_removes_it()
    {
        Deploy(DeployFailureAction.Rollback, WebServer("web", 1));
        lab.Apply(lab.Request(new() { Services = [WebServer("web", 2)] }) with { HoldsDependents = false });
        lab.Finish();
        Assert.Equal(DeployFailureAction.Rollback, StackApi.Inspect(lab.State, Stack).OnFailure);
        Deploy(null, WebServer("web", 3));
        Assert.Null(StackApi.Inspect(lab.State, Stack).OnFailure);
    }

    [Fact]
    public void A_stack_that_is_removed_during_its_migration_leaves_nothing()
    {
        lab.Apply(lab.Request(new() { Services = [Migration(1, "work 30 0"), WebServer("web", 1)] }));
        lab.Pass(3);
        lab.Apply(new RemoveStack(Stack) { At = lab.Now });
        lab.Pass(60);
        Assert.Equal((0, 0, 0), (lab.State.Services.Count, lab.State.Deploys.Count, lab.State.StackHistories.Count));
    }

    private DeployState Deploy(DeployFailureAction? onFailure, params ServiceSpec[] services)
    {
        Assert.Null(lab.Apply(lab.Request(new() { Services = services, OnFailure = onFailure, Prune = true })).Refusal);
        return lab.Finish();
    }

    private IReadOnlyList<string> LastLines() => DeployOutcomePlan.Describe(Stack, DeployApi.List(lab.State, Stack, isRedacted: false)[0]);
}
