using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary>Placement by group gives the results of <see cref="ReferenceScheduler"/>.</summary>
public sealed class GroupPlacementTests
{
    private const int Seeds = 400;

    private static readonly DateTimeOffset Now = Scene.Start.AddSeconds(5);

    [Fact]
    public void Nodes_and_explanations_are_those_of_filtering_every_node_for_every_task()
    {
        var reasons = new HashSet<string>();
        var pinnedToDownNodes = 0;
        Assert.All(Enumerable.Range(0, Seeds), seed =>
        {
            var state = WithoutPreemption(new RandomCluster(seed).Build());
            var expected = new ReferenceScheduler(state, state.Tasks.Scan()).Place(Waiting(state), Now).ToList();

            var decision = SchedulePlan.Plan(state, Waiting(state), Now);

            var placed = expected.Where(e => e.Node is not null).Select(e => new TaskPlacement(e.Task.Id, e.Node!.Value)).ToList();
            Assert.Equal(
                SchedulePlan.FirstOfSharers(state, Waiting(state), placed),
                decision.Commands.OfType<PlaceTasks>().SelectMany(c => c.Tasks));
            Assert.Equal(
                expected.Where(e => e.Node is null && e.Reason != e.Task.Status.Err).Select(e => new TaskExplanation(e.Task.Id, e.Reason!)),
                decision.Commands.OfType<ExplainTasks>().SelectMany(c => c.Tasks).Select(found => found with { Cause = null }));
            Assert.Equal(expected.Min(e => VolumeAffinity.Find(state, e.Task, Now)?.Until), decision.WakeAt);
            reasons.UnionWith(expected.Select(e => e.Reason).OfType<string>());
            pinnedToDownNodes += decision.WakeAt is null ? 0 : 1;
        });

        // The seeds reach every filter.
        string[] words =
        [
            "not available", "insufficient", "constraints", "plugin", "platform", "host-mode", "IPsec", "addresses already",
            "max replicas", "its volume",
        ];
        Assert.All(words, word => Assert.Contains(reasons, reason => reason.Contains(word, StringComparison.Ordinal)));
        Assert.NotEqual(0, pinnedToDownNodes);
    }

    [Fact]
    public void Tasks_of_equal_groups_get_the_same_node_or_explanation()
    {
        var (tasks, groups) = (0, 0);
        Assert.All(Enumerable.Range(1, Seeds / 10), seed =>
        {
            var state = new RandomCluster(seed).Build();
            foreach (var group in Waiting(state).GroupBy(task => SchedulingGroup.For(state, task, Now)))
            {
                var alone = group.Select(task => new ReferenceScheduler(state, state.Tasks.Scan()).Place([task], Now).Single());
                Assert.Single(alone.Select(result => (result.Node, result.Reason)).Distinct());
                (tasks, groups) = (tasks + group.Count(), groups + 1);
            }
        });
        Assert.InRange(groups, 1, tasks / 2);
    }

    [Fact]
    public void Candidates_without_the_stopping_tasks_follow_removals_and_additions() => Assert.All(Enumerable.Range(1, Seeds / 10), seed =>
    {
        var state = new RandomCluster(seed).Build();
        var candidates = CandidateSet.WithoutStopping(state);
        var live = state.Tasks.Scan().Where(t => t.IsLive).ToList();
        var evicted = live.Where(t => t.OccupiesNode && state.Nodes.ContainsKey(t.NodeId)).Take(10).ToList();
        evicted.ForEach(task => candidates.Find(task.NodeId)!.Remove(task));
        evicted.Skip(5).ToList().ForEach(task => candidates.Find(task.NodeId)!.Add(task));

        // An evicted task frees its resources, but its networks stay on the host.
        var reference = new ReferenceScheduler(
            state, live.Select(t => evicted.Take(5).Contains(t) ? t with { Status = new() { State = TaskState.Shutdown } } : t));

        foreach (var task in Waiting(state))
        {
            Assert.All(
                candidates.Allowed(task, null), node => Assert.Equal(reference.FindRefusal(task, node.Node) < 0, node.Passes(task)));
        }
    });

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Only_the_task_of_another_slot_takes_a_volumes_node_away_through_max_replicas(int slotOfRunning, bool isPinned)
    {
        var scene = new Scene(2);
        var template = new TaskSpec
        {
            ContainerSpec = new() { Image = "db:1", Mounts = [new() { Type = "volume", Source = "data", Target = "/data" }] },
            Placement = new() { MaxReplicas = 1 },
        };
        scene.Create(Scene.Spec("db") with { TaskTemplate = template });
        scene.Settle();
        scene.Obey();
        var first = scene.Tasks.Single();
        var running = first with { Id = new("running"), Slot = slotOfRunning };
        var state = scene.State with { Tasks = scene.State.Tasks.SetItems([first with { DesiredState = TaskState.Shutdown }, running]) };
        var next = first with { Id = new("next"), NodeId = default, Status = new() { State = TaskState.Pending } };

        Assert.Equal(isPinned ? first.NodeId : null, SchedulingGroup.For(state, next, Now).FixedNode);
    }

    private static List<ServiceTask> Waiting(ClusterState state) =>
        [.. state.Tasks.Scan().Where(t => t.IsLive && t.Status.State == TaskState.Pending)];

    /// <summary>The reference only filters. Nothing is preempted beside a manager of the last release.</summary>
    private static ClusterState WithoutPreemption(ClusterState state)
    {
        var node = Scene.NodeOf(0, NodeRole.Manager);
        node = node with { Description = node.Description! with { Engine = new() { EngineVersion = "0.15.0" } } };
        return state with { Nodes = state.Nodes.SetItem(node.Id, node) };
    }
}
