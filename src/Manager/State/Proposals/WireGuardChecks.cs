using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Refuses the commands that would leave a node outside the cluster's encryption, or a manager behind NAT.</summary>
internal static class WireGuardChecks
{
    internal static IReadOnlyList<Problem> Check(ClusterState state, Command command) => command switch
    {
        UpdateSwarm { Spec.WireGuard: { Enabled: true } config } when config != state.Swarm?.Spec.WireGuard =>
        [
            .. ClusterCapabilities.WireGuard.Check(
                state.NodeIndex.Outdated.Values.Where(n => !WireGuardNodes.HasLeft(n)), "WireGuard.Enabled"),
            .. SwarmValidation.CheckPorts(config, state.Swarm?.DataPathPort ?? 0, "WireGuard.Port"),
        ],
        JoinNode { Node: { } node }
            when state.Swarm?.Spec.WireGuard is { Enabled: true } && !ClusterCapabilities.WireGuard.IsSupportedBy(node) =>
        [
            new("", $"this cluster encrypts the traffic between its nodes, which needs orch {ClusterCapabilities.WireGuard.Release}: "
                + "upgrade this host first"),
        ],
        UpdateNode { Spec.Role: NodeRole.Manager } update
            when state.Nodes.GetValueOrDefault(update.Id) is { Spec.Role: NodeRole.Worker, Description: { IsBehindNat: true } about } =>
        [
            new("Role", $"{about.Hostname} is behind NAT and can only call out, but every node has to connect to a manager: "
                + "promote another node"),
        ],
        _ => [],
    };
}
