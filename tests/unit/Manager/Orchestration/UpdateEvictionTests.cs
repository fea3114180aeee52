using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>Updates of services that lack the capacity for all of their tasks.</summary>
public sealed class UpdateEvictionTests
{
    private readonly Scene scene = new();
    private ServiceId id;

    public static TheoryData<string, ulong> Orders =>
        new() { { "stop-first", 1 }, { "start-first", 1 }, { "stop-first", 0 }, { "start-first", 2 } };

    [Theory]
    [MemberData(nameof(Orders))]
    public void A_replica_without_a_place_does_not_keep_the_others_from_the_new_version(string order, ulong parallelism)
    {
        Run(Sized(450, 4) with { UpdateConfig = new() { Order = order, Parallelism = parallelism, Monitor = TimeSpan.FromSeconds(1) } });
        Assert.Equal(2, Running("web:1"));
        Change("web:2");
        Assert.Equal((2, 0), (Running("web:2"), Running("web:1")));
        Assert.Equal(2, scene.Tasks.Count(t => t.Status.State == TaskState.Pending && Image(t) == "web:2"));
        Assert.Equal(UpdateState.Completed, Status.State);
        Assert.Null(
            scene.Do(new UpdateService(id, scene.State.Services[id].Version.Index, scene.State.Services[id].Spec, Rollback: true)
            {
                At = scene.Now,
            }).Outcome.Refusal);
        Proceed(() => { });
        Assert.Equal((2, UpdateState.RollbackCompleted), (Running("web:1"), Status.State));
    }

    [Fact]
    public void It_holds_for_a_history_limit_of_one_too_and_one_task_moves_at_a_time()
    {
        scene.Do(new UpdateSwarm(scene.State.Swarm!.Version.Index, new() { Orchestration = new() { TaskHistoryRetentionLimit = 1 } })
        {
            At = scene.Now,
        });
        Run(Sized(200, 6) with { UpdateConfig = new() { Parallelism = 1, Monitor = TimeSpan.FromSeconds(1) } });
        Assert.Equal(5, Running("web:1"));
        Change("web:2", () => Assert.InRange(Running("web:1") + Running("web:2"), 4, 5));
        Assert.Equal((5, UpdateState.Completed), (Running("web:2"), Status.State));
    }

    [Theory]
    [InlineData("stop-first")]
    [InlineData("start-first")]
    public void A_version_that_fits_nowhere_stops_no_task_and_the_status_says_why(string order)
    {
        Run(Scene.Spec("web", 3) with { UpdateConfig = new() { Order = order, Parallelism = 1 } });
        scene.Update(
            id, s => s with { TaskTemplate = s.TaskTemplate with { Placement = new() { Constraints = ["node.labels.no==such"] } } });
        Proceed(() => { });
        Assert.Equal(3, Running("web:1"));
        Assert.Equal(UpdateState.Updating, Status.State);
        Assert.StartsWith("update waits for a node for web.1 (no suitable node (scheduling constraints not satisfied on 1 node",
            Status.Message, StringComparison.Ordinal);
        Change("web:2");
        Assert.Equal(UpdateState.Updating, Status.State);
        scene.Update(id, s => s with { TaskTemplate = s.TaskTemplate with { Placement = new() } });
        Proceed(() => { });
        Assert.Equal((3, UpdateState.Completed), (Running("web:2"), Status.State));
    }

    [Fact]
    public void A_version_that_needs_more_resources_than_one_task_frees_gets_them_from_the_next()
    {
        Run(Sized(330, 3) with { UpdateConfig = new() { Parallelism = 1 } });
        scene.Update(id, s => Scene.WithImage(Sized(500, 3), "web:2") with { UpdateConfig = s.UpdateConfig });
        Proceed(() => Assert.True(Running("web:1") + Running("web:2") >= 1));
        Assert.Equal((2, 0), (Running("web:2"), Running("web:1")));
        Assert.Contains("insufficient resources on 1 node", Status.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_message_of_an_update_does_not_stop_a_task()
    {
        Run(Sized(330, 3) with { UpdateConfig = new() { Parallelism = 1 } });
        scene.Update(id, s => Scene.WithImage(Sized(500, 3), "web:2") with { UpdateConfig = s.UpdateConfig });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        Assert.Contains(scene.Tasks, t => t.Status is { State: TaskState.Pending, Err: not null });
        Assert.Equal((0, 3), (CountEvictions("update waits for a node for web.1 (no suitable node)"), Running("web:1")));
        scene.Advance(3);
        Assert.NotEqual(0, CountEvictions("any other text"));

        int CountEvictions(string message)
        {
            var service = scene.State.Services[id] with { UpdateStatus = Status with { Message = message } };
            var state = scene.State with { Services = scene.State.Services.SetItem(id, service) };
            return ReferenceChecks.FullPass(state, scene.Now).Commands.OfType<SetDesiredStates>().Count();
        }
    }

    [Theory]
    [InlineData("a port of the host")]
    [InlineData("one replica a node")]
    [InlineData("a global service")]
    public void Start_first_without_capacity_for_both_stops_the_old_task_first_and_says_why(string what)
    {
        var spec = Scene.Spec("web") with { UpdateConfig = new() { Order = "start-first", Monitor = TimeSpan.FromSeconds(1) } };
        if (what == "one replica a node")
            spec = spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } };
        else
            spec = Scene.Publishing(spec, new PortConfig { TargetPort = 80, PublishedPort = 8080, PublishMode = "host" });
        if (what == "a global service")
            spec = spec with { Mode = new() { Global = new() } };
        Run(spec);
        var messages = new HashSet<string?>();
        Change("web:2", () =>
        {
            messages.Add(Status.Message);
            Assert.True(
                scene.Tasks.Count(
                    t => t is { DesiredState: TaskState.Running, Status.State: >= TaskState.Assigned and <= TaskState.Running }) <= 1,
                "both run");
        });
        Assert.Equal((1, UpdateState.Completed), (Running("web:2"), Status.State));
        Assert.Contains(
            messages,
            m => m?.Contains("an old task stops before the new one starts, because there is no room for both: no suitable node",
                StringComparison.Ordinal)
                ?? false);
    }

    [Fact]
    public void Start_first_with_capacity_on_another_node_still_starts_first()
    {
        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Now });
        Run(Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80, PublishedPort = 8080, PublishMode = "host" }) with
        {
            UpdateConfig = new() { Order = "start-first" },
        });
        Change("web:2", () => Assert.True(Running("web:1") + Running("web:2") >= 1));
        Assert.Equal(1, Running("web:2"));
    }

    [Theory]
    [InlineData(RestartCondition.None)]
    [InlineData(RestartCondition.OnFailure)]
    public void One_shot_tasks_that_end_well_complete_an_update(RestartCondition condition)
    {
        var template = Scene.Spec("once").TaskTemplate with { RestartPolicy = new() { Condition = condition } };
        id = scene.Create(Scene.Spec("once", 2) with { TaskTemplate = template });
        Finish();
        scene.Update(id, s => Scene.WithImage(s, "web:2"));
        for (var i = 0; i < 6; i++)
            Finish();
        Assert.Equal(UpdateState.Completed, Status.State);
        Assert.Equal(2, scene.Tasks.Count(t => Image(t) == "web:2" && t.Status.State == TaskState.Complete));

        void Finish()
        {
            scene.Settle();
            scene.Obey();
            scene.Settle();
            foreach (var task in scene.Tasks.Where(t => t.Status.State == TaskState.Running))
                scene.Report(task, TaskState.Complete);
            scene.Advance(1);
            scene.Settle();
        }
    }

    private UpdateStatus Status => scene.State.Services[id].UpdateStatus!;

    private int Running(string image) =>
        scene.Tasks.Count(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running } && Image(t) == image);

    private static string Image(ServiceTask task) => task.Spec.ContainerSpec!.Image;

    private static ServiceSpec Sized(long mebibytes, ulong replicas) => Scene.Spec("web", replicas) with
    {
        TaskTemplate = Scene.Spec("web").TaskTemplate with { Resources = new() { Reservations = new() { MemoryBytes = mebibytes << 20 } } },
    };

    private void Run(ServiceSpec spec)
    {
        id = scene.Create(spec);
        Proceed(() => { });
        scene.Advance(60);
        scene.Settle();
    }

    private void Change(string image, Action? check = null)
    {
        Assert.Null(scene.Update(id, s => Scene.WithImage(s, image)).Refusal);
        Proceed(check ?? (() => { }));
    }

    private void Proceed(Action check)
    {
        for (var i = 0; i < 60; i++)
        {
            scene.Settle();
            check();
            scene.Obey();
            scene.Advance(1);
        }

        scene.Settle();
    }
}
