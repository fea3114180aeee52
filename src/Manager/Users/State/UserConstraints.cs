using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Keeps a deployer on the nodes that an admin has chosen. The API adds the user's constraints to each of its specs, so the scheduler
/// knows no users, and the policy refuses a spec that lacks them.
/// </summary>
internal static class UserConstraints
{
    internal static List<string> ListMissing(UserSpec user, TaskSpec task) => ListMissing(user.Constraints, task);

    /// <param name="user">Null for a client that is no deployer.</param>
    internal static ServiceSpec AddTo(ServiceSpec spec, UserSpec? user) => AddTo(spec, user?.Constraints);

    /// <remarks>Apply depends on the result, so a change here needs a capability.</remarks>
    internal static ServiceSpec AddTo(ServiceSpec spec, IReadOnlyList<string>? constraints)
    {
        if (ListMissing(constraints, spec.TaskTemplate) is not [_, ..] missing)
            return spec;
        var placement = spec.TaskTemplate.Placement ?? new();
        return spec with { TaskTemplate =
            spec.TaskTemplate with { Placement = placement with { Constraints = [.. placement.Constraints, .. missing] } } };
    }

    /// <summary>The first constraint of the deployer that the node does not meet; null if it meets all.</summary>
    internal static string? FindUnmet(UserSpec user, Node? node) =>
        (user.Constraints ?? []).FirstOrDefault(text => node is null || PlacementConstraint.Parse(text, out _)?.Holds(node) != true);

    /// <summary>The reason why the deployer may not build on the node; null if it may.</summary>
    internal static string? RefuseBuild(UserSpec user, Node? node, IEnumerable<Node> managers)
    {
        if (FindUnmet(user, node) is not { } unmet)
            return null;
        var other = managers.Where(manager => manager.Status.State == NodeState.Ready && FindUnmet(user, manager) is null)
            .Select(ManagerAddresses.ForUsers).FirstOrDefault(address => address is not null);
        var advice = other is var (host, port)
            ? $"connect to a manager that does, with ORCH_HOST=tcp://{new UriBuilder("tcp", host, port).Uri.Authority}"
            : "no manager that is up does, so build the image elsewhere and push it to a registry";
        return $"a build runs on the manager that takes it, and {node?.Description?.Hostname} does not meet the constraint {unmet} of user "
            + $"{user.Name}: {advice}";
    }

    private static List<string> ListMissing(IReadOnlyList<string>? constraints, TaskSpec task) =>
    [
        .. (constraints ?? []).Where(needed =>
            !(task.Placement?.Constraints ?? [])
                .Any(text => PlacementConstraint.Parse(text, out _) == PlacementConstraint.Parse(needed, out _))),
    ];
}
