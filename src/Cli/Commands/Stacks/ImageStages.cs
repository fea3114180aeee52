using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The images that come from the project's builds, by their names.</summary>
/// <param name="Built">Null: the daemon reported no result, or a dry run skipped the build.</param>
internal sealed record BuildResults(IReadOnlyDictionary<string, BuiltImage?> Built)
{
    /// <summary>For a dry run: the deployed images that stand for their next builds.</summary>
    internal IReadOnlyDictionary<string, ServiceImage> Assumed { get; init; } = new Dictionary<string, ServiceImage>();

    /// <summary>For a dry run: the images that a deploy would build, and that do not exist yet. No registry is asked for them.</summary>
    internal IReadOnlyList<string> Unbuilt { get; init; } = [];

    internal bool Has(string image) => Built.ContainsKey(image) || Assumed.ContainsKey(image) || Unbuilt.Contains(image);
}

/// <summary>A stack whose services have their images.</summary>
/// <param name="Volumes">The volumes that the images declare, as far as their lookups have read them.</param>
/// <param name="Unresolved">The services for which the manager asks no registry.</param>
internal sealed record PinnedStack(
    StackSpec Spec, IReadOnlyDictionary<string, IReadOnlyList<string>> Volumes, IReadOnlyList<string> Unresolved);

/// <summary>The stages of a deploy that build its images, and pin them to digests.</summary>
internal sealed class ImageStages(
    Invocation call, Project project, ServiceSelection selection, DeployOptions options, DeployQuestions questions)
{
    internal async Task<BuildResults> BuildAsync(TerminalWriter progress, CancellationToken stop)
    {
        if (options.IsDryRun)
            return await AssumeBuildsAsync(stop);
        var builds = new StackBuilds(call, project.File, project.Stack, progress, new(CreateTags(), questions));
        return new(await builds.RunAsync(selection.Chosen, stop));
    }

    internal async Task<PinnedStack> PinAsync(BuildResults builds, CancellationToken stop)
    {
        var (spec, tags) = (StackConversion.Convert(project.File, project.Stack, options.Prune), CreateTags());
        spec = spec with { Services = await AccessSupport.FitAsync(call, spec.Services, stop) };
        var kept = await FindSkippedImagesAsync(stop);
        var lookups = await tags.PrepareAsync(selection.Chosen.Where(service => !builds.Has(project.ImageOf(service))), stop);
        if (call.Client.CanPrefetch)
            await PrefetchAsync(builds, lookups, stop);
        var chosen = await tags.ChooseAsync(stop);
        var ofBuilds = new Dictionary<string, ServiceImage>(builds.Assumed, StringComparer.Ordinal);
        var services = new List<ServiceSpec>();
        foreach (var service in spec.Services)
            services.Add(kept.TryGetValue(service.Name, out var image) ? service.WithImage(image) : await PinServiceAsync(service));
        var unresolved = project.File.Services
            .Where(service => !options.Tags.AsksRegistries || service.Pull == PullPolicy.Never || IsUnbuilt(service));
        return new(spec with { Services = services }, tags.Volumes, [.. unresolved.Select(project.NameOf)]);

        bool IsUnbuilt(ComposeService service) => service.Build is not null && builds.Unbuilt.Contains(project.ImageOf(service));

        async Task<ServiceSpec> PinServiceAsync(ServiceSpec service)
        {
            var name = service.TaskTemplate.ContainerSpec!.Image;
            RegistryCalls.Name(name); // throws if the name is invalid, for example because a variable is empty
            if (!chosen.TryGetValue(service.Name, out var image) && !ofBuilds.TryGetValue(name, out image))
                ofBuilds[name] = image = builds.Built.ContainsKey(name) ? await ResolveBuiltAsync(name, stop) : new(name);
            return await WithImageAsync(service, image, builds.Built.GetValueOrDefault(name), stop);
        }
    }

    private static ServiceImage ImageOf(ServiceSpec spec) =>
        new(spec.TaskTemplate.ContainerSpec?.Image ?? "", spec.TaskTemplate.Placement?.Platforms ?? []);

    private static ServiceSpec WithSource(ServiceSpec service, string? source, ServiceImage image)
    {
        if (source is null || image.Name.Split('@') is not [_, var digest])
            return service;
        var labels = service.Labels.ToDictionary(StringComparer.Ordinal);
        labels[StackSpec.BuildLabel] = $"{source}@{digest}";
        return service with { Labels = labels };
    }

    private StackTags CreateTags() => new(call, project.File, project.Stack, options.Tags, questions);

    /// <summary>The last build of each image that every deploy builds stands for the next one.</summary>
    private async Task<BuildResults> AssumeBuildsAsync(CancellationToken stop)
    {
        var choice = new BuildChoice(CreateTags(), questions);
        var withBuild = selection.Chosen.Where(service => service.Build is not null).ToList();
        var (built, unbuilt) = (new Dictionary<string, BuiltImage?>(StringComparer.Ordinal), new List<string>());
        foreach (var service in withBuild)
        {
            var (image, here) = (project.ImageOf(service), await call.FindLocalAsync(project.ImageOf(service), stop));
            var isBuilt = StackBuilds.IsAlwaysBuilt(service) || await choice.IsBuiltAsync(service, here, stop);
            if (isBuilt && here is null)
                unbuilt.Add(image);
            else if (isBuilt)
                built[image] = null;
        }

        var assumed = new Dictionary<string, ServiceImage>(StringComparer.Ordinal);
        var deployed = withBuild.Count == 0 ? [] : await call.ServicesAsync(project.Filter, stop);
        foreach (var spec in deployed.Select(service => service.Spec).Where(StackTagPlan.WasBuilt))
        {
            var name = spec.Labels.GetValueOrDefault(StackSpec.ImageLabel);
            if (withBuild.Exists(service => project.ImageOf(service) == name))
                assumed[name!] = ImageOf(spec);
        }

        return new(built) { Assumed = assumed, Unbuilt = unbuilt };
    }

    /// <summary>These services get no build and no registry's digest. Their mounts are planned with the images that they have.</summary>
    private async Task<Dictionary<string, ServiceImage>> FindSkippedImagesAsync(CancellationToken stop)
    {
        var deployed = selection.Skipped.Count == 0 ? [] : await call.ServicesAsync(project.Filter, stop);
        return selection.Skipped.ToDictionary(project.NameOf, Find, StringComparer.Ordinal);

        ServiceImage Find(ComposeService service) =>
            deployed.FirstOrDefault(known => known.Spec.Name == project.NameOf(service)) is { } found
                ? ImageOf(found.Spec)
                : new(project.ImageOf(service));
    }

    private async Task<ServiceSpec> WithImageAsync(ServiceSpec service, ServiceImage image, BuiltImage? build, CancellationToken stop)
    {
        // Another deploy may have built the same name since.
        var hasOtherDigest = build?.Digest is { } digest && !image.Name.EndsWith($"@{digest}", StringComparison.Ordinal);
        if (hasOtherDigest && (await call.FindLocalAsync(image.Name, stop))?.Id != build!.Id)
            image = image with { Name = $"{RegistryCalls.Name(service.TaskTemplate.ContainerSpec!.Image).Familiar}@{build.Digest}" };
        if (service.TaskTemplate.Placement is { Platforms: { Count: > 0 } platforms })
            image = image with { Platforms = platforms };
        return WithSource(service, build?.Source, image).WithImage(image);
    }

    /// <summary>The requests that certainly follow, up to the plan of the mounts. No registry is asked in vain.</summary>
    private async Task PrefetchAsync(BuildResults builds, List<GetRequest> lookups, CancellationToken stop)
    {
        List<GetRequest> requests = [new(new StackPathClient(call, project.Stack).MountsPath), .. lookups];
        if (options is { Detach: false, IsDryRun: false })
            requests.AddRange(ServiceWaiter.ListBaselineRequests(project.Filter));
        foreach (var service in selection.Chosen)
        {
            var image = project.ImageOf(service);
            if (!builds.Built.ContainsKey(image) || builds.Assumed.ContainsKey(image) || ImageResolver.IsPinned(image))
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
}
