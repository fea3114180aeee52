using System.Diagnostics;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Kills the leader of a quiet cluster, and counts the tasks and nodes that change because of it.</summary>
internal static partial class LeaderChange
{
    /// <summary>The time in which the new leader may still act on a node that came late.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    internal static async Task RunAsync(LoopbackManagers managers, Fleet fleet, CancellationToken stop)
    {
        var agents = fleet.Context;
        await fleet.UntilAsync(a => a.Sessions == fleet.Nodes.Count, stop);
        var logged = managers.Daemons.Select(d => d.Log.Length).ToList();
        var (cpu, ownCpu) = (managers.Daemons.Select(d => d.CpuSeconds).ToList(), Environment.CpuUsage.TotalTime);
        var term = (await ManagerReading.ReadAsync(managers.Api, stop)).Term;
        var (assigned, stopped, established) = (agents.Assigned.Value, agents.Stopped.Value, fleet.Nodes.Select(n => n.Sessions).ToList());
        var clock = Stopwatch.StartNew();
        await managers.KillLeaderAsync(stop);
        Console.WriteLine($"leader killed: another one leads after {clock.Elapsed.TotalSeconds:F1} s");
        await fleet.UntilAsync(
            a => a.Sessions == fleet.Nodes.Count && fleet.Nodes.Zip(established).All(n => n.First.Sessions > n.Second), stop);
        Console.WriteLine(
            $"    all agents have sessions and their tasks again after {clock.Elapsed.TotalSeconds:F1} s; CPU of the new leader "
            + $"{managers.Daemons[managers.Leader].CpuSeconds - cpu[managers.Leader]:F1} s, "
            + $"of the agents {(Environment.CpuUsage.TotalTime - ownCpu).TotalSeconds:F1} s");
        await Task.Delay(Settling, TimeProvider.System, stop);

        // Only the log shows a node that was down and is ready again: the API keeps no trace of it.
        var log = string.Concat(managers.Daemons.Zip(logged, (daemon, length) => daemon.Log[length..]));
        var nodes = await managers.Api.GetAsync<IReadOnlyList<Node>>("nodes", stop);
        var down = NodeDown().Matches(log).Select(line => new NodeId(line.Groups["id"].Value))
            .Concat(nodes.Where(n => n.Status.State != NodeState.Ready).Select(n => n.Id)).Intersect(fleet.Nodes.Select(n => n.Id)).Count();
        Console.WriteLine(
            $"    tasks moved: {agents.Assigned.Value - assigned} new, {agents.Stopped.Value - stopped} stopped; "
            + $"nodes marked down: {down}; terms begun: {(await ManagerReading.ReadAsync(managers.Api, stop)).Term - term}");
    }

    [GeneratedRegex(@"Node (?<id>\w+) missed its heartbeats", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex NodeDown();
}
