using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>One manager's metrics at one time.</summary>
/// <param name="Heap">The bytes of the managed heap, with the garbage that has not been collected yet.</param>
/// <param name="LogBytes">The part of the heap that is Raft's log. Releases before 0.11.0 do not report it.</param>
internal sealed record ManagerReading(double Resident, double Heap, double LogBytes, double PauseSeconds, long Term, long RunningTasks)
{
    internal static async Task<ManagerReading> ReadAsync(EngineDriver manager, CancellationToken stop)
    {
        var lines = (await manager.GetTextAsync("metrics", stop)).Split('\n');
        return new(
            Value("process_resident_memory_bytes"), Value("dotnet_total_memory_bytes"), Find("orch_raft_log_bytes") ?? 0,
            Value("dotnet_gc_pause_seconds_total"), (long)Value("orch_raft_term"),
            (long)Value("swarm_manager_tasks_total{state=\"running\"}"));

        double Value(string name) => Find(name) ?? throw new InvalidOperationException($"the manager has no metric {name}");

        double? Find(string name) => Array.Find(lines, line => line.StartsWith($"{name} ", StringComparison.Ordinal)) is { } found
            ? double.Parse(found[name.Length..], CultureInfo.InvariantCulture)
            : null;
    }

    internal static Task<ManagerReading[]> ReadAllAsync(LoopbackManagers managers, CancellationToken stop) =>
        Task.WhenAll(managers.Engines.Select(manager => ReadAsync(manager, stop)));
}
