using System.Text.Json.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale.Day;

/// <summary>The operations and faults of a day, chosen at random. They keep the number of tasks near the requested one.</summary>
internal sealed class DayOperations(LoopbackManagers managers, Fleet fleet, ScaleOptions options)
{
    private readonly Workload workload = new(managers, options.Networked ?? 0.3, options.Published ?? 0.05);
    private readonly int maxReplicas = Math.Min(2 * (options.Replicas ?? 100), 100_000);
    private readonly List<WantedService> services = [];
    private readonly Queue<NodeId> drained = [];

    internal IReadOnlyList<WantedService> Services => services;

    /// <summary>The number of operations of each kind so far.</summary>
    internal SortedDictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    private int Replicas => services.Sum(s => s.Replicas ?? 0);

    /// <summary>Creates a global service and the replicated ones, and returns the number of their tasks.</summary>
    internal async Task<int> DeployAllAsync(CancellationToken stop)
    {
        services.Add(new("monitor", Replicas: null));
        await managers.Api.PostAsync("services/create", services[0].ToSpec());
        while (Replicas < options.Tasks)
            await DeployAsync().WaitAsync(stop);
        return Replicas + options.Agents;
    }

    internal async Task StepAsync(CancellationToken stop)
    {
        fleet.ReturnDue();
        Count("task failures", Enumerable.Range(0, 1 + (options.Tasks / 10_000)).Count(_ => fleet.FailTask()));
        await (Chance.Below(100) switch
        {
            < 15 => Replicas < options.Tasks ? DeployAsync() : RemoveAsync(),
            < 35 => ScaleAsync(stop),
            < 55 => UpdateAsync(stop),
            < 65 => DrainAsync(stop),
            < 75 => LoseNodeAsync(),
            _ => Task.CompletedTask,
        }).WaitAsync(stop);
    }

    /// <summary>Lets all nodes return and take tasks again.</summary>
    internal async Task RestoreNodesAsync(CancellationToken stop)
    {
        fleet.ReturnAll();
        while (drained.TryDequeue(out var node))
            await SetAvailabilityAsync(node, "active", stop);
    }

    private async Task DeployAsync()
    {
        var service = await workload.CreateAsync(1 + Chance.Below(maxReplicas), maxReplicas);
        if (service.StartsFirst)
            fleet.Context.Ledger!.AllowStartFirst(service.Name);
        services.Add(service);
        Count("deploys");
    }

    private async Task RemoveAsync()
    {
        if (Chance.Pick(services) is not { Replicas: not null } service)
            return;
        await managers.Api.DeleteAsync($"services/{service.Name}");
        services.Remove(service);
        Count("removals");
    }

    private Task ScaleAsync(CancellationToken stop) => Chance.Pick(services) is { Replicas: not null } service
        ? ReplaceAsync(service, service with { Replicas = 1 + Chance.Below(maxReplicas) }, "scalings", stop)
        : Task.CompletedTask;

    private Task UpdateAsync(CancellationToken stop)
    {
        var service = Chance.Pick(services);
        return ReplaceAsync(service, service with { Revision = service.Revision + 1 }, "rolling updates", stop);
    }

    private async Task ReplaceAsync(WantedService service, WantedService next, string kind, CancellationToken stop)
    {
        await PostVersionedAsync($"services/{service.Name}", next.ToSpec(), stop);
        services[services.IndexOf(service)] = next;
        Count(kind);
    }

    /// <summary>Drains one more node. When more than a fiftieth of the nodes are drained, the first of them becomes active again.</summary>
    private async Task DrainAsync(CancellationToken stop)
    {
        var node = Chance.Pick(fleet.Nodes).Id;
        if (drained.Contains(node))
            return;
        await SetAvailabilityAsync(node, "drain", stop);
        drained.Enqueue(node);
        Count("drains");
        if (drained.Count > 1 + (options.Agents / 50))
            await SetAvailabilityAsync(drained.Dequeue(), "active", stop);
    }

    /// <summary>Some nodes return before they are marked down, and half of them return without their containers.</summary>
    private async Task LoseNodeAsync()
    {
        if (await fleet.CutOffAsync(options.Away * 2 * Chance.Fraction()) is not { } node)
            return;
        var losesPower = Chance.Below(2) == 0;
        if (losesPower)
            node.Tasks.Fail(int.MaxValue);
        Count(losesPower ? "nodes without power" : "nodes cut off");
    }

    private Task SetAvailabilityAsync(NodeId node, string availability, CancellationToken stop) =>
        PostVersionedAsync($"nodes/{node}", new() { ["Role"] = "worker", ["Availability"] = availability }, stop);

    /// <summary>Updates an object, and tries again if the managers have changed it since its version was read.</summary>
    private async Task PostVersionedAsync(string path, JsonObject spec, CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var version = (await managers.Api.GetAsync(path))["Version"]!["Index"]!.GetValue<ulong>();
            try
            {
                await managers.Api.PostAsync($"{path}/update?version={version}", spec);
                return;
            }
            catch (InvalidOperationException refused) when (refused.Message.Contains("out of sequence", StringComparison.Ordinal))
            {
                Count("version conflicts");
            }
        }
    }

    private void Count(string kind, int more = 1) => Counts[kind] = Counts.GetValueOrDefault(kind) + more;
}
