using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Refuses a port for the cluster's encryption that is taken, and a manager behind NAT.</summary>
internal static class WireGuardChecks
{
    internal static IReadOnlyList<Problem> Check(ClusterState state, Command command) => command switch
    {
        UpdateSwarm { Spec.WireGuard: { Enabled: true } config } when config != state.Swarm?.Spec.WireGuard =>
            [.. SwarmValidation.CheckPorts(config, state.Swarm?.DataPathPort ?? 0, "WireGuard.Port")],
        UpdateNode { Spec.Role: NodeRole.Manager } update
            when state.Nodes.GetValueOrDefault(update.Id) is { Spec.Role: NodeRole.Worker, Description: { IsBehindNat: true } about } =>
        [
            new("Role", $"{about.Hostname} is behind NAT and can only call out, but every node has to connect to a manager: "
                + "promote another node"),
        ],
        _ => [],
    };
}
