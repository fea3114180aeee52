using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>One manager's metrics at one time.</summary>
/// <param name="Heap">The bytes of the managed heap, with the garbage that has not been collected yet.</param>
internal sealed record ManagerReading(double Resident, double Heap, double PauseSeconds, long Term, long RunningTasks)
{
    internal static async Task<ManagerReading> ReadAsync(EngineDriver manager, CancellationToken stop)
    {
        var lines = (await manager.GetTextAsync("metrics", stop)).Split('\n');
        return new(
            Value("process_resident_memory_bytes"), Value("dotnet_total_memory_bytes"), Value("dotnet_gc_pause_seconds_total"),
            (long)Value("orch_raft_term"), (long)Value("swarm_manager_tasks_total{state=\"running\"}"));

        double Value(string name) => double.Parse(
            Array.Find(lines, line => line.StartsWith($"{name} ", StringComparison.Ordinal))?[name.Length..]
                ?? throw new InvalidOperationException($"the manager has no metric {name}"),
            CultureInfo.InvariantCulture);
    }

    internal static Task<ManagerReading[]> ReadAllAsync(LoopbackManagers managers, CancellationToken stop) =>
        Task.WhenAll(managers.Engines.Select(manager => ReadAsync(manager, stop)));
}
