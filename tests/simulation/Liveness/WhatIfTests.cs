using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Compares predictions with what the real leader, dispatcher and agents do after the cut, in random clusters.</summary>
[Trait("Seeded", "true")]
public sealed class WhatIfTests
{
    private const int ManagerCount = 3;

    private static readonly ManagersView Managers = new(LivenessLab.Id(1), LivenessLab.Id(1),
        [.. Enumerable.Range(1, ManagerCount).Select(n => new ManagerMember(new((ulong)n), LivenessLab.Id(n), true, true))]);

    [Fact]
    public void Each_task_ends_where_the_prediction_has_it_or_waits_for_the_predicted_reason()
    {
        var outcomes = new HashSet<WhatIfTaskOutcome>();
        foreach (var seed in Seeds.Take(20))
        {
            var random = new SeededRandom(seed);
            var lab = new LivenessLab(seed, ManagerCount, nodes: 3 + random.Below(4));
            for (var i = 2 + random.Below(5); i > 0; i--)
                lab.Create(RandomService($"s{i}", random));
            lab.RunFor(TimeSpan.FromSeconds(12));
            var node = 1 + random.Below(lab.Hosts.Count);
            var before = Slots(lab.State);
            var report = lab.Run(() => WhatIfRun.PredictAsync(
                new(lab.State, lab.Now, IdSource.FromSystem), new() { Lost = [LivenessLab.Id(node)] }, Managers, CancellationToken.None));

            if (node <= ManagerCount)
                lab.CutManager(node, next: 1 + (node % ManagerCount));
            lab.CutNode(node);
            lab.RunFor(TimeSpan.FromSeconds(50));

            var predicted = before.Where(slot => !slot.EndsWith($" host-{node}", StringComparison.Ordinal))
                .Concat(report.Tasks.Where(task => task.To is not null).Select(task => $"{task.Service}.{task.Slot} {task.To}"));
            Assert.Equal($"SIM_SEED={seed} {Join(predicted)}", $"SIM_SEED={seed} {Join(Slots(lab.State))}");
            foreach (var task in report.Tasks.Where(task => task.Outcome == WhatIfTaskOutcome.Waits))
            {
                var newest = lab.State.Tasks.InSlot(lab.State.ServiceIndex.Named(task.Service)!.Id, new(task.Slot))[^1];
                Assert.True(newest.NodeId == LivenessLab.Id(node) || newest.Status.Err == task.Reason, $"SIM_SEED={seed}: {task}");
            }

            outcomes.UnionWith(report.Tasks.Select(task => task.Outcome));
        }

        Assert.True(outcomes.Count == 3 || !Seeds.IncludeDefault, "tasks move, wait and stop");
    }

    private static string Join(IEnumerable<string> slots) => string.Join(", ", slots.Order(StringComparer.Ordinal));

    private static List<string> Slots(ClusterState state) =>
    [
        .. state.Tasks.Scan().Where(task => task.IsServing && !state.NodeIndex.Down.ContainsKey(task.NodeId))
            .Select(task => $"{task.ServiceName}.{task.Slot} {VolumeReasons.Hostname(state, task.NodeId)}"),
    ];

    private static ServiceSpec RandomService(string name, SeededRandom random)
    {
        var spec = RandomOperator.Service(name, 1 + (ulong)random.Below(6));
        var template = spec.TaskTemplate with
        {
            Resources = new() { Reservations = new() { MemoryBytes = random.Below(4) * (500L << 20) } },
            Placement = new()
            {
                Constraints = random.Below(8) switch { 0 => ["node.role==manager"], 1 => ["node.hostname==host-3"], _ => [] },
                Preferences = random.Chance(25) ? [new() { Spread = new() { SpreadDescriptor = "node.role" } }] : [],
                MaxReplicas = (ulong)random.Below(3),
            },
        };
        return random.Below(8) switch
        {
            0 => spec with { Mode = new() { Global = new() } },
            1 => spec with { EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 9000, PublishMode = "host" }] } },
            2 => spec with { TaskTemplate = template with { RestartPolicy = new() { Condition = RestartCondition.None } } },
            _ => spec with { TaskTemplate = template },
        };
    }
}
