using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>The occasions of a migration's run, and the things that may end it.</summary>
public sealed class MigrationRunTests
{
    private readonly StackLab lab = new(nodes: 2);

    public static TheoryData<string> Kinds => MigrationTests.Kinds;

    [Theory]
    [MemberData(nameof(Kinds))]
    public void It_runs_at_every_deploy_that_changes_anything_and_at_no_other(string kind)
    {
        Deploy(App(kind, 1));
        lab.Started.Clear();
        Assert.Equal(DeployState.Done, Deploy(App(kind, 1)));
        Assert.Empty(lab.Started);
        Assert.Equal(DeployState.Done, Deploy([.. App(kind, 1), WebServer("cache", 1)]));
        Assert.Equal(["migrate:1", "cache:1"], lab.Started);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void It_fails_its_deploy_at_its_timeout_and_the_next_deploy_runs_it_again(string kind)
    {
        Deploy(App(kind, 1));
        var file = App(kind, 2, "work 500 0").Select(spec => WithTimeout(spec, 20)).ToArray();
        Assert.Equal((DeployState.Failed, "app_migrate: it did not end within its timeout of 20s"), (Deploy(file), lab.Status.Failure!.Message));
        Assert.Equal(DeployState.Failed, Deploy(file));
        lab.Pass(5);
        Assert.Equal((2, "", "1"), (lab.Started.Count(name => name == "migrate:2"), lab.Serving("migrate"), lab.Serving("web")));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void One_that_lasts_is_a_problem_and_the_named_command_ends_it(string kind)
    {
        Deploy(App(kind, 1));
        lab.Apply(lab.Request(new() { Services = App(kind, 2, "work 5000 0") }));
        lab.Pass(70);
        Assert.Equal(("MigrationLasts", ProblemSeverity.Notice), Problem());
        lab.Pass(900);
        Assert.Equal((("MigrationLasts", ProblemSeverity.Warning), DeployState.Migrating), (Problem(), lab.Status.State));
        Assert.EndsWith("run \"orch service run --cancel app_migrate\"", lab.RollBack(1).Refusal!.Message, StringComparison.Ordinal);
        Assert.Null(lab.Apply(new CancelRun(lab.Service("migrate").Id) { At = lab.Now, By = "bob" }).Refusal);
        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.Contains("cancelled by bob", lab.Status.Failure!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void After_its_failure_it_has_the_failed_version_and_a_hotfix_does_not_wait_for_it(string kind)
    {
        Deploy(App(kind, 1));
        Assert.Equal(DeployState.Failed, Deploy(App(kind, 2, "work 2 1")));
        Assert.Equal("2", VersionOf(lab.Service("migrate").Spec.TaskTemplate));
        lab.Update("web", spec => spec with { TaskTemplate = WebServer("web", 7).TaskTemplate });
        lab.Pass(20);
        Assert.Equal("7", lab.Serving("web"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_drain_waits_with_it_and_with_its_database(string kind)
    {
        Deploy(App(kind, 1));
        lab.Apply(lab.Request(new() { Services = App(kind, 2, "work 60 0") }));
        lab.Pass(3);
        var nodes = lab.State.Tasks.Scan().Where(task => task is { ServiceName: "app_db", Status.State: TaskState.Running }).Select(task => task.NodeId).ToList();
        lab.Started.Clear();
        lab.SetAvailability(nodes[0], NodeAvailability.Drain);
        lab.SetAvailability(lab.State.Tasks.OfService(lab.Service("migrate").Id).Single(t => t.Status.State == TaskState.Running).NodeId, NodeAvailability.Drain);
        lab.Pass(50);
        Assert.Equal(("2", "0", false), (lab.Serving("migrate"), lab.Serving("db"), lab.Started.Contains("db:0")));
        lab.Pass(15);
        Assert.NotEqual(DeployState.Migrating, lab.Status.State);
        Assert.Null(lab.Status.Steps[0].Failure);
    }

    [Fact]
    public void A_shutdown_waits_for_it()
    {
        lab.Apply(lab.Request(new() { Services = [Migration(1, "work 30 0")] }));
        lab.Pass(3);
        var node = lab.State.Nodes[lab.State.Tasks.Scan().Single().NodeId];
        node = node with { Status = node.Status with { ShutdownAt = lab.Now } };
        Assert.False(StopReplyPlan.IsReady(lab.State, node, lab.Now));
        lab.Pass(30);
        Assert.True(StopReplyPlan.IsReady(lab.State, node, lab.Now));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void It_runs_by_itself_after_a_failover_to_older_data(string kind)
    {
        Deploy(App(kind, 1, hasData: true));
        lab.Started.Clear();
        lab.ReplaceData(VolumeOriginKind.Failover);
        lab.Pass(30);
        Assert.Single(lab.Started, "migrate:1");
        Assert.Null(lab.Service("migrate").Migration!.Due);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void After_a_restore_a_problem_names_it_and_the_same_file_runs_it(string kind)
    {
        Deploy(App(kind, 1, hasData: true));
        lab.Started.Clear();
        lab.ReplaceData(VolumeOriginKind.Restore);
        lab.Pass(30);
        Assert.DoesNotContain("migrate:1", lab.Started);
        var command = lab.Finder.Report().Problems.Single(problem => problem.Code == "MigrationOutdated").Rendered().Command;
        Assert.Equal(kind == "awaited service" ? "orch service restart app_migrate" : "orch service run app_migrate", command);
        Assert.Equal(DeployState.Done, Deploy(App(kind, 1, hasData: true)));
        Assert.Single(lab.Started, "migrate:1");
        Assert.DoesNotContain(lab.Finder.Report().Problems, problem => problem.Code == "MigrationOutdated");
    }

    [Theory]
    [InlineData(true, DeployState.Done)]
    [InlineData(false, DeployState.Failed)]
    public void A_dependency_that_is_down_blocks_it_only_if_the_file_states_it(bool isGuessed, DeployState expected)
    {
        var search = WebServer("search", 1);
        search = search with { TaskTemplate = search.TaskTemplate with { Placement = new() { Constraints = ["node.labels.a!=b"] } } };
        ServiceSpec[] File(int version) =>
            [Migration(version, "work 1 0", Needs("search") with { Optional = isGuessed }), WebServer("web", version), search];
        Deploy(File(1));
        var labels = new Dictionary<string, string> { ["a"] = "b" };
        foreach (var node in lab.State.Nodes.Values)
            lab.Apply(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = labels }) { At = lab.Now });
        lab.Report(lab.State.Tasks.OfService(lab.Service("search").Id).Single(task => task.IsServing), TaskState.Failed);
        lab.Pass(90);
        Assert.Equal(("", expected), (lab.Serving("search"), Deploy(File(2))));
        if (!isGuessed)
            Assert.EndsWith("No service was changed.", DeployOutcomePlan.Describe(Stack, lab.Status)[0], StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void It_and_every_job_get_no_health_check_from_their_image(string kind)
    {
        Deploy([.. App(kind, 1), Job("report", 1)]);
        var disabled = lab.State.Tasks.Scan().Select(task => new AssignedSpecs().Complete(lab.State, task))
            .Where(task => task.Spec.ContainerSpec!.Healthcheck?.Test is ["NONE"]);
        Assert.Equal(["app_migrate", "app_report"], disabled.Select(task => task.ServiceName).Order());
    }

    private static ServiceSpec WithTimeout(ServiceSpec spec, int seconds) =>
        spec.Name == "app_migrate" ? spec with { Orch = spec.Orch! with { Timeout = TimeSpan.FromSeconds(seconds) } } : spec;

    private static ServiceSpec[] App(string kind, int version, string program = "work 3 0", bool hasData = false)
    {
        var (job, database) = (Job("migrate", version, program, Needs("db")), hasData ? WithData(WebServer("db", 0)) : WebServer("db", 0));
        var awaiting = WebServer("web", version, "serve", Needs("migrate", DependencyCondition.Completed));
        return kind switch
        {
            "before-deploy" => [Migration(version, program, Needs("db")), WebServer("web", version), database],
            "awaited job" => [job, awaiting, database],
            _ => [WithReplicas(job, 1), awaiting, database],
        };
    }

    private (string Code, ProblemSeverity Severity) Problem() =>
        Assert.Single(lab.Finder.Report().Problems.Select(problem => (problem.Code, problem.Severity)));

    private DeployState Deploy(params ServiceSpec[] services)
    {
        Assert.Null(lab.Apply(lab.Request(new() { Services = services })).Refusal);
        return lab.Finish();
    }
}
