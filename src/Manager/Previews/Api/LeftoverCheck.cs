using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Previews.Api;

/// <summary>
/// Asks the nodes before a preview takes the name of a stack that has had volumes. Apply knows neither the copies whose record has ended,
/// nor every volume of a node.
/// </summary>
internal static class LeftoverCheck
{
    /// <exception cref="ApiException">409: a node has data of the former stack, or may have.</exception>
    internal static async Task RequireNoneAsync(ClusterAccess access, ClusterState state, DeployStack deploy, CancellationToken stop)
    {
        var stack = deploy.Name;
        if (deploy.Spec.ExpireAfter is null || StackLifetime.IsPreview(state, stack) || StackNames.HasServices(state, stack))
            return;
        if (access.Manager.NodeVolumes is not { } nodes || LifetimeSteps.ListOwnedNames(state, stack) is not [_, ..] names)
            return;
        foreach (var node in await nodes.ListAsync(state, [.. state.Nodes.Values], stop))
        {
            var volumes = node.Usage?.Volumes ?? throw new ApiException(
                409, $"node {node.Hostname} may have data of an earlier stack {stack}, and does not list it: {node.Problem}. "
                + "Choose another name, or deploy when the node is back");
            foreach (var volume in volumes)
            {
                if (names.Exists(name => ExpiringVolumes.Overlap(name, VolumeCopyNames.FindOriginal(volume) ?? volume.Name)))
                    throw new ApiException(409, $"{LifetimeSteps.DescribeLeftover(stack, $"the volume {volume.Name} on {node.Hostname}")}"
                        + $", and a copy with \"orch volume rm --node {node.Hostname} NAME\"");
            }
        }
    }
}
