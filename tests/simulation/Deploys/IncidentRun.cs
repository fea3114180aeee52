using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Simulation.Deploys;

/// <summary>
/// A team's months with one stack: good and bad releases, new names and databases, scalings, restarts, stops, drains and failovers, and
/// rollbacks that name no version. The run keeps its own list of the releases that have worked. <see cref="IncidentRules"/> checks each
/// entry.
/// </summary>
internal sealed class IncidentRun
{
    private const int Events = 30;

    private readonly SeededRandom random;
    private readonly StackLab lab = new(nodes: 2);
    private readonly IncidentRules rules;
    private readonly DeployFailureAction? onFailure;

    /// <summary>The releases that have worked and were not undone, oldest first.</summary>
    private readonly List<int> worked = [];

    private bool hasFailed;
    private int version, database, replicas = 1;
    private string name = "web";

    internal IncidentRun(ulong seed)
    {
        (random, rules) = (new(seed), new(lab));
        onFailure = random.Chance(50) ? DeployFailureAction.Rollback : null;
        lab.Observe = rules.Check;
    }

    private string Routed => Assert.Single(lab.Routed()).Spec.Name[(Stack.Length + 1)..];

    internal async Task RunAsync()
    {
        await ReleaseAsync(Fault.None);
        rules.IsServing = true;
        for (var i = 0; i < Events; i++)
        {
            await ActAsync();
            lab.Pass(20);
            if (random.Chance(10))
                await lab.ChangeLeaderAsync();
        }
    }

    private async Task ActAsync()
    {
        switch (random.Below(12))
        {
            case < 3: await ReleaseAsync(Fault.None); break;
            case < 6: await ReleaseAsync((Fault)(1 + random.Below(3))); break;
            case < 9: RollBack(); break;
            case 9 when !hasFailed: ScaleOrRestart(); break;
            case 10 when !hasFailed: StopAndStart(); break;
            case 11: FailOver(); break;
        }
    }

    private async Task ReleaseAsync(Fault fault)
    {
        var (request, runs) = (NextRelease(fault), rules.MigrationRuns);
        Assert.Null(lab.Apply(request).Refusal);
        var older = lab.Request(request.Spec) with { IsExclusive = false, Waited = TimeSpan.FromSeconds(5) };
        Assert.StartsWith("a newer request has overtaken", lab.Apply(older).Refusal!.Message, StringComparison.Ordinal);
        for (var seconds = 0; lab.Status.State != DeployState.Migrating; seconds++)
        {
            Assert.True(seconds < 100, $"the deploy stays in the state {lab.Status.State}");
            lab.Pass(1);
        }

        if (random.Chance(25))
            DrainDuringMigration();
        if (random.Chance(20))
            await lab.ChangeLeaderAsync();
        lab.Finish();
        Assert.True(rules.MigrationRuns == runs + 1, $"release {version} has run its migration {rules.MigrationRuns - runs} times");
        Assert.True(lab.Status.HasSucceeded == (fault == Fault.None), $"release {version} with {fault}: {lab.Status.Failure?.Message}");
        hasFailed = fault != Fault.None;
        if (!hasFailed)
            worked.Add(version);
        worked.RemoveRange(0, Math.Max(0, worked.Count - 2));
    }

    /// <summary>After a failure the way back ends at the release before it. The history promises only the next two ways back.</summary>
    private void RollBack()
    {
        if (!hasFailed && worked.Count == 1)
            return;
        if (!hasFailed)
            worked.RemoveAt(worked.Count - 1);
        var served = lab.Service(Routed).Id;
        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal(DeployState.RolledBack, lab.Finish());
        lab.Pass(3);

        // A service that comes back under its former name has its former scale.
        if (lab.Service(Routed).Id != served)
            replicas = (int)lab.Service(Routed).Spec.Mode.Replicated!.Replicas!;
        Assert.Equal(string.Join(' ', Enumerable.Repeat(worked[^1], replicas)), lab.Serving(Routed));
        (hasFailed, name) = (false, Routed);
    }

    /// <summary>The drain ends before the migration does: the lab copies no volume.</summary>
    private void DrainDuringMigration()
    {
        lab.Pass(1);
        var task = lab.State.Tasks.OfService(lab.Service(random.Chance(50) ? "db" : "migrate").Id).FirstOrDefault(t => t.Status.State == TaskState.Running);
        if (task is null || lab.Serving("migrate").Length == 0)
            return;
        lab.SetAvailability(task.NodeId, NodeAvailability.Drain);
        lab.Pass(4);
        lab.SetAvailability(task.NodeId, NodeAvailability.Active);
    }

    private void ScaleOrRestart()
    {
        var scales = random.Chance(60);
        replicas = scales ? 1 + random.Below(3) : replicas;
        Assert.Null((scales ? lab.Scale(Routed, replicas) : lab.Restart("worker")).Refusal);
    }

    private void StopAndStart()
    {
        rules.IsServing = false;
        Assert.Null(lab.Apply(new SetStackStopped(Stack, IsStopped: true) { At = lab.Now }).Refusal);
        lab.Pass(5);
        Assert.DoesNotContain(lab.State.Tasks.Scan(), task => task.Status.State == TaskState.Running);
        Assert.Null(lab.Apply(new SetStackStopped(Stack, IsStopped: false) { At = lab.Now }).Refusal);
        lab.Pass(5);
        rules.IsServing = true;
    }

    private void FailOver()
    {
        var (runs, isHeld) = (rules.MigrationRuns, lab.Service("migrate").Migration!.Hold is not null);
        lab.ReplaceData(VolumeOriginKind.Failover);
        lab.Pass(20);
        Assert.True(
            isHeld ? lab.Finder.Report().Problems.Any(problem => problem.Code == "MigrationOutdated") : rules.MigrationRuns == runs + 1,
            "the database has gone back in time, and its migration has neither run nor been named");
    }

    private DeployStack NextRelease(Fault fault)
    {
        version++;
        database += random.Chance(25) ? 1 : 0;
        name = random.Chance(20) ? FormattableString.Invariant($"web{version}") : name;
        var program = fault switch { Fault.MigrationFails => "work 8 1", Fault.MigrationHangs => "work 900 0", _ => "work 8 0" };
        var (migration, web) = (Migration(0, program, Needs("db")), WithRoute(WithReplicas(WebServer(name, version), replicas)));
        var placement = new Placement { Constraints = fault == Fault.ServerFindsNoNode ? ["node.labels.typo==1"] : [] };
        return lab.Request(new()
        {
            OnFailure = onFailure, Prune = true,
            Services =
            [
                web with { TaskTemplate = web.TaskTemplate with { Placement = placement } },
                WebServer("worker", version), WithData(WebServer("db", database)),
                migration with { Orch = migration.Orch! with { Timeout = TimeSpan.FromSeconds(30) } },
            ],
        });
    }

    private enum Fault
    {
        None,
        ServerFindsNoNode,
        MigrationFails,
        MigrationHangs,
    }
}
