using Orchestrator.Cli.Commands.Stacks.Mounts;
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
/// <param name="sendsCredentials">The cluster stores the user's credentials for the images' registries.</param>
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

    /// <inheritdoc cref="TagOptions.Pulls"/>
    internal bool Pulls { get; init; }

    /// <inheritdoc cref="TagOptions.Asks"/>
    internal bool Asks { get; init; }

    /// <summary>Requests that the command makes after <see cref="ResolveAsync"/>, which prefetches them with its own.</summary>
    internal IReadOnlyList<GetRequest> LaterRequests { get; set; } = [];

    internal bool AsksRegistries => resolve != "never";

    /// <summary>The volumes that the resolved images declare, as far as their lookups have read them.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>>? Volumes { get; private set; }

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
        var tags = CreateTags(file, stack);
        foreach (var service in file.Services.Where(s => s.Build is not null))
        {
            var (image, isAlwaysBuilt) = (StackConversion.ImageOf(service, stack), StackBuilds.IsAlwaysBuilt(service));
            var isHere = await call.FindLocalAsync(image, stop) is not null;
            if (isHere && isAlwaysBuilt)
                built[image] = null;
            else if (!isHere && (isAlwaysBuilt || !await tags.IsInRegistryAsync(service, stop)))
                unbuilt.Add(image);
        }

        var names = file.Services.Where(s => s.Build is not null).Select(s => StackConversion.ImageOf(s, stack)).ToList();
        foreach (var spec in names.Count == 0 ? [] : (await DeployedAsync(stack, stop)).Select(service => service.Spec))
        {
            if (spec.Labels.ContainsKey(StackSpec.BuildLabel) && spec.Labels.GetValueOrDefault(StackSpec.ImageLabel) is { } name
                && names.Contains(name))
                assumed[name] = ImageOf(spec);
        }
    }

    internal async Task BuildAsync(ComposeFile file, string stack, TerminalWriter output, CancellationToken stop)
    {
        var chosen = file.Services.Where(service => !skipped.ContainsKey(StackConversion.NameOf(service, stack)));
        foreach (var (image, result) in await new StackBuilds(call, file, stack, output, CreateTags(file, stack)).RunAsync(chosen, stop))
            built[image] = result;
    }

    internal async Task<StackSpec> ResolveAsync(StackSpec spec, ComposeFile file, string stack, CancellationToken stop)
    {
        var tags = CreateTags(file, stack);
        var lookups = await tags.PrepareAsync(file.Services.Where(service => NeedsTag(service, stack)), stop);
        if (call.Client.CanPrefetch)
            await PrefetchAsync(file, stack, lookups, stop);
        await VolumeQueries.RequireSupportAsync(call.Client, file, spec, stop);
        if (file.Services.Any(service => service.Routes.Count > 0))
            await call.Client.RequireRoutesAsync(stop);
        var chosen = await tags.ChooseAsync(stop);
        Volumes = tags.Volumes;
        var builds = new Dictionary<string, ServiceImage>(assumed, StringComparer.Ordinal);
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
            var result = built.GetValueOrDefault(name);
            if (!chosen.TryGetValue(service.Name, out var image) && !builds.TryGetValue(name, out image))
                builds[name] = image = built.ContainsKey(name) ? await ResolveBuiltAsync(name, stop) : new(name);

            // Another deploy may have built the same name since.
            if (result?.Digest is { } digest && !image.Name.EndsWith($"@{digest}", StringComparison.Ordinal)
                && (await call.FindLocalAsync(image.Name, stop))?.Id != result.Id)
                image = image with { Name = $"{RegistryCalls.Name(name).Familiar}@{digest}" };
            if (service.TaskTemplate.Placement is { Platforms: { Count: > 0 } platforms })
                image = image with { Platforms = platforms };
            services.Add(WithSource(service, result?.Source, image).WithImage(image));
        }
        return spec with { Services = services };
    }

    private StackTags CreateTags(ComposeFile file, string stack) => new(call, file, stack, new(resolve) { Pulls = Pulls, Asks = Asks });

    /// <summary>Whether the service gets an image that this deploy does not build.</summary>
    private bool NeedsTag(ComposeService service, string stack)
    {
        var image = StackConversion.ImageOf(service, stack);
        var comesFromBuild = built.ContainsKey(image) || unbuilt.Contains(image) || assumed.ContainsKey(image);
        return !comesFromBuild && !skipped.ContainsKey(StackConversion.NameOf(service, stack));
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

    /// <summary>The credentials that the cluster stores, or else those for the pulls of this deploy; null if there are none.</summary>
    internal async Task<RegistryHeader?> CredentialsAsync(StackSpec spec, CancellationToken stop)
    {
        if (!sendsCredentials)
            return await call.PullCredentialsAsync(spec.Services.Select(s => s.TaskTemplate.ContainerSpec!.Image), stop);
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        foreach (var registry in spec.Services.Select(s => RegistryCalls.Name(s.TaskTemplate.ContainerSpec!.Image).Domain)
            .Distinct(StringComparer.Ordinal))
            all[registry] = await call.Logins().FindAsync(registry, stop);
        return RegistryHeader.From(all);
    }

    /// <summary>The requests that certainly follow, up to the plan of the mounts. No registry is asked in vain.</summary>
    private async Task PrefetchAsync(ComposeFile file, string stack, List<GetRequest> lookups, CancellationToken stop)
    {
        List<GetRequest> requests = [new(new StackPathClient(call, stack).MountsPath), .. lookups, .. LaterRequests];
        if (file.Volumes.Any(volume => volume.Settings.Count > 0))
            requests.Add(new(VolumeQueries.All));
        if (file.Services.Any(service => service.Routes.Count > 0))
            requests.Add(new(RouteQueries.All));
        foreach (var service in file.Services.Where(service => !skipped.ContainsKey(StackConversion.NameOf(service, stack))))
        {
            var image = StackConversion.ImageOf(service, stack);
            if (!built.ContainsKey(image) || assumed.ContainsKey(image) || ImageResolver.IsPinned(image))
                continue;
            requests.Add(new(ImageResolver.LocalPath(image)));
            if (service.Image is null)
                requests.Add(await call.RegistryRequestAsync(image, stop));
        }

        await call.Client.PrefetchAsync(requests, stop);
    }

    /// <summary>In the registry, the tag of an image that was just built may mean another one.</summary>
    private async Task<ServiceImage> ResolveBuiltAsync(string image, CancellationToken stop) =>
        await call.FindLocalAsync(image, stop) is { } here && ImageResolver.Pinned(image, here) is { } pinned
            ? pinned
            : await call.ResolveAsync(image, stop);

    private Task<IReadOnlyList<Service>> DeployedAsync(string stack, CancellationToken stop) =>
        call.ServicesAsync(Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}")), stop);
}
