using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Restarts of a lab's daemons, also with another release.</summary>
internal static class LabRestarts
{
    /// <summary><c>orch lab VERB</c> of the given binary. The daemons that it starts run that binary too.</summary>
    internal static CommandRunner Control(this LabCluster lab, string binary, string verb) => new([binary, .. lab.Command(verb)[1..]]);

    /// <summary>This manager sees all nodes as ready, and all managers as reachable.</summary>
    internal static async Task AssertNodesReadyAsync(this LabCluster lab, string manager)
    {
        foreach (var node in await lab.ListAsync<Node>(manager, "/nodes"))
        {
            Assert.True(
                node is { Status.State: NodeState.Ready }
                    and ({ Spec.Role: NodeRole.Worker } or { ManagerStatus.Reachability: Reachability.Reachable }),
                $"{node.Description?.Hostname} is {node.Status.State} {node.ManagerStatus?.Reachability}");
        }
    }
}
