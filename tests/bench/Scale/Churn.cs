using System.Diagnostics;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Lets tasks fail and nodes leave at the chosen rates, and measures how long the cluster then takes to recover.</summary>
internal sealed class Churn(Fleet fleet, ScaleOptions options)
{
    internal async Task RunAsync(WriteProbe writes, CancellationToken stop)
    {
        var agents = fleet.Context;
        var (firstWrite, assigned, minRunning) = (writes.Count, agents.Assigned.Value, agents.Running);
        var (failed, left) = (0, 0);
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < options.Churn)
        {
            // A random node may be away or have no task. The next round makes up for it.
            for (var due = (int)(clock.Elapsed.TotalSeconds * options.EndRate) - failed; due > 0; due--)
                failed += fleet.FailTask() ? 1 : 0;
            for (var due = (int)(clock.Elapsed.TotalSeconds * options.LeaveRate) - left; due > 0; due--)
                left += await fleet.CutOffAsync(options.Away) is null ? 0 : 1;
            fleet.ReturnDue();
            minRunning = Math.Min(minRunning, agents.Running);
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, stop);
        }

        Console.WriteLine($"churn: {failed} tasks failed and {left} nodes left; at least {minRunning} tasks ran");
        fleet.ReturnAll();
        clock.Restart();
        await fleet.UntilAsync(a => a.Sessions == options.Agents && a.Running == options.Tasks, stop);
        Console.WriteLine($"    {agents.Assigned.Value - assigned} new tasks; all replicas ran {clock.Elapsed.TotalSeconds:F1} s later");
        Console.WriteLine($"    small writes: {writes.Describe(firstWrite)}");
    }
}
