using System.Net;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Access.State;

/// <summary>Derives the entries of the <see cref="AccessTable"/> from the cluster's state.</summary>
internal static class AccessTablePlan
{
    /// <summary>The name of a one-off command's container has this after its service's name.</summary>
    internal const string OneOffInfix = ".run.";

    private const int MaxNodesListedInAnyCase = 32;

    /// <summary>Null if the service has no rule. One that is being removed keeps its rules, because its tasks still run.</summary>
    internal static ServiceAccess? Describe(ClusterState state, Service? service)
    {
        if (service is null)
            return null;
        var allow = service.Spec.Orch?.Allow ?? [];
        if (allow.Count == 0 && ListPorts(service).All(port => port.Allow.Count == 0))
            return null;
        var ports = ListPorts(service).DistinctBy(port => (port.Protocol, port.PublishedPort, port.HostIp, port.PublishMode)).ToList();
        var clients = allow.SelectMany(entry => ListNamed(state, entry)).SelectMany(client => WithNetworkOwner(state, client));
        var tasks = ports.Exists(IsOfTask) ? state.Tasks.OfService(service.Id).Where(task => task.OccupiesNode).ToList() : [];
        return new(service.Id, service.Spec.Name)
        {
            Allow = allow,
            Clients = allow.Count == 0 ? [] : [.. clients.Select(client => client.Id).Append(service.Id).Distinct().Order()],
            Ports = ports.FindAll(port => !IsOfTask(port) || tasks.SelectMany(task => task.HostPorts).Any(port.ConflictsWith)),
            Nodes = [.. tasks.Select(task => task.NodeId).Distinct().Order()],
        };

        static bool IsOfTask(PortConfig port) => port.PublishMode == "host";
    }

    /// <summary>A client that is being removed keeps its right, so that it can end its work.</summary>
    internal static IEnumerable<Service> ListNamed(ClusterState state, string entry) =>
        state.ServiceIndex.WithNamePrefix(AllowedServices.FindPrefix(entry) ?? entry).Concat(state.ServiceIndex.Removing.Values)
            .Where(service => AllowedServices.Matches(entry, service.Spec.Name));

    /// <summary>Whether every <c>allow</c> that names one version of a service means the same with the other.</summary>
    internal static bool IsSameClient(Service? old, Service? service) =>
        old is not null && service is not null && NetworkOf(old) == NetworkOf(service);

    /// <summary>The service of a one-off command's container; null for any other container.</summary>
    internal static Service? FindOwner(ClusterState state, string container) =>
        container.LastIndexOf(OneOffInfix, StringComparison.Ordinal) is > 0 and var end ? state.ServiceIndex.Named(container[..end]) : null;

    /// <summary>
    /// The builds of a first preview come before that preview exists. A large cluster sends its nodes' addresses only if it has a use.
    /// </summary>
    internal static bool MayHavePreviews(ClusterState state) =>
        state.Nodes.Count <= MaxNodesListedInAnyCase || state.Lifetimes.Count > 0
        || state.Users.Values.Any(stored => stored.User.Spec.HasPatterns);

    internal static List<string> ListAddresses(Node node) =>
    [
        .. new[] { node.Status.Addr, node.BoundAddr, node.DataPathAddr }.Concat(PublicAddresses.List(node))
            .Concat(node.Description?.HostAddresses ?? []).OfType<string>()
            .Where(text => AddressText.TryRead(text, out var address) && !IPAddress.IsLoopback(address))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];

    /// <summary>
    /// Whoever may deploy a stack can run programs in it, so each of its deployers needs the grant. A preview needs one such deployer.
    /// </summary>
    internal static List<string> ListConfinedStacks(ClusterState state)
    {
        var deployers = state.Users.Values.Select(stored => stored.User.Spec).Where(user => user.Role == UserRole.Deployer)
            .Select(user => PatternRights.WithPreviews(user, state)).ToList();
        return
        [
            .. from stack in deployers.SelectMany(user => user.Stacks).Union(state.Lifetimes.Keys).Order(StringComparer.Ordinal)
               let own = deployers.FindAll(user => user.HasStack(stack))
               let isGranted = own.TrueForAll(user => UserGrants.Allow(user, UserGrants.Metadata))
               where own.Count == 0 ? StackLifetime.IsPreview(state, stack) : !isGranted
               select stack,
        ];
    }

    /// <summary>The spec comes first: the allocator copies a new rule to the endpoint only in its next turn.</summary>
    private static IEnumerable<PortConfig> ListPorts(Service service) =>
        (service.Spec.EndpointSpec?.Ports ?? []).Concat(service.Endpoint.Ports).Concat(service.PreviousSpec?.EndpointSpec?.Ports ?? [])
            .Where(port => port.PublishedPort != 0);

    /// <summary>A service in another one's network namespace connects from that one's addresses.</summary>
    private static IEnumerable<Service> WithNetworkOwner(ClusterState state, Service client) =>
        NetworkOf(client) is { } name && state.ServiceIndex.Named(name) is { } owner ? [client, owner] : [client];

    private static string? NetworkOf(Service service) => service.Spec.TaskTemplate.ContainerSpec?.Orch?.NetworkOf;
}
