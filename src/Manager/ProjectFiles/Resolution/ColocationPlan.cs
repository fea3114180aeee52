using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>Keeps services on one node that need one host without sharing data: for a common network, or for one engine's socket.</summary>
internal static class ColocationPlan
{
    private const string ComposeLabel = "com.docker.compose.";

    internal static PlannedServices Plan(List<ServiceSpec> services, MountContext context) =>
        ForEngine(ForNetworks(services, context), context);

    /// <summary>A global service has a task on every node, so a service that joins its namespaces can run anywhere.</summary>
    private static List<ServiceSpec> ForNetworks(List<ServiceSpec> services, MountContext context)
    {
        var groups = new Dictionary<string, PlacementGroup>(StringComparer.Ordinal);
        var everywhere = services.Where(service => service.Mode.IsGlobal).Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        IEnumerable<string> Owners(ServiceSpec spec) => JoinedServices.List(spec.TaskTemplate).Where(one => !everywhere.Contains(one));
        foreach (var members in ServiceGroups.Connect(services, service => [service.Name, .. Owners(service)]))
        {
            if (members.Count == 1 || members.Find(service => !Owners(service).Any()) is not { } owner)
                continue;
            foreach (var member in members)
                groups[member.Name] = PlacementGroup.CreateMovable($"{context.Stack}_network-{context.KeyOf(owner)}", context.Stack);
        }

        return services.ConvertAll(service => groups.GetValueOrDefault(service.Name)?.Add(service) ?? service);
    }

    /// <summary>
    /// A container that has the engine's socket looks for the others there, and by Compose's labels. In a file for Swarm it
    /// knows of other nodes.
    /// </summary>
    private static PlannedServices ForEngine(List<ServiceSpec> services, MountContext context)
    {
        var messages = new MountMessages();
        var user = services.Find(service => NodePaths.FindSocket(service) is not null);
        if (user is null || services.Count == 1)
            return new(services, messages);
        var written = context.FindStated(NodePaths.FindSocket(user)!.Source);
        var group = PlacementGroup.CreateMovable(context.Stack + PlacementGroup.EngineSuffix, context.Stack);
        if (written is { IsLocal: true })
            return new(services, messages);
        var isWanted = Dialect.Find(context.Paths.Dialect) is { AssumesOneHost: true } || written is { AsksForVolume: true };
        if (!isWanted)
        {
            if (context.FindDeployed(user) is null)
            {
                messages.Lines.Add($"Service {user.Name} sees only its own node's containers through docker.sock; "
                    + "\"x-orch: {data: follow}\" on that mount keeps the stack on one node");
            }

            return new(services, messages);
        }

        if (!context.Deployed.Services.SelectMany(one => PlacementGroup.List(one.Mounts)).Any(known => known.Name == group.Name))
        {
            messages.Lines.Add($"The stack runs on one node and moves as a whole, because {user.Name} looks for containers through "
                + "docker.sock; \"x-orch: {data: local}\" on that mount lets it spread");
        }

        var grouped = services.ConvertAll(service => MountContext.CanStayOnOneNode(service) ? group.Add(service) : service);
        return new(grouped.ConvertAll(service => WithComposeLabels(service, context)), messages);
    }

    private static ServiceSpec WithComposeLabels(ServiceSpec service, MountContext context)
    {
        var container = service.TaskTemplate.ContainerSpec!;
        var labels = new SortedDictionary<string, string>(container.Labels.ToDictionary(), StringComparer.Ordinal)
        {
            [ComposeLabel + "project"] = context.Stack,
            [ComposeLabel + "service"] = context.KeyOf(service),
            [ComposeLabel + "container-number"] = "1",
            [ComposeLabel + "oneoff"] = "False",
        };
        return service with { TaskTemplate = service.TaskTemplate with { ContainerSpec = container with { Labels = labels } } };
    }
}
