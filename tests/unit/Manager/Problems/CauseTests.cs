using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Problems;

/// <summary>Problems begin at outcomes, and one event is one problem.</summary>
public sealed class CauseTests
{
    [Fact]
    public void A_database_stands_for_the_services_that_name_it_and_is_announced_alone()
    {
        var scene = CrashWithDatabase("DATABASE_URL=postgres://app@db:5432/app");

        var problem = Assert.Single(scene.Problems);
        Assert.Equal("shop_db", problem.Subject);
        Assert.Contains("shop_api", Assert.Single(problem.Effects!), StringComparison.Ordinal);
        scene.Obey(400);
        Assert.Equal(["critical: service shop_db is down", "resolved: service shop_db is down"], scene.Lines);
    }

    [Fact]
    public void A_service_whose_name_is_only_a_part_of_a_word_is_no_cause() =>
        Assert.Equal(["shop_api", "shop_db"], CrashWithDatabase("DEBUG=pdb").Problems.Select(problem => problem.Subject));

    [Fact]
    public void A_service_that_still_fails_after_its_cause_has_ended_gets_its_own_problem()
    {
        var scene = CrashWithDatabase("DB_HOST=db");
        scene.RunFor(400, scene.Failing(task => task.ServiceId.Value == "shop_api"));
        Assert.Equal("shop_api", Assert.Single(scene.Problems).Subject);
    }

    [Fact]
    public void Services_that_name_each_other_have_one_problem()
    {
        var scene = new ProblemScene();
        scene.Create(InStack("a", "PEER=b"));
        scene.Create(InStack("b", "PEER=a"));
        scene.RunFor(200, scene.Failing(_ => true));
        Assert.Equal("shop_a", Assert.Single(scene.Problems).Subject);
    }

    [Fact]
    public void A_lost_node_is_as_severe_as_the_worst_that_it_brings_down()
    {
        var scene = new ProblemScene(nodes: 3);
        Faults.Deploy(scene, "orch.copies=0");
        scene.Lose(new("node-1"));
        scene.RunFor(300);

        var problem = Assert.Single(scene.Problems);
        Assert.Equal(("NodeDown", ProblemSeverity.Critical, 2), (problem.Code, problem.Severity, problem.Effects!.Count));
    }

    [Fact]
    public void A_task_that_never_starts_is_a_problem_although_it_has_no_error()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.Obey();
        scene.Update(web, spec => Scene.WithImage(spec, "web:2"));
        var hanging = scene.Reporting(task => task.Spec.ContainerSpec!.Image == "web:2", new() { State = TaskState.Starting });

        scene.RunFor(40, hanging);
        Assert.Empty(scene.Codes);
        scene.RunFor(60, hanging);
        Assert.Equal(("TaskNotStarted", ProblemSeverity.Critical), scene.Problems.Select(one => (one.Code, one.Severity)).Single());
    }

    [Fact]
    public void A_crash_every_twenty_minutes_is_a_problem_from_the_third_on_until_two_have_not_come()
    {
        var scene = new ProblemScene();
        scene.Create(Scene.Spec("web"));
        for (var crash = 0; crash < 3; crash++)
        {
            scene.Obey(1200);
            Assert.Empty(scene.Codes);
            scene.RunFor(5, scene.Failing(task => task.Status.State == TaskState.Running));
        }

        scene.Obey(2000);
        Assert.Equal(["TaskExited"], scene.Codes);
        scene.Obey(500);
        Assert.Empty(scene.Codes);
    }

    [Fact]
    public void A_fast_crash_loop_ends_within_a_minute_of_its_cause()
    {
        var scene = new ProblemScene();
        scene.Create(Scene.Spec("web"));
        scene.RunFor(40, scene.Failing(_ => true));
        Assert.Equal(["TaskExited"], scene.Codes);
        scene.Obey(70);
        Assert.Empty(scene.Codes);
    }

    [Fact]
    public void Failing_requests_are_the_effect_of_a_problem_of_the_tasks()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.RunFor(100, scene.Failing(_ => true, "killed", ProblemTypes.TaskOutOfMemory));
        scene.Do(new SetFailingRequests(web, new(scene.Scene.Now, 100, null)) { At = scene.Scene.Now });
        Assert.Equal(["TaskOutOfMemory"], scene.Codes);
    }

    [Fact]
    public void Failing_requests_name_a_dependency_that_runs_no_task()
    {
        var scene = new ProblemScene();
        scene.Create(InStack("redis") with { Mode = Scene.Spec("", 0).Mode });
        var web = scene.Create(InStack("web", "CACHE=redis://redis:6379"));
        scene.Obey();
        scene.Do(new SetFailingRequests(web, new(scene.Scene.Now, 100, null)) { At = scene.Scene.Now });
        Assert.Contains("it names service shop_redis, which runs no task", Assert.Single(scene.Problems).Line, StringComparison.Ordinal);
    }

    [Fact]
    public void Clocks_that_agree_with_each_other_blame_the_leaders()
    {
        var scene = new ProblemScene(nodes: 3);
        var skew = new NodeCondition { Type = ConditionTypes.ClockSkew, Message = "the clock is 90 s behind the leader's" };
        scene.Node.View = scene.Node.View with { Leader = new("node-1") };
        scene.Register(2, skew);
        scene.RunFor(100);
        Assert.Equal(("ClockSkew", "host-2"), scene.Problems.Select(problem => (problem.Code, problem.Subject)).Single());
        scene.Register(3, skew);
        scene.RunFor(100);
        Assert.Equal(("LeaderClockSkew", "host-1"), scene.Problems.Select(problem => (problem.Code, problem.Subject)).Single());
    }

    private static ProblemScene CrashWithDatabase(string variable)
    {
        var scene = new ProblemScene();
        scene.Create(InStack("db"));
        scene.Create(InStack("api", variable));
        scene.Obey();
        scene.RunFor(200, scene.Failing(_ => true));
        return scene;
    }

    private static ServiceSpec InStack(string name, params string[] variables) => Scene.Spec($"shop_{name}") with
    {
        Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["com.docker.stack.namespace"] = "shop" },
        TaskTemplate = new() { ContainerSpec = new() { Image = name, Env = variables } },
    };
}
