using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.WhatIf;

/// <summary>The changes that a what-if assumes. They all happen at the same time.</summary>
internal sealed record WhatIfScenario
{
    /// <summary>The nodes that fall silent.</summary>
    internal IReadOnlyList<NodeId> Lost { get; init; } = [];

    internal IReadOnlyList<NodeId> Drained { get; init; } = [];
    internal IReadOnlyList<(ServiceId Service, ulong Replicas)> Scaled { get; init; } = [];

    /// <summary>The nodes that tasks have to leave.</summary>
    internal IEnumerable<NodeId> Nodes => Lost.Union(Drained);

    internal bool Scales(ServiceId service) => Scaled.Any(scaled => scaled.Service == service);

    internal WhatIfQuorum CountQuorum(ManagersView managers)
    {
        var voters = managers.Members.Where(member => member.Votes).ToList();
        var left = voters.Count(member => member.Reachable && !(member.Node is { } node && Lost.Contains(node)));
        return new(voters.Count, left, left > voters.Count / 2);
    }

    /// <summary>The entries that a leader writes when it misses the nodes' heartbeats.</summary>
    internal IEnumerable<Command> Losses(DateTimeOffset now) =>
        Lost.Select(node => new SetNodeState(node, NodeState.Down, "assumed to be lost", now) { At = now });

    /// <summary>The entries of an operator's drains and scalings.</summary>
    internal IEnumerable<Command> Requests(ClusterState state, DateTimeOffset now)
    {
        foreach (var node in Drained.Select(id => state.Nodes[id]))
            yield return new UpdateNode(node.Id, node.Version.Index, node.Spec with { Availability = NodeAvailability.Drain }) { At = now };
        foreach (var (id, replicas) in Scaled)
            yield return Scale(state.Services[id], replicas, now);
    }

    /// <summary>An autoscaled service gets the number as a fixed one, whatever its range is.</summary>
    internal static UpdateService Scale(Service service, ulong replicas, DateTimeOffset now)
    {
        var spec = service.Spec with
        {
            Mode = new() { Replicated = new() { Replicas = replicas } },
            Orch = service.Spec.Orch is { } own ? own with { Autoscale = null } : null,
            Labels = LabelsWithout(service.Spec, AutoscaleOptions.Table.Prefix),
        };
        return new(service.Id, service.Version.Index, spec) { At = now };
    }

    internal static Dictionary<string, string> LabelsWithout(ServiceSpec spec, string prefix) =>
        spec.Labels.Where(label => !label.Key.StartsWith(prefix, StringComparison.Ordinal)).ToDictionary(StringComparer.Ordinal);
}
