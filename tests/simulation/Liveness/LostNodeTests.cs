using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

public sealed class LostNodeTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 10).Select(s => (ulong)s)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_cut_of_some_seconds_replaces_nothing(ulong seed)
    {
        var lab = Running(seed);
        var before = lab.State.Tasks.Scan().Select(t => t.Id).ToList();
        foreach (var seconds in new[] { 2, 5, 12, 25 })
        {
            lab.CutNode(5);
            lab.RunFor(TimeSpan.FromSeconds(seconds));
            lab.Heal();
            lab.RunFor(TimeSpan.FromSeconds(15));
            Assert.Equal(before.ToHashSet(), lab.Running.ToHashSet());
            var others = lab.State.Tasks.Scan().Where(t => !before.Contains(t.Id));
            Assert.All(others, t => Assert.True(seconds > 2 && t.Replaces?.IsStandIn == true));
        }

        Assert.All(before, t => Assert.Equal(1, lab.Hosts.Sum(h => h.Starts(t))));
        Assert.DoesNotContain(lab.Hosts[4].History, s => s.What is "stop" or "remove");
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void When_all_nodes_were_cut_off_together_for_minutes_each_keeps_its_tasks(ulong seed)
    {
        var lab = Running(seed);
        var before = lab.State.Tasks.Scan().Select(t => t.Id).ToList();
        for (var node = 1; node <= 5; node++)
            lab.CutNode(node);
        lab.RunFor(TimeSpan.FromMinutes(5));
        lab.Heal();
        lab.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal(before, lab.State.Tasks.Scan().Select(t => t.Id));
        Assert.All(before, t => Assert.Equal(1, lab.Hosts.Sum(h => h.Starts(t))));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Tasks_of_a_worker_that_is_cut_off_run_elsewhere_within_six_seconds_and_keep_their_slots_for_thirty(ulong seed)
    {
        var lab = Running(seed);
        lab.RunFor(Soon + TimeSpan.FromMilliseconds(seed * 97)); // a node that has just joined takes no replacements
        lab.CutNode(5);
        var lost = lab.Hosts[4].Running.ToHashSet();
        var took = lab.Until(
            s => s.Tasks.Scan().Count(
                t => t is { Slot: > 0, DesiredState: TaskState.Running, Status.State: TaskState.Running }
                    && t.NodeId != LivenessLab.Id(5)) == 10,
            TimeSpan.FromSeconds(6), "ten replicas run on the other nodes");
        took += lab.Until(
            s => lost.Any(t => s.Tasks[t].DesiredState > TaskState.Running), TimeSpan.FromSeconds(33) - took, "the node is lost");
        Assert.True(took > TimeSpan.FromSeconds(28), "the node could have come back");
        Assert.Equal([LivenessLab.Id(5)], lab.EverDown);
        Assert.Superset(lost, lab.Hosts[4].Running.ToHashSet()); // it serves on
        Assert.Equal(lost.Count, lab.Hosts[4].Running.Count);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Tasks_of_a_leader_that_is_cut_off_run_elsewhere_within_five_seconds_of_the_election(ulong seed)
    {
        var lab = Running(seed);
        lab.RunFor(Soon + TimeSpan.FromMilliseconds(seed * 97));
        lab.CutManager(1, next: 2);
        lab.Until(
            s => s.Tasks.Scan().Count(
                t => t is { Slot: > 0, DesiredState: TaskState.Running, Status.State: TaskState.Running }
                    && t.NodeId != LivenessLab.Id(1)) == 10,
            TimeSpan.FromSeconds(5), "ten replicas run on the other nodes");
        Assert.Equal([LivenessLab.Id(1)], lab.EverDown);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_node_that_is_back_routes_no_traffic_to_its_replaced_tasks_and_stops_them(ulong seed)
    {
        var lab = Running(seed);
        lab.CutNode(5);
        var host = lab.Hosts[4];
        var replicas = host.Running.Where(t => lab.State.Tasks[t].Slot > 0).ToHashSet();
        var global = Assert.Single(host.Running, t => !replicas.Contains(t));
        lab.RunFor(TimeSpan.FromSeconds(45));
        Assert.Equal(replicas.Count, host.Running.Count(replicas.Contains));
        Assert.NotEmpty(Backends(host));
        var seen = host.History.Count;
        lab.Heal();
        lab.Until(_ => !host.Running.Any(replicas.Contains), TimeSpan.FromSeconds(4), "what was replaced is stopped");
        var story = host.History.Skip(seen).Select(s => s.What).ToList();
        Assert.True(story.IndexOf("endpoints") < story.IndexOf("stop"), "ports were led to tasks that stop");
        Assert.Contains(global, host.Running);
        Assert.Equal(1, host.Starts(global));
        lab.UntilSettled(Soon);
        Assert.All(replicas, t => Assert.False(lab.State.Tasks.TryGetValue(t, out var task) && task.DesiredState <= TaskState.Running));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_leader_and_a_worker_that_are_lost_together_are_both_replaced(ulong seed)
    {
        var lab = Running(seed);
        lab.CutNode(5);
        lab.CutManager(1, next: 3);
        lab.Until(
            s => s.Tasks.Scan().Count(t => t is { Slot: > 0, DesiredState: TaskState.Running, Status.State: TaskState.Running }
                && t.NodeId != LivenessLab.Id(5) && t.NodeId != LivenessLab.Id(1)) == 10,
            TimeSpan.FromSeconds(45), "ten replicas run on the other three nodes");
        Assert.Equal([LivenessLab.Id(1), LivenessLab.Id(5)], lab.EverDown.Order());
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_node_without_any_manager_goes_on_and_reports_afterwards_what_happened(ulong seed)
    {
        var lab = Running(seed);
        for (var node = 1; node <= 5; node++)
            lab.CutNode(node);
        var task = lab.Hosts[3].Running.First();
        lab.RunFor(TimeSpan.FromSeconds(1));
        lab.Hosts[3].Exit(task, 3);
        lab.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal(14, lab.Running.Count());
        lab.Heal();
        lab.Until(
            s => !s.Tasks.TryGetValue(task, out var assigned)
                || assigned.Status is { State: TaskState.Failed, Err: "task: non-zero exit (3)" }, Soon, "the manager knows the exit");
        lab.UntilSettled(TimeSpan.FromSeconds(30));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_drain_keeps_every_replica_serving(ulong seed)
    {
        var lab = Running(seed);
        lab.SetAvailability(4, NodeAvailability.Drain);
        lab.Until(
            s =>
            {
                Assert.True(
                    s.Tasks.Scan().Where(t => t.Slot > 0 && t.Status.State == TaskState.Running).Select(t => t.Slot).Distinct()
                        .Count() == 10);
                return lab.Hosts[3].Running.Count == 0;
            },
            Soon, "the drained node is empty");
    }

    [Fact]
    public void The_same_seed_gives_the_same_history()
    {
        Assert.Equal(History(42), History(42));
        Assert.NotEqual(History(42), History(43));
    }

    private static string History(ulong seed)
    {
        var lab = Running(seed);
        lab.CutManager(1, next: 2);
        lab.CutNode(4);
        lab.RunFor(TimeSpan.FromSeconds(20));
        lab.Heal();
        lab.UntilSettled(TimeSpan.FromSeconds(30));
        return string.Join('\n', lab.Hosts.SelectMany(h => h.History).Select(s => $"{s.At:O} {s.What} {s.Task}"));
    }

    private static IEnumerable<string> Backends(FakeHost host) => host.Endpoints!.Ports.SelectMany(p => p.Backends);

    private static LivenessLab Running(ulong seed)
    {
        var lab = new LivenessLab(seed, managers: 3, nodes: 5);
        lab.Create(
            RandomOperator.Service("web", 10) with { EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 8080 }] } });
        lab.Create(RandomOperator.Service("every") with { Mode = new() { Global = new() } });
        lab.UntilSettled(Soon);
        return lab;
    }
}
