using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Checks an admin's change for the names that deployers have used before it. A deployer's spec passes while such a name means nothing,
/// so the change that gives the name its meaning has to pass too.
/// </summary>
internal static class ReferencePolicy
{
    /// <summary>Whether the command can fail the check. The others are written without a dry run.</summary>
    internal static bool Concerns(ClusterState state, Command command) => command switch
    {
        CreateService or UpdateService or DeployStack or RemoveService or RemoveStack when state.RouteIndex.Config.TraefikLabels => true,
        CreateService create => HasNames(create.Spec),
        UpdateService { Rollback: false } update => HasNames(update.Spec),
        DeployStack deploy => deploy.Spec.Services.Any(HasNames),
        UpdateSwarm update => update.Spec.Proxy?.TraefikLabels == true || state.RouteIndex.Config.TraefikLabels,
        _ => command is UpdateService or RestoreService or RestoreStack,
    } && state.Users.Values.Any(stored => stored.User.Spec.Role == UserRole.Deployer);

    internal static IEnumerable<string> Check(ClusterState before, ClusterState after) =>
        after.Services.ChangesSince(before.Services).Where(change => change.After is { PendingDelete: false })
            .SelectMany(change => RefuseMiddlewares(before, after, change.After!).Concat(RefuseVolumes(before, after, change.After!)))
            .Concat(SharedNamePolicy.Check(before, after)).Distinct(StringComparer.Ordinal);

    private static bool HasNames(ServiceSpec spec) => OwnershipSteps.Volumes(spec).Any() || TraefikLabels.MiddlewaresOf(spec).Any();

    private static IEnumerable<string> RefuseMiddlewares(ClusterState before, ClusterState after, Service defining) =>
        from name in TraefikLabels.MiddlewaresOf(defining.Spec).Select(middleware => middleware.Name)
        where !before.RouteIndex.Defining(name).Contains(defining.Id)
        from id in after.RouteIndex.UsingMiddleware(name)
        let service = before.Services.GetValueOrDefault(id)
        where service is not null
        let author = SpecAuthors.FindDeployer(
            before, service, spec => before.RouteIndex.Read(service with { Spec = spec }).SharedMiddlewares.Contains(name))
        where author is not null && !author.Owns(defining.Spec.Labels)
        let refusal = RoutePolicy.RefuseMiddleware(new(after, author), name)
        where refusal is not null
        select $"user {author.Name} has named the middleware {name} in service {service.Spec.Name}, which would get the definition in "
            + $"{defining.Spec.Name} with its headers and passwords. Choose another name, or allow that: {refusal}";

    /// <summary>The stack <c>shop</c> has taken <c>shop_eu_data</c> before the stack <c>shop_eu</c> existed.</summary>
    private static IEnumerable<string> RefuseVolumes(ClusterState before, ClusterState after, Service service) =>
        from name in OwnershipSteps.Volumes(service.Spec).Except(
            before.Services.GetValueOrDefault(service.Id) is { } old ? OwnershipSteps.Volumes(old.Spec) : []).Select(use => use.Name)
        let stack = StackNames.FromLabels(service.Spec.Labels)
        where StackNames.FromName(after, name) == stack
        from owner in Ownership.Find(before, Ownership.Volume, name)
        where owner.Stack != stack && StackNames.HasDeployer(after, owner.Stack) && StackNames.HasServices(after, owner.Stack)
        select $"volume {name} belongs to stack {owner.Stack}, whose deployers would get the data of stack {stack}: give it another name";
}
