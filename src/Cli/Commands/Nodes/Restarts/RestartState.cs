using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>The parts of a cluster's state on which the safety of a restart depends.</summary>
internal sealed record RestartState(Swarm Swarm, IReadOnlyList<Node> Nodes)
{
    internal IReadOnlyList<ClusterOperation> Operations { get; init; } = [];

    internal IReadOnlyList<Node> Managers => [.. Nodes.Where(node => node.ManagerStatus is not null)];

    internal static async Task<RestartState> ReadAsync(EngineClient client, CancellationToken stop) =>
        new(await client.GetAsync<Swarm>("/swarm", stop), await client.GetAsync<IReadOnlyList<Node>>("/nodes", stop))
        {
            Operations = await client.GetAsync<IReadOnlyList<ClusterOperation>>("/orch/operations", stop),
        };
}

/// <summary>A node that the user has chosen, with what a login to its host has found.</summary>
/// <param name="Facts">Null: no login leads to the node, and <see cref="Failure"/> says why.</param>
internal sealed record SurveyedNode(Node Node, RemoteHostFacts? Facts)
{
    internal SshLogin? Login { get; init; }

    internal string? Failure { get; init; }

    internal bool IsLocked { get; init; }

    internal string Name => NameOf(Node);

    internal string Role => Node.ManagerStatus switch { null => "worker", { Leader: true } => "leader", _ => "manager" };

    internal static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } name ? name : node.Id.Value;
}
