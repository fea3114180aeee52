using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// Prepares the images of a stack's services: builds them, pins them to digests, and adds the credentials that nodes need.
/// </summary>
/// <param name="resolve"><c>always</c>, <c>changed</c> or <c>never</c>.</param>
/// <param name="sendsCredentials">Send the user's credentials for the images' registries to the nodes.</param>
internal sealed class StackImages(Invocation call, string resolve, bool sendsCredentials)
{
    /// <summary>The results of the builds by the image's name. Null: the daemon reported none, or a dry run skipped the build.</summary>
    private readonly Dictionary<string, BuiltImage?> built = new(StringComparer.Ordinal);

    /// <summary>For a dry run: the deployed images that stand for their next builds, by the image's name.</summary>
    private readonly Dictionary<string, ServiceImage> assumed = new(StringComparer.Ordinal);

    /// <summary>The images that a deploy would build, and that do not exist yet. No registry is asked for them.</summary>
    private readonly HashSet<string> unbuilt = new(StringComparer.Ordinal);

    /// <summary>The images of the services that the deploy leaves out, by the service's name.</summary>
    private readonly Dictionary<string, ServiceImage> skipped = new(StringComparer.Ordinal);

    internal bool AsksRegistries => resolve != "never";

    /// <summary>These services get no build and no registry's digest. Their mounts are planned with the images that they have.</summary>
    internal async Task SkipAsync(IReadOnlyList<ComposeService> services, string stack, CancellationToken stop)
    {
        var deployed = services.Count == 0 ? [] : await DeployedAsync(stack, stop);
        foreach (var service in services)
        {
            var name = StackConversion.NameOf(service, stack);
            skipped[name] = deployed.FirstOrDefault(known => known.Spec.Name == name) is { } known
                ? ImageOf(known.Spec)
                : new(StackConversion.ImageOf(service, stack));
        }
    }

    /// <summary>For a dry run: the last build of each image that every deploy builds stands for the next one.</summary>
    internal async Task SkipBuildsAsync(ComposeFile file, string stack, CancellationToken stop)
    {
        foreach (var service in file.Services.Where(s => s.Build is not null && (s.Image is null || s.Pull == PullPolicy.Build)))
        {
            var image = StackConversion.ImageOf(service, stack);
            if (await call.FindLocalAsync(image, stop) is null)
                unbuilt.Add(image);
            else
                built[image] = null;
        }

        var names = file.Services.Where(s => s.Build is not null).Select(s => StackConversion.ImageOf(s, stack)).ToList();
        foreach (var spec in names.Count == 0 ? [] : (await DeployedAsync(stack, stop)).Select(service => service.Spec))
        {
            if (spec.Labels.ContainsKey(StackSpec.BuildLabel) && spec.Labels.GetValueOrDefault(StackSpec.ImageLabel) is { } name
                && names.Contains(name))
                assumed[name] = ImageOf(spec);
        }
    }

    /// <summary>
    /// Builds the images of services with <c>build</c>. Uses an existing image instead if the file names it and it does not come from a
    /// build on this host.
    /// </summary>
    internal async Task BuildAsync(ComposeFile file, string stack, TerminalWriter output, CancellationToken stop)
    {
        foreach (var service in file.Services)
        {
            if (service.Build is not { } build)
                continue;
            var image = StackConversion.ImageOf(service, stack);
            var (inputs, blockers) = StackBuildInputs.Find(call, file, service.Name, build);
            var here = service.Image is null || service.Pull == PullPolicy.Build ? null : await call.FindLocalAsync(image, stop);
            if (service.Image is not null && service.Pull != PullPolicy.Build)
            {
                if (here is not null
                    ? blockers.Count > 0 || !IsBuiltAgain(service, build, here)
                    : await IsInRegistryAsync(image, service.Pull, stop))
                {
                    await output.WriteLineAsync($"Using the existing image {image} for service {service.Name}; to build it at every deploy, set pull_policy: build");
                    continue;
                }

                if (blockers.Count > 0)
                    throw new CommandException($"neither this host nor a registry has the image {image} of service {service.Name}, and it cannot be built:\n{string.Join('\n', blockers)}");
            }

            if (blockers.Count > 0)
                throw new CommandException(string.Join('\n', blockers));
            if (built.Count == 0)
                await DeployedAsync(stack, stop); // a host that is not a manager refuses this, which spares the build
            await output.WriteLineAsync($"Building {image} for service {service.Name}");
            await using var steps = call.Shell.IsTerminal ? new CachedStepFilter(output.Raw) : null;
            try
            {
                built[image] = await BuildCommand.RunAsync(
                    call, build with { Tags = [image, .. build.Tags] }, inputs, steps is null ? output : new(steps), stop);
                if (steps is { IsHolding: true })
                    await output.WriteLineAsync("  all steps are cached");
            }
            catch (CommandException e)
            {
                steps?.Release();
                var instead = here is null ? "" : "\nTo deploy the image that this host has, set pull_policy: missing";
                throw new CommandException($"{build.At}: the build of service {service.Name} failed: {e.Message}{instead}");
            }
        }
    }

    internal async Task<StackSpec> ResolveAsync(StackSpec spec, ComposeFile file, string stack, CancellationToken stop)
    {
        await VolumeQueries.RequireSupportAsync(call.Client, file, spec, stop);
        if (file.Services.Any(service => service.Routes.Count > 0))
            await call.Client.RequireRoutesAsync(stop);
        var policies = file.Services.ToDictionary(s => StackConversion.NameOf(s, stack), s => s.Pull, StringComparer.Ordinal);
        var pinned = resolve == "always" ? [] : await PinnedAsync(stack, stop);
        var images = new Dictionary<(string Image, PullPolicy Policy), ServiceImage>();
        var services = new List<ServiceSpec>();
        foreach (var service in spec.Services)
        {
            if (skipped.TryGetValue(service.Name, out var kept))
            {
                services.Add(service.WithImage(kept));
                continue;
            }

            var name = service.TaskTemplate.ContainerSpec!.Image;
            RegistryCalls.Name(name); // throws if the name is invalid, for example because a variable is empty
            var isBuilt = built.TryGetValue(name, out var result);
            // In the registry, the tag of an image that was just built may mean another one.
            var policy = isBuilt ? PullPolicy.Missing : policies[service.Name];
            if (!assumed.TryGetValue(name, out var image) && (isBuilt || !pinned.TryGetValue((service.Name, name), out image)))
            {
                var isLeft = (resolve == "never" && !isBuilt) || unbuilt.Contains(name);
                if (!images.TryGetValue((name, policy), out image))
                    images[(name, policy)] = image = isLeft ? new(name) : await ResolveAsync(name, policy, stop);
            }

            // Another deploy may have built the same name since.
            if (result?.Digest is { } digest && (await call.FindLocalAsync(image.Name, stop))?.Id != result.Id)
                image = image with { Name = $"{RegistryCalls.Name(name).Familiar}@{digest}" };
            if (service.TaskTemplate.Placement is { Platforms: { Count: > 0 } platforms })
                image = image with { Platforms = platforms };
            services.Add(WithSource(service, result?.Source, image).WithImage(image));
        }
        return spec with { Services = services };
    }

    private static ServiceSpec WithSource(ServiceSpec service, string? source, ServiceImage image) =>
        source is not null && image.Name.Split('@') is [_, var digest]
            ? service with
            {
                Labels = new Dictionary<string, string>(service.Labels, StringComparer.Ordinal)
                {
                    [StackSpec.BuildLabel] = $"{source}@{digest}",
                },
            }
            : service;

    private static ServiceImage ImageOf(ServiceSpec spec) =>
        new(spec.TaskTemplate.ContainerSpec?.Image ?? "", spec.TaskTemplate.Placement?.Platforms ?? []);

    /// <summary>Names the services for which the manager asks no registry in a deploy's path.</summary>
    internal string WithUnresolved(string path, ComposeFile file, string stack) => EngineClient.Query(
        path,
        [
            .. file.Services
                .Where(s => s.Pull == PullPolicy.Never || (s.Build is not null && unbuilt.Contains(StackConversion.ImageOf(s, stack))))
                .Select(s => ("unresolved", (string?)StackConversion.NameOf(s, stack))),
        ]);

    /// <summary>Null if no credentials are sent.</summary>
    internal async Task<RegistryHeader?> CredentialsAsync(StackSpec spec, CancellationToken stop)
    {
        if (!sendsCredentials)
            return null;
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        foreach (var registry in spec.Services.Select(s => RegistryCalls.Name(s.TaskTemplate.ContainerSpec!.Image).Domain)
            .Distinct(StringComparer.Ordinal))
            all[registry] = await call.Logins().FindAsync(registry, stop);
        return RegistryHeader.From(all);
    }

    /// <summary>
    /// Whether a deploy builds an image that this host has: one that was built here, and whose Dockerfile is here. An image from a
    /// registry or an archive is used as it is. The build cache makes the build of an unchanged image short, and the result is the same
    /// image.
    /// </summary>
    private static bool IsBuiltAgain(ComposeService service, ComposeBuild build, ImageInspect here) =>
        service.Pull == PullPolicy.Unspecified && here.Metadata.LastTagTime > default(DateTimeOffset) && here.Metadata.NotBuiltHere != true
        && (build.DockerfileText is not null || File.Exists(Path.Combine(build.Context, build.Dockerfile ?? "Dockerfile")));

    private async Task<bool> IsInRegistryAsync(string image, PullPolicy policy, CancellationToken stop)
    {
        if (resolve == "never" || policy == PullPolicy.Never)
            return false;
        try
        {
            await call.QueryRegistryAsync(image, stop);
            return true;
        }
        catch (EngineException)
        {
            return false; // the caller builds the image
        }
    }

    private async Task<ServiceImage> ResolveAsync(string image, PullPolicy policy, CancellationToken stop)
    {
        if (policy is PullPolicy.Missing or PullPolicy.Never)
        {
            var here = await call.FindLocalAsync(image, stop);
            if (here is null && policy == PullPolicy.Never)
                return new(image);
            if (here is not null && ImageResolver.Pinned(image, here) is { } pinned)
                return pinned;
        }

        return await call.ResolveAsync(image, stop);
    }

    private Task<IReadOnlyList<Service>> DeployedAsync(string stack, CancellationToken stop) =>
        call.ServicesAsync(Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}")), stop);

    /// <summary>The images with the digests of the last deploy, by service and by the image's name in the file.</summary>
    private async Task<Dictionary<(string Service, string Image), ServiceImage>> PinnedAsync(string stack, CancellationToken stop)
    {
        var services = await DeployedAsync(stack, stop);
        return services.ToDictionary(
            s => (s.Spec.Name, s.Spec.Labels.GetValueOrDefault(StackSpec.ImageLabel) ?? ""),
            s => ImageOf(s.Spec));
    }
}
