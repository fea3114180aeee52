using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Simulation.Deploys;

/// <summary>
/// Good and bad releases of one stack, with rollbacks and scaling at any moment. Meanwhile servers crash, a node is silent, and new
/// leaders start from a snapshot. <see cref="StackRules"/> checks each entry.
/// </summary>
internal sealed class StackRun
{
    private const int Events = 30;

    private static readonly NodeId Worker = new("node-2");
    private static readonly string[] Servers = ["web", "worker"];

    private readonly SeededRandom random;
    private readonly StackLab lab = new(nodes: 2);
    private readonly StackRules rules = new();
    private readonly int kind;
    private readonly DeployFailureAction? onFailure;
    private int version;

    internal StackRun(ulong seed)
    {
        random = new(seed);
        (kind, onFailure) = (random.Below(3), random.Chance(60) ? DeployFailureAction.Rollback : null);
        lab.Observe = rules.Check;
    }

    internal async Task RunAsync()
    {
        await DeployWorkingVersionAsync();
        for (var i = 0; i < Events; i++)
        {
            Act();
            if (random.Chance(15))
                await lab.ChangeLeaderAsync();
            lab.Pass(random.Chance(70) ? random.Below(6) : 30);
        }

        if (lab.State.Nodes[Worker].Status.State == NodeState.Down)
            ToggleNode();
        lab.Finish();
        await DeployWorkingVersionAsync();

        // Without further faults, a bad release changes nothing or is taken back as a whole.
        var working = FormattableString.Invariant($"{version}");
        var culprit = onFailure is null ? "migrate" : Servers.Append("migrate").ElementAt(random.Below(3));
        Assert.Null(lab.Apply(Release(culprit)).Refusal);
        Assert.Equal(culprit == "migrate" ? DeployState.Failed : DeployState.RolledBack, await FinishAsync());
        Crash();
        lab.Pass(15);
        AssertAllServe(working);
    }

    private async Task DeployWorkingVersionAsync()
    {
        Assert.Null(lab.Apply(Release(culprit: null)).Refusal);
        Assert.True(await FinishAsync() == DeployState.Done, lab.Status.Failure?.Message);
        AssertAllServe(FormattableString.Invariant($"{version}"));
    }

    private async Task<DeployState> FinishAsync()
    {
        for (var i = 0; i < 10 && !lab.Status.HasEnded; i++)
        {
            lab.Pass(1 + random.Below(4));
            if (random.Chance(30))
                await lab.ChangeLeaderAsync();
        }

        return lab.Finish();
    }

    private void AssertAllServe(string expected)
    {
        Assert.All(Servers, name => Assert.Equal([expected], lab.Serving(name).Split(' ').Distinct()));
        Assert.Equal(expected, VersionOf(lab.Service("nightly").Spec.TaskTemplate));
    }

    private void Act()
    {
        switch (random.Below(10))
        {
            case < 5:
                var culprit = random.Chance(50) ? null : Servers.Append("migrate").ElementAt(random.Below(3));
                lab.Apply(Release(culprit) with { IsExclusive = random.Chance(50) });
                break;
            case 5:
                var revisions = lab.State.StackHistories[Stack].Revisions;
                lab.Apply(lab.Rollback(revisions[random.Below(revisions.Count)].Stamp.Number));
                break;
            case 6:
                lab.Update(Servers[random.Below(2)], spec => spec with { Mode = Replicas() });
                break;
            case 7:
                ToggleNode();
                break;
            default:
                Crash();
                break;
        }
    }

    private void Crash()
    {
        if (lab.State.Tasks.OfService(lab.Service(Servers[random.Below(2)]).Id).FirstOrDefault(t => t.Status.State == TaskState.Running)
            is { } task)
            lab.Report(task, TaskState.Failed);
    }

    private void ToggleNode() => lab.Apply(lab.State.Nodes[Worker] is { Status.State: NodeState.Down } node
        ? new RegisterNode(Worker, node.Description!, "") { At = lab.Now }
        : new SetNodeState(Worker, NodeState.Down, "silent", lab.Now) { At = lab.Now });

    private ServiceMode Replicas() => new() { Replicated = new() { Replicas = 1 + (ulong)random.Below(3) } };

    /// <param name="culprit">The service that fails.</param>
    private DeployStack Release(string? culprit)
    {
        version++;
        var program = FormattableString.Invariant($"work {1 + random.Below(12)} {(culprit == "migrate" ? 1 : 0)}");
        var job = kind == 0 ? Migration(version, program, Needs("db")) : Job("migrate", version, program, Needs("db"));
        ServiceDependency[] needs = kind == 0 ? [] : [Needs("migrate", DependencyCondition.Completed)];
        var servers = Servers.Select(name => WebServer(name, version, name == culprit ? "crash" : "serve", needs) with
        {
            Mode = Replicas(),
            UpdateConfig = new()
            {
                Parallelism = 1, Order = random.Chance(50) ? "start-first" : "stop-first",
                FailureAction = random.Chance(50) ? "rollback" : "pause",
            },
        });
        return lab.Request(new()
        {
            OnFailure = onFailure,
            Services =
            [
                .. servers, kind == 2 ? job with { Mode = new() { Replicated = new() { Replicas = 1 } } } : job, WebServer("db", 0),
                Job("nightly", version) with { Orch = new() { Schedule = new() { Cron = "* * * * *" } } },
            ],
        });
    }
}
