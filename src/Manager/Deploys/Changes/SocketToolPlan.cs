using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Finds the services of other stacks that look for containers through their node's socket, as a common proxy does.</summary>
/// <param name="deployer">The caller, unless it is an admin. It learns only of the tools on the networks that its services use.</param>
internal sealed class SocketToolPlan(ClusterState state, string stack, UserSpec? deployer)
{
    /// <summary>One pass over all services for a deploy with Compose's dialect.</summary>
    private List<ServiceSpec> Others => field ??=
    [
        .. from service in state.Services.Values
           where !service.PendingDelete && !StackSteps.InStack(service.Spec.Labels, stack)
           where Dialect.Of(service.Spec.Labels).AssumesOneHost
           orderby service.CreatedAt
           select service.Spec,
    ];

    internal List<ServiceSpec> Tools => field ??= Others.FindAll(IsTool);

    internal bool ShareNetwork(ServiceSpec a, ServiceSpec b) => ListNetworks(a).Intersect(ListNetworks(b), StringComparer.Ordinal).Any();

    /// <summary>Joining needs the grant <c>volume:GROUP</c>. Without it, a deployer's next deploy would be refused.</summary>
    internal bool MayJoin(string group) => state.Users.Values
        .Select(stored => PatternRights.WithPreviews(stored.User.Spec, state, deployer is null ? null : stack))
        .Where(user => user.Role == UserRole.Deployer && user.HasStack(stack))
        .All(user => MountPolicy.RefuseName(new(state, user), new() { Name = stack }, new() { Source = group }) is null);

    /// <summary>Warns of the tools and stacks that no group connects, when one of the two is new.</summary>
    internal IEnumerable<string> Warn(List<ServiceSpec> services)
    {
        const string Limit = "sees only its own node's containers through docker.sock";
        var added = services.FindAll(service => state.ServiceIndex.Named(service.Name) is null);
        var strangers = Tools.Where(tool => added.Count > 0 && IsVisible(tool) && !services.Exists(own => ShareNetwork(own, tool)));
        foreach (var tool in strangers)
            yield return $"{tool.Name} {Limit}. If it has to find a service of this stack, give the two a common network";
        foreach (var tool in added.Where(IsTool))
        {
            var groups = PlacementGroup.ListMovable(tool).Select(group => group.Name).ToList();
            if (Others.Exists(other => IsVisible(other) && !PlacementGroup.ListMovable(other).Any(group => groups.Contains(group.Name))))
                yield return $"{tool.Name} {Limit}. If it has to find a service of another stack, give the two a common network, and "
                    + "deploy that stack again";
        }
    }

    private static bool IsTool(ServiceSpec service) => !service.Mode.IsGlobal && NodePaths.FindSocket(service) is not null;

    private bool IsVisible(ServiceSpec service) => deployer?.Owns(service.Labels) != false;

    /// <summary>A request has the networks' names, and a stored spec their ids.</summary>
    private IEnumerable<string> ListNetworks(ServiceSpec service) =>
        from attached in service.TaskTemplate.Networks
        where !PredefinedNetworks.IsReserved(attached.Target)
        select state.Networks.GetValueOrDefault(new(attached.Target))?.Name ?? attached.Target;
}
