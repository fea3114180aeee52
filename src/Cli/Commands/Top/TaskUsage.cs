using System.Collections.Frozen;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Containers;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The current resource usage of a node's tasks.</summary>
/// <param name="Cpus">1.5 is one and a half CPUs.</param>
/// <param name="Memory">Bytes.</param>
internal readonly record struct NodeLoad(double Cpus, long Memory);

/// <summary>Measures the resource usage of running tasks. The watch does not report it, so their nodes are asked.</summary>
internal sealed class TaskUsage(EngineClient client)
{
    /// <summary>Each task costs a call to its node, so larger clusters are not measured: they have metrics for that.</summary>
    private const int MaxTasks = 200;

    private Dictionary<TaskId, ContainerStats> before = [];

    internal static FrozenDictionary<NodeId, NodeLoad> Unknown => FrozenDictionary<NodeId, NodeLoad>.Empty;

    /// <summary>By node. Nodes without a running task are left out.</summary>
    /// <exception cref="EngineUnreachableException">The daemon does not answer.</exception>
    internal async Task<FrozenDictionary<NodeId, NodeLoad>> MeasureAsync(ClusterSnapshot snapshot, CancellationToken stop)
    {
        var running = snapshot.Tasks.Where(t => t.Status.State == TaskState.Running).ToList();
        if (running.Count > MaxTasks)
            return Unknown;
        var known = before;
        var samples = await Task.WhenAll(
            running.Select(async task => (Task: task, Stats: await ReadAsync(task.Id, known.GetValueOrDefault(task.Id), stop))));
        before = samples.Where(r => r.Stats is not null).ToDictionary(r => r.Task.Id, r => r.Stats!);
        return samples.Where(r => r.Stats is not null).GroupBy(r => r.Task.NodeId).ToFrozenDictionary(
            node => node.Key, node =>
                new NodeLoad(node.Sum(r => StatsRow.Cpu(r.Stats!)) / 100, node.Sum(r => StatsRow.Used(r.Stats!.Memory))));
    }

    /// <summary>Compares with the earlier sample. For a task without one, its node measures for a second.</summary>
    /// <returns>Null if the task has ended, or its node does not answer.</returns>
    private async Task<ContainerStats?> ReadAsync(TaskId task, ContainerStats? earlier, CancellationToken stop)
    {
        try
        {
            var stats = await client.GetConcurrentlyAsync<ContainerStats>(
                EngineClient.Query($"/containers/{task.Value}/stats", ("stream", "0"), ("one-shot", earlier is null ? null : "1")), stop);
            return earlier is null ? stats : stats with { PreRead = earlier.Read, PreCpu = earlier.Cpu };
        }
        catch (EngineException)
        {
            return null;
        }
    }
}
