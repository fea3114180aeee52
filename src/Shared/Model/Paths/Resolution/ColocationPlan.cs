using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Shared.Model.Paths.Resolution;

/// <summary>Keeps services on one node that need one host without sharing data: for a common network, or for one engine's socket.</summary>
internal static class ColocationPlan
{
    private const string ComposeLabel = "com.docker.compose.";

    internal static List<ServiceSpec> Plan(List<ServiceSpec> services, MountContext context) =>
        ForEngine(ForNetworks(services, context), context);

    private static ServiceSpec With(ServiceSpec service, string volume, MountContext context) =>
        MountContext.WithMounts(service, [.. MountContext.MountsOf(service), context.Placement(volume, PathMounts.GroupPlacement)]);

    /// <summary>A global service has a task on every node, so a service that joins its namespaces can run anywhere.</summary>
    private static List<ServiceSpec> ForNetworks(List<ServiceSpec> services, MountContext context)
    {
        var volumes = new Dictionary<string, string>(StringComparer.Ordinal);
        var everywhere = services.Where(service => service.Mode.IsGlobal).Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        IEnumerable<string> Owners(ServiceSpec spec) => JoinedServices.List(spec.TaskTemplate).Where(one => !everywhere.Contains(one));
        foreach (var group in ServiceGroups.Connect(services, service => [service.Name, .. Owners(service)]))
        {
            if (group.Count == 1 || group.Find(service => !Owners(service).Any()) is not { } owner)
                continue;
            foreach (var member in group)
                volumes[member.Name] = $"{context.Stack}_network-{context.KeyOf(owner)}";
        }

        return services.ConvertAll(service => volumes.TryGetValue(service.Name, out var volume) ? With(service, volume, context) : service);
    }

    /// <summary>
    /// A container that has the engine's socket looks for the others there, and by Compose's labels. In a file for Swarm it
    /// knows of other nodes, and a stack that exists works as it is.
    /// </summary>
    private static List<ServiceSpec> ForEngine(List<ServiceSpec> services, MountContext context)
    {
        var user = services.Find(service => MountContext.MountsOf(service).Any(IsSocket));
        if (user is null || services.Count == 1)
            return services;
        var written = context.FindStated(MountContext.MountsOf(user).First(IsSocket).Source!);
        var volume = $"{context.Stack}_engine-group";
        var isKept = context.Deployed.Services.Any(service => service.Mounts.Any(mount => mount.Source == volume));
        var isForOneHost = context.Paths.Dialect == Dialect.Compose.Name;
        if (written is { IsLocal: true })
            return services;
        var isNewComposeStack = isForOneHost && context.Deployed.Services.Count == 0;
        var isWanted = isNewComposeStack || written is { AsksForVolume: true };
        if (!isKept && !isWanted)
        {
            if (isForOneHost || context.FindDeployed(user) is null)
            {
                context.Lines.Add($"Service {user.Name} sees only its own node's containers through docker.sock; "
                    + "\"x-orch: {data: follow}\" on that mount keeps the stack on one node");
            }

            return services;
        }

        if (!isKept)
        {
            context.Lines.Add($"The stack runs on one node and moves as a whole, because {user.Name} looks for containers through "
                + "docker.sock; \"x-orch: {data: local}\" on that mount lets it spread");
        }

        return services.ConvertAll(service =>
            WithComposeLabels(MountContext.CanStayOnOneNode(service) ? With(service, volume, context) : service, context));
    }

    private static bool IsSocket(Mount mount) => mount.Type == "bind" && NodePaths.IsEngineSocket(mount.Source);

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
