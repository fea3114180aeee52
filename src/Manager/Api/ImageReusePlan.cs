using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Keeps a stack's built image if a deploy brings another build of the same sources. Two such builds differ unless they share a cache:
/// commands give other files each time, and each deployer and each manager has a cache of its own.
/// </summary>
internal static class ImageReusePlan
{
    internal static Warned<StackSpec> Plan(ClusterState state, string stack, StackSpec spec)
    {
        var deployed = state.ServiceIndex.InStack(stack).Select(service => service.Spec).Where(old => SourceOf(old) is not null).ToList();
        var services = spec.Services.Select(service => Reuse(state, service, deployed)).ToList();
        var kept = services.Where((service, i) => ImageOf(service) != ImageOf(spec.Services[i])).Select(service => service.Name).ToList();
        var warning = $"Keeping the image of {string.Join(", ", kept)}: it has the same sources. To replace it, set build.no_cache";
        return new(spec with { Services = services }, kept.Count > 0 ? [warning] : []);
    }

    private static ServiceSpec Reuse(ClusterState state, ServiceSpec service, List<ServiceSpec> deployed)
    {
        var own = deployed.Find(old => old.Name == service.Name);

        // A client that has built nothing, such as the dashboard, sends the same image without the label.
        if (SourceOf(service) is not { } source)
            return own is not null && ImageOf(own) == ImageOf(service) ? WithImageOf(service, own) : service;
        var name = ImageOf(service).Split('@')[0];
        var same = deployed.Prepend(own)
            .FirstOrDefault(old => old is not null && SourceOf(old) == source && ImageOf(old).Split('@')[0] == name
            && (ImageOf(old) == ImageOf(service) || IsAvailable(state, old)));
        return same is null ? service : WithImageOf(service, same);
    }

    /// <summary>A deploy is also the way to get an image back whose copies are lost.</summary>
    private static bool IsAvailable(ClusterState state, ServiceSpec service) =>
        state.Images.TryGetValue(ImageNames.For(service.TaskTemplate), out var record) && ImageHolders.Ready(state, record).Any();

    /// <summary>Null also if the service has been given another image since it got the label.</summary>
    private static string? SourceOf(ServiceSpec service) =>
        service.Labels.GetValueOrDefault(StackSpec.BuildLabel)?.Split('@') is [var source, var digest]
        && ImageOf(service).EndsWith($"@{digest}", StringComparison.Ordinal)
            ? source
            : null;

    private static string ImageOf(ServiceSpec service) => service.TaskTemplate.ContainerSpec?.Image ?? "";

    private static ServiceSpec WithImageOf(ServiceSpec service, ServiceSpec other) => service with
    {
        Labels = new Dictionary<string, string>(service.Labels, StringComparer.Ordinal)
        {
            [StackSpec.BuildLabel] = other.Labels[StackSpec.BuildLabel],
        },
        TaskTemplate = service.TaskTemplate with { ContainerSpec = service.TaskTemplate.ContainerSpec! with { Image = ImageOf(other) } },
    };
}
