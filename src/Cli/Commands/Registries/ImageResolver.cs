using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>An image as a service's spec has it.</summary>
/// <param name="Name">With the digest, if that is known.</param>
/// <param name="Platforms">The platforms for which the image exists; empty: not known.</param>
internal sealed record ServiceImage(string Name, params IReadOnlyList<Platform> Platforms);

/// <summary>
/// Pins images of services to the digest that their tag has now, so that every node runs the same image even if the tag changes. The daemon
/// knows the digest of an image that was built or loaded on its host, and asks the registry for that of others.
/// </summary>
internal static class ImageResolver
{
    /// <summary>
    /// Adds the digest to an image's name. If the daemon cannot provide it, prints a warning and returns the name unchanged.
    /// </summary>
    internal static async Task<ServiceImage> ResolveAsync(this Invocation call, string image, CancellationToken stop)
    {
        if (IsPinned(image))
            return new(image);
        try
        {
            return await call.QueryRegistryAsync(image, stop);
        }
        catch (EngineException e)
        {
            if (call.Shell.ErrorIsTerminal)
                return new(image); // the manager warns of the same, and a task that cannot get the image reports the reason
            await call.Shell.Error.WriteLineAsync(
                $"image {image} could not be accessed on a registry to record its digest: {e.Message}. Each node will access {image} independently, possibly leading to different nodes running different versions of the image.");
            return new(image);
        }
    }

    /// <summary>Adds the digest with which this host pulled or pushed the image; null if it did neither.</summary>
    internal static ServiceImage? Pinned(string image, ImageInspect here)
    {
        if (IsPinned(image))
            return new(image);
        var name = RegistryCalls.Name(image);
        var digest = here.RepoDigests.FirstOrDefault(
            d => d.StartsWith(name.FamiliarRepository + "@", StringComparison.Ordinal))?[name.FamiliarRepository.Length..];
        return digest is null ? null : new(name.Familiar + digest);
    }

    /// <summary>The image with its digest and platforms.</summary>
    /// <exception cref="EngineException">The registry does not have it, or does not answer.</exception>
    internal static async Task<ServiceImage> QueryRegistryAsync(this Invocation call, string image, CancellationToken stop)
    {
        var request = await call.RegistryRequestAsync(image, stop);
        var reply = await call.Client.GetAsync<DistributionReply>(request.Path, stop, request.Credentials);
        return new($"{RegistryCalls.Name(image).Familiar}@{reply.Descriptor.Digest}", PlatformsOf(reply.Platforms));
    }

    internal static async Task<GetRequest> RegistryRequestAsync(this Invocation call, string image, CancellationToken stop) => new(
        $"/distribution/{EngineClient.Name(RegistryCalls.Name(image).Familiar)}/json",
        RegistryHeader.From(await call.CredentialsAsync(image, stop)));

    internal static string LocalPath(string image) => $"/images/{EngineClient.Name(RegistryCalls.Name(image).Familiar)}/json";

    /// <summary>This host's image of that name; null if it has none.</summary>
    internal static async Task<ImageInspect?> FindLocalAsync(this Invocation call, string image, CancellationToken stop)
    {
        try
        {
            return await call.Client.GetAsync<ImageInspect>(LocalPath(image), stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }

    /// <param name="image">Its platforms replace those of the spec.</param>
    internal static ServiceSpec WithImage(this ServiceSpec spec, ServiceImage image)
    {
        var task = spec.TaskTemplate;
        return spec with
        {
            TaskTemplate = task with
            {
                ContainerSpec = (task.ContainerSpec ?? new ContainerSpec()) with { Image = image.Name },
                Placement = image.Platforms.Count + (task.Placement?.Platforms.Count ?? 0) == 0
                    ? task.Placement
                    : (task.Placement ?? new()) with { Platforms = image.Platforms },
            },
        };
    }

    /// <summary>Whether the name says which content is wanted: by a digest, or because it is an image's ID.</summary>
    internal static bool IsPinned(string image) =>
        image.Contains('@') || image.StartsWith("sha256:", StringComparison.Ordinal) || RegistryCalls.Name(image).Digest is not null;

    /// <summary>The platforms of an image as a placement. An attestation has the platform <c>unknown</c>.</summary>
    internal static List<Platform> PlatformsOf(IEnumerable<DistributionPlatform> platforms) =>
    [
        .. platforms.Where(platform => platform.Os != "unknown")
            .Select(platform => new Platform { Os = platform.Os, Architecture = platform.Architecture }).Distinct(),
    ];
}
