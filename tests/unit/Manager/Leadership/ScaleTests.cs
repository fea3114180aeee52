using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Leadership;

/// <summary>The control loop's work follows the change. These tests count tasks and turns, and use no clock.</summary>
public sealed class ScaleTests
{
    private readonly Counter reads = new();
    private Scene scene = new();

    public ScaleTests() => Begin(memory: 64L << 30);

    [Fact]
    public void One_more_replica_reads_as_many_tasks_beside_100_000_as_beside_1_000()
    {
        var small = ReadsForOneMore(1_000);
        Begin(memory: 64L << 30);

        Assert.InRange(small, 1, 50);
        Assert.Equal(small, ReadsForOneMore(99_999));

        long ReadsForOneMore(ulong replicas)
        {
            scene.Network("net");
            var id = scene.Create(Scene.On(Scene.Spec("web", replicas), "net"));
            Run();
            ReportRunning();
            Run();
            return Reads(() =>
            {
                scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = replicas + 1 } } });
                Run();
                var task = Assert.Single(scene.State.Tasks.InSlot(id, new((int)replicas + 1)));
                scene.Report(task, TaskState.Running, task.NodeId);
                Run();
            });
        }
    }

    [Fact]
    public void One_step_of_an_update_reads_as_many_tasks_in_a_service_of_5_000_as_in_one_of_50()
    {
        var small = ReadsForOneStep(50);
        Begin(memory: 64L << 30);

        Assert.Equal(small, ReadsForOneStep(5_000));

        long ReadsForOneStep(ulong replicas)
        {
            var id = scene.Create(Scene.Spec("web", replicas));
            Run();
            ReportRunning();
            scene.Advance(1);
            scene.Update(id, s => Scene.WithImage(s, "web:2"));
            Run();
            var first = scene.State.Tasks.InSlot(id, new(1));
            var count = Reads(() =>
            {
                scene.Report(first[0], TaskState.Shutdown);
                Run();
                scene.Report(first[1], TaskState.Running);
                Run();
            });
            Assert.Equal(2, scene.State.Tasks.InSlot(id, new(2)).Length);
            return count;
        }
    }

    [Fact]
    public void A_turn_is_bounded_and_a_small_service_is_placed_in_the_next_one_however_many_large_ones_are_busy()
    {
        for (var i = 0; i < 3; i++)
            scene.Create(Scene.Spec($"large-{i}", 100_000));
        Turn();
        Turn();
        Assert.Equal(2 * TurnLimits.MaxTasks, scene.State.Tasks.Count);
        Assert.All(scene.State.Services.Keys, id => Assert.InRange(scene.State.Tasks.IndexFor(id).Counts.All, 200, 400));

        var small = scene.Create(Scene.Spec("small"));
        Turn();

        Assert.Equal(TaskState.Assigned, Assert.Single(scene.State.Tasks.OfService(small)).Status.State);
    }

    [Fact]
    public void Long_explanations_make_a_turn_shorter_and_every_task_gets_its_own_in_the_end()
    {
        scene.Create(Constrained(Scene.Spec("web", 300), "node.labels.a==" + new string('x', 20_000)));

        var sizes = new List<int>();
        while (Turn() is { } turn)
            sizes.Add(EntryCodec.Write(default, turn).Length);

        Assert.InRange(sizes.Max(), 1, 512 << 10);
        Assert.All(scene.Tasks, t => Assert.StartsWith("no suitable node", t.Status.Err, StringComparison.Ordinal));
    }

    [Fact]
    public void Tasks_that_fit_nowhere_are_not_read_until_a_node_changes()
    {
        var blocked = scene.Create(Constrained(Scene.Spec("blocked", 5_000), "node.labels.disk==ssd"));
        Run();

        Assert.InRange(Reads(() =>
        {
            scene.Create(Scene.Spec("other"));
            Run();
        }), 1, 50);

        var node = scene.State.Nodes[new("node-2")];
        var labels = new Dictionary<string, string> { ["disk"] = "ssd" };
        scene.Do(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = labels }) { At = scene.Now });
        Run();
        Assert.Equal(5_000, scene.State.Tasks.IndexFor(blocked).LiveByNode[node.Id]);
    }

    [Fact]
    public void Services_that_an_older_release_stored_stop_growing_at_the_task_limit_and_go_on_when_one_is_removed()
    {
        Begin(memory: 128L << 20);
        var (first, second) = (scene.Create(Scene.Spec("first", 9_000)), scene.Create(Scene.Spec("second", 9_000)));
        Run();
        Assert.InRange(scene.State.Tasks.Count, TaskLimit.For(scene.State), TaskLimit.For(scene.State) + TurnLimits.MaxTasks);

        var small = scene.Create(Scene.Spec("small", 3));
        Run();
        Assert.Equal(3, scene.State.Tasks.IndexFor(small).Counts.All);

        scene.Do(new RemoveService(first) { At = scene.Now });
        Run();
        Report(scene.State.Tasks.OfService(first), TaskState.Shutdown);
        Run();
        Assert.Equal(9_000, scene.State.Tasks.IndexFor(second).Counts.All);
    }

    private static ServiceSpec Constrained(ServiceSpec spec, string constraint) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [constraint] } } };

    /// <param name="memory">The manager's.</param>
    private void Begin(long memory)
    {
        var state = new Scene(nodes: 10).State;
        var manager = state.Nodes[new("node-1")];
        manager = manager with { Description = manager.Description! with { Resources = new() { MemoryBytes = memory } } };
        scene = new(state with { Nodes = state.Nodes.SetItem(manager.Id, manager), Tasks = state.Tasks with { Reads = reads } });
    }

    private long Reads(Action work)
    {
        var before = reads.Value;
        work();
        return reads.Value - before;
    }

    private Turn? Turn()
    {
        var turn = new Turn(scene.Plan().Commands) { At = scene.Now };
        if (turn.Steps.Count == 0)
            return null;
        scene.Do(turn);
        return turn;
    }

    private void Run()
    {
        for (var turns = 0; Turn() is not null; turns++)
            Assert.InRange(turns, 0, 500);
    }

    private void ReportRunning() => Report(scene.State.Tasks.Scan(), TaskState.Running);

    private void Report(IEnumerable<ServiceTask> tasks, TaskState state) => scene.Do(
        new ReportTasks([.. tasks.Select(t => new NodeReport(t.NodeId, [new() { TaskId = t.Id, Status = new() { State = state } }]))])
        {
            At = scene.Now,
        });
}
