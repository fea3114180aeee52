using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale.Day;

/// <summary>
/// A day of a large cluster in minutes: random operations and faults, and one change of leader half way. The invariants are checked from
/// outside, by what the agents receive and what the API shows.
/// </summary>
internal sealed class DayRun(LoopbackManagers managers, Fleet fleet, ScaleOptions options)
{
    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConvergenceTimeout = TimeSpan.FromMinutes(2);

    private readonly DayOperations operations = new(managers, fleet, options);
    private readonly TaskLedger ledger = fleet.Context.Ledger!;
    private readonly TaskHistory history = new(fleet.Context.Ledger!);

    /// <summary>Returns whether all invariants held.</summary>
    internal async Task<bool> RunAsync(TimeSpan length, CancellationToken stop)
    {
        var term = await ReadTermAsync(stop);
        await fleet.JoinAsync(managers, stop);
        var tasks = await operations.DeployAllAsync(stop);
        await fleet.UntilAsync(a => a.Running >= tasks, stop);
        Console.WriteLine($"{options.Agents} agents run {tasks} tasks of {operations.Services.Count} services: the day begins");

        await OperateAsync(length / 2, stop);
        await CheckTermAsync(term, stop);
        var returning = PrintReturnAsync(stop);
        var killed = await managers.KillLeaderAsync(stop);
        term = await ReadTermAsync(stop);
        Console.WriteLine($"leader killed: manager {managers.Leader + 1} leads in term {term}");
        await OperateAsync(length / 10, stop);
        managers.Daemons[killed].Restart();
        await OperateAsync(length * 0.4, stop);
        await managers.Engines[killed].WaitReadyAsync().WaitAsync(stop);

        await operations.RestoreNodesAsync(stop);
        await returning;
        Console.WriteLine($"the day is over: {string.Join(", ", operations.Counts.Select(c => $"{c.Value} {c.Key}"))}");
        await ConvergeAsync(stop);
        await CheckTermAsync(term, stop);
        Console.WriteLine($"{fleet.Context.Assigned.Value} tasks were assigned; {ledger.Violations} violations of invariants");
        return ledger.Violations == 0;
    }

    /// <summary>A node that is cut off now or later does not count, because the end of its cut decides when it returns.</summary>
    private async Task PrintReturnAsync(CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var before = fleet.Nodes.Where(node => node.IsConnected).Select(node => (Node: node, node.Loop, node.Sessions)).ToList();
        await fleet.UntilAsync(_ => before.TrueForAll(then => then.Loop.IsCompleted || then.Node.Sessions > then.Sessions), stop);
        Console.WriteLine($"    all {before.Count} agents have sessions and their tasks again after {clock.Elapsed.TotalSeconds:F1} s");
    }

    private async Task OperateAsync(TimeSpan duration, CancellationToken stop)
    {
        using var steps = new PeriodicTimer(StepInterval, TimeProvider.System);
        var clock = Stopwatch.StartNew();
        var nextList = ListInterval;
        while (clock.Elapsed < duration && await steps.WaitForNextTickAsync(stop))
        {
            await operations.StepAsync(stop);
            if (fleet.Nodes.Count(node => node.IsConnected) - fleet.Context.Sessions > 1 + (options.Agents / 100))
                ledger.RestartSurplusTimes();
            if (clock.Elapsed >= nextList)
            {
                history.Check(await managers.Api.GetAsync<IReadOnlyList<ServiceTask>>("tasks", stop));
                nextList = clock.Elapsed + ListInterval;
            }
        }
    }

    /// <summary>Waits until the wanted services, the agents and all three managers agree. Differences that stay are violations.</summary>
    private async Task ConvergeAsync(CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, stop);
            var leader = await ClusterView.ReadAsync(managers.Api, stop);
            history.Check(leader.Tasks);
            List<string> differences = [.. leader.CompareWith(operations.Services), .. leader.CompareWith(fleet)];
            foreach (var follower in managers.Engines.Where(engine => engine != managers.Api && differences.Count == 0))
                differences.AddRange(leader.CompareWith(await ClusterView.ReadAsync(follower, stop)));
            if (differences.Count == 0)
            {
                Console.WriteLine(
                    $"after {clock.Elapsed.TotalSeconds:F0} s all {leader.Services.Count} services have their replicas "
                    + $"on their newest spec, the agents run exactly these {fleet.Context.Running} tasks, and the managers agree");
                return;
            }

            if (clock.Elapsed > ConvergenceTimeout)
            {
                differences.ForEach(ledger.Violate);
                return;
            }

            Console.WriteLine($"  {differences.Count} differences are left, such as: {differences[0]}");
        }
    }

    private async Task CheckTermAsync(long expected, CancellationToken stop)
    {
        if (await ReadTermAsync(stop) is var term && term != expected)
            ledger.Violate($"there was an election that nobody forced: the term is {term}, not {expected}");
    }

    private async Task<long> ReadTermAsync(CancellationToken stop) => (await ManagerReading.ReadAsync(managers.Api, stop)).Term;
}
