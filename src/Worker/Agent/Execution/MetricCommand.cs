using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Health;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Runs a metric's command as a probe whose standard output is kept separately.</summary>
internal static class MetricCommand
{
    internal static async Task<MetricOutput> RunAsync(
        ContainerHost containers, string name, IReadOnlyList<string> command, CancellationToken stop)
    {
        if (containers.TryFind(name) is not { IsRunning: true, State.Paused: false } found)
            return new(-1, "", "the container does not run");
        try
        {
            var (check, stdout) = (new HealthCheck { Command = [.. command] }, new ProbeOutput());
            var end = await containers.Execs.ProbeAsync(found.Id, check, stop, stdout);
            return new(end.ExitCode, stdout.ToString(), end.Output);
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            return new(-1, "", e.Message);
        }
    }
}
