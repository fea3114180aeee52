using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class DependencyTests
{
    private static readonly RestartPolicy Never = new() { Condition = RestartCondition.None };
    private readonly Scene scene = new();

    [Fact]
    public void A_dependant_is_prepared_and_starts_when_the_other_is_healthy()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db"));
        scene.Settle();
        var task = TaskOf(web);
        Assert.Equal(TaskState.Ready, task.DesiredState);
        Assert.Equal(TaskState.Assigned, task.Status.State);
        scene.Report(task, TaskState.Ready);
        var db = scene.Tasks.First(t => t.ServiceName == "db");
        scene.Report(db, TaskState.Starting);
        scene.Settle();
        Assert.Equal("waits for db to be healthy (db.1 is starting)", TaskOf(web).Status.Err);
        scene.Report(db, TaskState.Running);
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
    }

    [Fact]
    public void What_the_probe_of_the_other_printed_is_in_the_reason_to_wait()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db"));
        scene.Settle();
        scene.Report(TaskOf(web), TaskState.Ready);
        Report(scene.Tasks.First(t => t.ServiceName == "db"), TaskState.Starting, "health check: no answer");
        scene.Settle();
        Assert.Equal("waits for db to be healthy (db.1 is starting: health check: no answer)", TaskOf(web).Status.Err);
    }

    [Fact]
    public void Started_is_when_a_container_of_it_was_started()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db", DependencyCondition.Started));
        scene.Settle();
        var db = scene.Tasks.First(t => t.ServiceName == "db");
        scene.Report(db, TaskState.Starting);
        scene.Settle();
        Assert.Equal(TaskState.Ready, TaskOf(web).DesiredState);
        Report(db, TaskState.Starting, null, new TaskContainerStatus { ContainerId = "c", Pid = 7 });
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
    }

    [Fact]
    public void Completed_is_when_every_replica_ended_well()
    {
        var once = Scene.Spec("migrate", 2);
        scene.Create(once with { TaskTemplate = once.TaskTemplate with { RestartPolicy = Never } });
        var web = scene.Create(Needing("web", "migrate", DependencyCondition.Completed));
        scene.Settle();
        scene.Obey();
        scene.Report(TaskOf(web), TaskState.Ready);
        var parts = scene.Tasks.Where(t => t.ServiceName == "migrate").ToList();
        scene.Report(parts[0], TaskState.Complete);
        scene.Settle();
        Assert.StartsWith("waits for migrate to complete (", TaskOf(web).Status.Err, StringComparison.Ordinal);
        scene.Report(parts[1], TaskState.Complete);
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
    }

    [Fact]
    public void A_global_dependant_waits_too()
    {
        scene.Create(Scene.Spec("db"));
        var agent = scene.Create(Needing("agent", "db") with { Mode = new() { Global = new() } });
        scene.Settle();
        Assert.Equal(TaskState.Ready, TaskOf(agent).DesiredState);
        scene.Obey();
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(agent).DesiredState);
    }

    [Fact]
    public void A_missing_required_dependency_is_refused_and_an_optional_one_is_not()
    {
        Assert.Equal("service web depends on db, which does not exist", scene.Refused(Needing("web", "db"))!.Problems.Single().Message);
        Assert.Null(scene.Refused(Needing("web", "db", optional: true)));
        scene.Settle();
        Assert.Equal(TaskState.Running, scene.Tasks.Single().DesiredState);
    }

    [Fact]
    public void An_optional_dependency_that_fails_is_waited_for_no_more()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db", optional: true));
        scene.Settle();
        Assert.Equal(TaskState.Ready, TaskOf(web).DesiredState);
        scene.Report(scene.Tasks.First(t => t.ServiceName == "db"), TaskState.Failed);
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
    }

    [Theory]
    [InlineData(DependencyCondition.Started)]
    [InlineData(DependencyCondition.Healthy)]
    public void Nobody_waits_for_a_service_that_is_scaled_to_none(DependencyCondition condition)
    {
        scene.Create(Scene.Spec("nightly", replicas: 0));
        var web = scene.Create(Needing("web", "nightly", condition));
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
        scene.Obey();
        scene.Update(web, s => Scene.WithImage(s, "web:2"));
        scene.Settle();
        Assert.Contains(scene.Tasks, t => t.Spec.ContainerSpec!.Image == "web:2"); // nor does an update
    }

    [Fact]
    public void A_global_service_is_waited_for_only_where_some_node_may_run_it()
    {
        var agent = Scene.Spec("agent") with { Mode = new() { Global = new() } };
        scene.Create(
            agent with
            {
                Name = "nowhere", TaskTemplate = agent.TaskTemplate with { Placement = new() { Constraints = ["node.labels.gpu==yes"] } },
            });
        scene.Create(agent);
        var free = scene.Create(Needing("free", "nowhere"));
        var held = scene.Create(Needing("held", "agent"));
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(free).DesiredState);
        Assert.Equal(TaskState.Ready, TaskOf(held).DesiredState);
    }

    [Fact]
    public void Waiting_for_the_completion_of_what_is_always_started_again_is_refused()
    {
        scene.Create(Scene.Spec("migrate"));
        Assert.Contains("give it the restart condition none or on-failure",
            scene.Refused(Needing("web", "migrate", DependencyCondition.Completed))!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cycle_is_refused_with_its_path()
    {
        scene.Create(Scene.Spec("a"));
        scene.Create(Needing("b", "a"));
        scene.Create(Needing("c", "b"));
        var refused = scene.Update(
            scene.State.Services.Values.Single(s => s.Spec.Name == "a").Id, s => s with { Orch = Needing("a", "c").Orch }).Refusal;
        Assert.Equal("services wait for each other in a circle: a → c → b → a", refused!.Problems.Single().Message);
    }

    [Fact]
    public void A_cycle_is_found_wherever_it_is_and_only_then()
    {
        static Dictionary<string, IReadOnlyList<string>> Needs(params (string Name, string[] Targets)[] all) =>
            all.ToDictionary(a => a.Name, IReadOnlyList<string> (a) => a.Targets);
        Assert.Null(DependencyCycle.Find(Needs(("a", ["b", "c"]), ("b", ["d"]), ("c", ["d"]))));
        Assert.Equal(["b", "c", "b"], DependencyCycle.Find(Needs(("a", ["b"]), ("b", ["c"]), ("c", ["b"]))));
        Assert.Equal(["x", "x"], DependencyCycle.Find(Needs(("x", ["x"]))));
    }

    [Fact]
    public void A_chain_of_any_length_is_followed_to_its_end()
    {
        const int Length = 200_000; // recursion overflows the stack here, which ends every manager at this entry and again at each start
        var chain = Enumerable.Range(0, Length)
            .ToDictionary(i => $"s{i}", IReadOnlyList<string> (i) => i + 1 < Length ? [$"s{i + 1}"] : []);
        Assert.Null(DependencyCycle.Find(chain));
        chain[$"s{Length - 1}"] = ["s0"];
        Assert.Equal(Length + 1, DependencyCycle.Find(chain)!.Count);
    }

    /// <summary>Managers of release 0.1.0 apply the same entries, and walked the names by recursion.</summary>
    [Fact]
    public void The_cycle_found_is_the_one_that_a_recursive_walk_finds()
    {
        var random = new SeededRandom(7);
        for (var run = 0; run < 2000; run++)
        {
            var names = Enumerable.Range(0, 1 + random.Below(7)).Select(i => $"n{i}").ToArray();
            var needs = names.ToDictionary(
                n => n, IReadOnlyList<string> (_) => [.. names.Where(_ => random.Below(names.Length * 2) == 0),
                    .. random.Below(5) == 0 ? ["unknown"] : Array.Empty<string>()]);
            var free = new HashSet<string>();
            var found = names.Select(name => new List<string>()).Zip(names).FirstOrDefault(p => Walk(p.Second, p.First)).First;
            Assert.Equal(found?.Skip(found.IndexOf(found[^1])), DependencyCycle.Find(needs));

            bool Walk(string name, List<string> path)
            {
                if (free.Contains(name))
                    return false;
                var met = path.Contains(name);
                path.Add(name);
                if (met || (needs.GetValueOrDefault(name) ?? []).Any(next => Walk(next, path)))
                    return true;
                path.RemoveAt(path.Count - 1);
                free.Add(name);
                return false;
            }
        }
    }

    [Fact]
    public void An_update_that_says_nothing_of_dependencies_keeps_them_and_an_empty_word_takes_them_away()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db"));
        scene.Update(web, s => Scene.WithImage(s with { Orch = null }, "web:2"));
        Assert.Equal("db", scene.State.Services[web].Spec.Orch!.DependsOn.Single().Service);
        scene.Update(web, s => s with { Orch = new() });
        Assert.Null(scene.State.Services[web].Spec.Orch);
    }

    [Fact]
    public void Updates_of_a_stack_go_in_the_order_of_its_start()
    {
        var db = scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db"));
        Run();
        scene.Update(web, s => Scene.WithImage(s, "web:2"));
        scene.Update(db, s => Scene.WithImage(s, "db:2"));
        scene.Settle();
        Assert.StartsWith(
            "update waits for db to be updated (db.1 is ", scene.State.Services[web].UpdateStatus!.Message, StringComparison.Ordinal);
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
        Assert.Equal("web:1", TaskOf(web).Spec.ContainerSpec!.Image);
        for (var i = 0; i < 5; i++)
        {
            scene.Obey();
            scene.Settle();
        }

        Assert.Equal("web:2", TaskOf(web).Spec.ContainerSpec!.Image);
    }

    [Fact]
    public void A_dependant_with_restart_is_replaced_when_its_dependency_was_updated()
    {
        var db = scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db", restart: true));
        var other = scene.Create(Needing("other", "db"));
        Run();
        var (before, stays) = (TaskOf(web).Id, TaskOf(other).Id);
        scene.Update(db, s => Scene.WithImage(s, "db:2"));
        for (var i = 0; i < 10; i++)
        {
            scene.Settle();
            scene.Obey();
            scene.Advance(3);
        }

        Assert.Equal(UpdateState.Completed, scene.State.Services[db].UpdateStatus!.State);
        Assert.NotEqual(before, TaskOf(web).Id);
        Assert.Equal(TaskState.Running, TaskOf(web).Status.State);
        Assert.Equal(stays, TaskOf(other).Id);
        var after = TaskOf(web).Id;
        scene.Advance(3600);
        scene.Settle();
        Assert.Equal(after, TaskOf(web).Id);
    }

    [Fact]
    public void A_task_that_fails_is_followed_by_one_that_waits_again()
    {
        scene.Create(Scene.Spec("db"));
        var web = scene.Create(Needing("web", "db"));
        Run();
        scene.Report(scene.Tasks.First(t => t.ServiceName == "db"), TaskState.Failed);
        scene.Report(TaskOf(web), TaskState.Failed);
        scene.Settle();
        scene.Advance(6);
        scene.Settle();
        Assert.Equal(TaskState.Ready, TaskOf(web).DesiredState);
        scene.Obey();
        scene.Settle();
        Assert.Equal(TaskState.Running, TaskOf(web).DesiredState);
    }

    private static ServiceSpec Needing(
        string name, string other, DependencyCondition condition = DependencyCondition.Healthy, bool optional = false,
        bool restart = false) => Scene.Spec(name) with
        {
            Orch = new() { DependsOn = [new() { Service = other, Condition = condition, Optional = optional, Restart = restart }] },
        };

    private ServiceTask TaskOf(ServiceId service) =>
        scene.State.Tasks.Scan().Where(t => t.ServiceId == service).OrderBy(t => t.CreatedAt)
            .ThenBy(t => t.DesiredState <= TaskState.Running).Last();

    private void Run()
    {
        for (var i = 0; i < 3; i++)
        {
            scene.Settle();
            scene.Obey();
        }

        scene.Settle();
    }

    private void Report(ServiceTask task, TaskState state, string? error, TaskContainerStatus? container = null) =>
        scene.Do(new ReportTasks(
        [new(scene.State.Tasks[task.Id].NodeId,
            [new()
            {
                TaskId = task.Id, Status = new() { State = state, Timestamp = scene.Now, Err = error, ContainerStatus = container },
            }])])
        { At = scene.Now });
}
