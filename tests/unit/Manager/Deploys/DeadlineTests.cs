using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class DeadlineTests
{
    private readonly StackLab lab = new();

    [Fact]
    public void A_global_service_on_no_node_fails_its_deploy_and_is_a_problem()
    {
        var typo = StackLab.WebServer("web", 1) with { Mode = new() { Global = new() } };
        Deploy(typo with { TaskTemplate = typo.TaskTemplate with { Placement = new() { Constraints = ["node.labels.wbe==true"] } } });

        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.Equal("app_web: no active node satisfies its constraints (node.labels.wbe==true) and its platform", lab.Status.Failure!.Message);
        lab.Finder.Report();
        lab.Pass(11);
        Assert.Equal("ServiceWithoutNode", Assert.Single(lab.Finder.Report().Problems).Code);
    }

    [Fact]
    public void A_global_service_does_not_fail_while_a_slow_leader_has_not_created_its_tasks()
    {
        var scene = new Scene(nodes: 2);
        var id = scene.Create(Scene.Spec("agent") with { Mode = new() { Global = new() } });
        scene.Advance(15);
        var service = scene.State.Services[id] with { ServiceStatus = new ServiceStatuses(scene.State).For(scene.State.Services[id]) };

        Assert.Equal(VerdictState.Progressing, new ServiceProblems(new()).Judge(scene.State, service, scope: null, scene.Now).State);
    }

    [Fact]
    public void A_wait_that_no_rule_ends_is_listed_with_its_deadline_and_fails_at_it()
    {
        Deploy(StackLab.WebServer("web", 1, "hang"));
        lab.Pass(590);
        var operation = Assert.Single(lab.Finder.ListOperations());
        Assert.Equal((OperationKind.Deploy, "app", "alice", false), (operation.Kind, operation.Subject, operation.By, operation.IsStalled));
        Assert.InRange((operation.Deadline!.Value - lab.Now).TotalSeconds, 9, 13);

        lab.Pass(15);

        Assert.Equal(DeployState.Failed, lab.Status.State);
        Assert.Matches("^app_web: it has made no progress for 10m1s: task .* is starting$", lab.Status.Failure!.Message);
        Assert.Equal("ServiceStalled", Assert.Single(lab.Finder.Report().Problems).Code);
        Assert.Empty(lab.Finder.ListOperations());
    }

    [Fact]
    public void A_job_that_runs_is_progress_also_for_those_that_wait_for_it()
    {
        Deploy(
            StackLab.Job("import", 1, "work 700 0"),
            StackLab.WebServer("web", 1, "serve", StackLab.Needs("import", DependencyCondition.Completed)));

        lab.Pass(690);

        Assert.Equal(DeployState.Done, lab.Finish());
    }

    [Fact]
    public void A_service_that_has_failed_the_first_deploy_fails_the_next_one_although_it_is_unchanged()
    {
        Deploy(StackLab.WebServer("web", 1, "crash"));
        Assert.Equal(DeployState.Failed, lab.Finish());

        Deploy(StackLab.WebServer("web", 1, "crash"), StackLab.WebServer("db", 1));

        Assert.Equal((DeployState.Failed, "app_web"), (lab.Finish(), lab.Status.Failure?.Service));
    }

    [Fact]
    public void A_move_without_progress_is_stalled_after_its_deadline_and_each_byte_renews_that()
    {
        var deadlines = new VolumeDeadlines();
        var volume = new OwnedVolume
        {
            Name = "data", Id = "v", Epoch = 1, Primary = new("a"), Origin = new() { Kind = VolumeOriginKind.Existing },
            Move = new() { Number = 1, Target = new("b") },
        };
        var copying = volume with { Status = new() { Move = new() { Number = 1, CopiedBytes = 1 } } };

        bool[] stalled = [IsStalled(volume, 0), IsStalled(copying, 9), IsStalled(copying, 18), IsStalled(copying, 19)];

        Assert.Equal([false, false, false, true], stalled);

        bool IsStalled(OwnedVolume seen, int minutes) => deadlines.Observe(seen, lab.Now.AddMinutes(minutes))!.IsStalled;
    }

    private void Deploy(params ServiceSpec[] services) => Assert.Null(lab.Apply(lab.Request(new() { Services = services })).Refusal);
}
