using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Prints a line every five seconds. It asks the managers nothing, so it also shows those that no longer respond.</summary>
internal sealed class ProgressPrinter : IAsyncDisposable
{
    private readonly PeriodicTimer timer = new(TimeSpan.FromSeconds(5), TimeProvider.System);
    private readonly Task loop;

    internal ProgressPrinter(LoopbackManagers managers, AgentContext agents) => loop = RunAsync(managers, agents);

    public async ValueTask DisposeAsync()
    {
        timer.Dispose();
        await loop;
    }

    private async Task RunAsync(LoopbackManagers managers, AgentContext agents)
    {
        var clock = Stopwatch.StartNew();
        var before = Read();
        while (await timer.WaitForNextTickAsync())
        {
            var now = Read();
            var rates = now.Zip(before, (a, b) => (a - b) / (now[0] - before[0])).ToArray();
            var cpu = rates[5..].Select(rate => $"{Math.Max(rate, 0) * 100:F0}").ToArray();
            Console.WriteLine(
                $"  {now[0],4:F0} s: {agents.Sessions} sessions ({agents.Failures.Values.Sum()} failed), {agents.Running} run "
                + $"({rates[1]:+0;-0;0}/s); messages {rates[2]:F0}/s, reports {rates[3]:F0}/s, heartbeats {rates[4]:F0}/s; "
                + $"CPU % managers {string.Join(' ', cpu[1..])}, agents {cpu[0]}");
            before = now;
        }

        double[] Read() =>
        [
            clock.Elapsed.TotalSeconds, agents.Running, agents.Messages.Value, agents.Reports.Value, agents.Heartbeats.Value,
            Environment.CpuUsage.TotalTime.TotalSeconds, .. managers.Daemons.Select(d => d.CpuSeconds),
        ];
    }
}
