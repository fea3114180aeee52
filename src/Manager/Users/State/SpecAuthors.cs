using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>Finds the deployer who wrote a part of a service's spec. A later change of other parts by an admin approves nothing.</summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal static class SpecAuthors
{
    /// <summary>Null if the author is an admin, or a user who was removed.</summary>
    /// <param name="hasPart">Whether a version of the spec has the part.</param>
    internal static UserSpec? FindDeployer(ClusterState state, Service service, Func<ServiceSpec, bool> hasPart) =>
        FindDeployer(state, FindClient(state, service, hasPart));

    /// <summary>The author, as <see cref="Manager.State.Commands.Command.By"/> names it.</summary>
    private static string? FindClient(ClusterState state, Service service, Func<ServiceSpec, bool> hasPart)
    {
        var first = ServiceHistory.Read(state, service).Revisions.Reverse().TakeWhile(revision => hasPart(revision.Spec)).LastOrDefault();

        // The leader writes the specs that a deploy has held back, so these versions name no client.
        return first?.Stamp.By ?? state.Deploys.GetValueOrDefault(StackNames.FromLabels(service.Spec.Labels) ?? "")?.Status.By;
    }

    /// <param name="client">As <see cref="Manager.State.Commands.Command.By"/>.</param>
    internal static UserSpec? FindDeployer(ClusterState state, string? client) =>
        ClusterUser.FindName(client) is { } name && state.UserNamed(name)?.User.Spec is { Role: UserRole.Deployer } deployer
            ? PatternRights.WithPreviews(deployer, state)
            : null;
}
