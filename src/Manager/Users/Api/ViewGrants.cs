using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Tells a deployer's own objects from those of the stacks that it may only view.</summary>
/// <param name="current">Returns the deployer's scope in the newest state.</param>
internal sealed class ViewGrants(Func<DeployerScope> current) : IViewGrants
{
    private const string ServiceLabel = "com.docker.swarm.service.id";

    private ClusterState State => current().State;

    private UserSpec User => current().User;

    public string? FindStackOfService(string id) => StackOf(State.Services.GetValueOrDefault(new(id))?.Spec.Labels);

    /// <remarks>A type that is missing here is redacted, so a new route can hide too much, but never too little.</remarks>
    public bool IsOwn(object value) => value switch
    {
        Service service => User.Owns(service.Spec.Labels),
        ServiceTask task => current().OwnsService(task.ServiceId),
        StoredPayload payload => current().HasPayload(payload),
        Network network => current().HasNetwork(network),
        Volume volume => User.Owns(volume.Labels),
        VolumeOverview overview => current().HasVolume(overview.Volume.Name),
        RouteOverview route => current().OwnsService(route.ServiceId),
        RouteTraffic traffic => current().OwnsService(traffic.ServiceId),
        AccessLogEntry { Service: { } name } => State.ServiceIndex.Named(name) is { } service && IsOwn(service),
        ClusterProblem { Stack: { } stack } => User.HasStack(stack),
        ClusterOperation { Stack: { } stack } => User.HasStack(stack),
        ContainerSummary container => OwnsContainer(container.Labels),
        EventMessage { Type: "container" } message => OwnsContainer(message.Actor.Attributes),
        EventMessage { Type: "service" } message => current().OwnsService(new(message.Actor.Id)),
        EventMessage { Type: "stack" } message => User.HasStack(message.Actor.Id),
        ImageInspect or ImageSummary => true, // the grant shows no images
        _ => false,
    };

    public string? RefuseChange(string kind, string reference)
    {
        try
        {
            return FindStack(kind, reference) is { } stack && UserGrants.Views(User, stack) && !User.HasStack(stack)
                ? $"user {User.Name} may only view stack {stack}"
                : null;
        }
        catch (ApiException)
        {
            return null; // the reference means no object, or several
        }
    }

    private static string? StackOf(IReadOnlyDictionary<string, string>? labels) => labels is null ? null : StackNames.FromLabels(labels);

    private bool OwnsContainer(IReadOnlyDictionary<string, string> labels) =>
        current().OwnsService(new(labels.GetValueOrDefault(ServiceLabel, "")));

    private string? FindStack(string kind, string reference) => kind switch
    {
        "stacks" => reference,
        "services" => StackOf(ClusterLookup.Service(State, reference).Spec.Labels),
        "containers" => FindStackOfService(TaskContainers.TryFind(State, reference, TaskNaming.Any)?.ServiceId.Value ?? ""),
        "networks" => StackOf(ClusterLookup.Network(State.Networks.Values, reference)?.Labels),
        "secrets" => StackOf((State.FindPayload(reference) ?? State.SecretNamed(reference))?.Content.Labels),
        "configs" => StackOf((State.FindPayload(reference) ?? State.ConfigNamed(reference))?.Content.Labels),
        "volumes" => FindStackOfVolume(reference),
        "images" => StackNames.FromName(State, reference),
        _ => null,
    };

    /// <summary>A grant for the volume allows more than a view, so its errors stay.</summary>
    private string? FindStackOfVolume(string name)
    {
        if (current().HasVolume(name) || UserGrants.Allow(User, $"{UserGrants.Volume}:{name}"))
            return null;
        return Ownership.Find(State, Ownership.Volume, name) is [var owner, ..] ? owner.Stack : StackNames.FromName(State, name);
    }
}
