using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>The parts of a cluster's state on which the safety of a restart depends.</summary>
internal sealed record UpgradeState(Swarm Swarm, IReadOnlyList<Node> Nodes)
{
    internal IReadOnlyList<OwnedVolume> Volumes { get; init; } = [];

    internal IReadOnlyList<ClusterOperation> Operations { get; init; } = [];

    internal IReadOnlyList<Node> Managers => [.. Nodes.Where(node => node.ManagerStatus is not null)];

    internal static async Task<UpgradeState> ReadAsync(EngineClient client, CancellationToken stop)
    {
        List<OwnedVolume> volumes = [.. (await client.OwnedVolumesOrFailAsync(stop)).Select(overview => overview.Volume)];
        return new(await client.GetAsync<Swarm>("/swarm", stop), await client.GetAsync<IReadOnlyList<Node>>("/nodes", stop))
        {
            Volumes = volumes, Operations = await ReadOperationsAsync(client, volumes, stop),
        };
    }

    private static async Task<IReadOnlyList<ClusterOperation>> ReadOperationsAsync(
        EngineClient client, List<OwnedVolume> volumes, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<IReadOnlyList<ClusterOperation>>("/orch/operations", stop);
        }
        catch (EngineException e) when (e.IsUnknownRoute)
        {
            var stacks = await client.GetAsync<IReadOnlyList<StackSummary>>("/orch/stacks", stop);
            return ReleasedManagers.ListOperations(stacks, await client.GetAsync<IReadOnlyList<Service>>("/services", stop), volumes);
        }
    }
}

/// <summary>A node that the user has chosen, with what a login to its host has found.</summary>
/// <param name="Facts">Null: no login leads to the node, and <see cref="Failure"/> says why.</param>
internal sealed record SurveyedNode(Node Node, RemoteHostFacts? Facts)
{
    internal SshLogin? Login { get; init; }

    internal string? Failure { get; init; }

    internal bool IsLocked { get; init; }

    internal string Name => NameOf(Node);

    internal static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } name ? name : node.Id.Value;
}
