using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Chooses the managers, so that their number is odd. No manager is ever demoted.</summary>
/// <param name="Managers">The new servers that become managers.</param>
/// <param name="Promoted">The workers that become managers.</param>
internal sealed record ServerRolePlan(IReadOnlyList<Server> Managers, IReadOnlyList<Node> Promoted, string? Problem)
{
    private const int UsualManagers = 3;

    internal static ServerRolePlan Create(SetupState state, int? wanted)
    {
        var present = state.Nodes.Count(node => node.Spec.Role == NodeRole.Manager);
        var joining = state.NewServers.ToList();
        var workers = state.Nodes
            .Where(node => node is { Spec.Role: NodeRole.Worker, Status.State: NodeState.Ready } && !SetupPlan.IsBehindNat(node))
            .OrderBy(node => state.ServerOf(node)?.Url is null).ThenBy(node => node.CreatedAt).ToList();
        var available = present + joining.Count + workers.Count;
        if (wanted < present)
            return new([], [], $"--managers {wanted}: the cluster has {present} managers: demote some with 'orch node demote' first");
        if (wanted > available)
            return new([], [], $"--managers {wanted}: only {available} of the servers can be managers");

        // A larger cluster keeps the number that its operator has chosen. An even number remains from an interrupted run.
        var usual = state.Nodes.Count < UsualManagers && available >= UsualManagers ? UsualManagers : present | 1;
        var missing = (wanted ?? (usual <= available ? usual : present)) - present;
        return new([.. joining.Take(missing)], [.. workers.Take(missing - joining.Count)], null);
    }

    /// <summary>
    /// The named server gets the old node's role. An even number of other managers remains from an interrupted run that has demoted it.
    /// </summary>
    internal static ServerRolePlan Replace(SetupState state, Node old)
    {
        var (server, node) = (state.Servers[0], state.NodeOf(state.Servers[0]));
        var others = state.Nodes.Count(other => other.Spec.Role == NodeRole.Manager && other.Id != old.Id && other != node);
        if (node?.Spec.Role == NodeRole.Manager || (old.Spec.Role == NodeRole.Worker && int.IsOddInteger(others)))
            return new([], [], null);
        return node is null ? new([server], [], null) : new([], [node], null);
    }
}
