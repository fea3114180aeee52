using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Finds the numbers that the host chose for a task's ports in host mode.</summary>
internal static class HostPortPlan
{
    /// <summary>Null if the spec has a number for every port.</summary>
    /// <param name="bound">The ports of the task's container.</param>
    internal static TaskPortStatus? Chosen(IReadOnlyList<PortConfig> wanted, IReadOnlyList<StoredPort> bound)
    {
        if (!wanted.Any(p => p.IsChosenByNode))
            return null;
        var numbered = wanted.Select(p => (p.Protocol, p.PublishedPort)).ToHashSet();
        var chosen = bound.Where(b => !numbered.Contains((b.Protocol, b.HostPort)))
            .GroupBy(b => (b.Protocol, b.ContainerPort, Address(b.HostIp)), b => b.HostPort)
            .ToDictionary(g => g.Key, g => new Queue<int>(g));
        return new() { Ports = [.. wanted.Select(p => p.IsChosenByNode ? p with { PublishedPort = Take(p) } : p)] };

        int Take(PortConfig port) =>
            chosen.GetValueOrDefault((port.Protocol, port.TargetPort, Address(port.HostIp))) is { Count: > 0 } left ? left.Dequeue() : 0;
    }

    private static string Address(string? hostIp) => string.IsNullOrEmpty(hostIp) ? "0.0.0.0" : hostIp;
}
