using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>/images</c>: the images this host has.</summary>
internal sealed class ImageApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/images/json", Permission.ReadStack, ListAsync);
        router.Map("POST", "/images/prune", Permission.Admin, async r => await PruneAsync(r, await parts.ServiceImages(r.Stop)));
        router.Map("POST", "/orch/images/prune", Permission.Admin, async r => await PruneAsync(r, await r.BodyAsync<IReadOnlyList<string>>()));
        router.Map("GET", "/images/{name*}/json", Permission.ReadStack, async r =>
        {
            // Not 403: "docker inspect" tries images before services, and goes on only after 404.
            if (r.Deployer?.RefuseImageUse(r.Argument("name")) is { } refusal)
                throw new ApiException(404, $"No such image: {refusal}");
            var image = await parts.Images.InspectAsync(r.Argument("name"), r.Stop, PlatformQuery.One(r, "platform"));
            await r.ReplyAsync(ImageResponses.Inspect(image, r.Version) with { Manifests = Manifests(r, image) });
        });
        router.Map("GET", "/images/{name*}/history", Permission.Admin, async r =>
        {
            await r.ReplyAsync<IReadOnlyList<ImageHistoryItem>>(
                [.. (await parts.Images.HistoryAsync(r.Argument("name"), r.Stop, PlatformQuery.One(r, "platform")))
                    .Select(ImageResponses.History)]);
        });
        router.Map("POST", "/images/{name*}/tag", Permission.Build, TagAsync);
        router.Map("DELETE", "/images/{name*}", Permission.Admin, RemoveAsync);
    }

    private async Task ListAsync(ApiRequest request)
    {
        var filters = request.Filters(ImageFilter.Known);
        var images = await parts.Images.ListAsync(request.Stop, PlatformQuery.One(request, "platform"));
        var named = new Dictionary<string, ImageRecord>(StringComparer.Ordinal);
        foreach (var reference in filters["before"].Concat(filters["since"]))
        {
            ApiUser.Demand(request.Deployer?.RefuseImageUse(reference));
            named[reference] = await parts.Images.InspectAsync(reference, request.Stop);
        }

        await request.ReplyAsync<IReadOnlyList<ImageSummary>>(
            [.. ImageFilter.Apply(images, filters, reference => named[reference], parts.Time.GetUtcNow())
                .Where(image => request.Flag("all") || !FileImages.HoldsFiles(image))
                .Select(i => ImageResponses.Summary(i, request.Version) with { Manifests = Manifests(request, i) })
                .Select(image => request.Deployer is { } deployer ? WithOwnNames(deployer, image) : image).OfType<ImageSummary>()]);
    }

    /// <summary>Null if the image has no name of the deployer's.</summary>
    private static ImageSummary? WithOwnNames(ApiUser deployer, ImageSummary image) =>
        image.RepoTags.Where(name => deployer.RefuseImageName(name) is null).ToList() is [_, ..] own
            ? image with { RepoTags = own, RepoDigests = [.. image.RepoDigests.Where(name => deployer.RefuseImageName(name) is null)] }
            : null;

    private IReadOnlyList<ImageManifestSummary>? Manifests(ApiRequest request, ImageRecord image) =>
        request.Flag("manifests") ? parts.Images.ManifestsOf(image.Id) : null;

    private async Task TagAsync(ApiRequest request)
    {
        var repository = request.Query("repo") is { Length: > 0 } given
            ? given
            : throw new ApiException(400, "query parameter 'repo' is required");
        var target = request.Query("tag") is { Length: > 0 } tag ? $"{repository}:{tag}" : repository;
        ApiUser.Demand(request.Deployer?.RefuseImageUse(request.Argument("name")), request.Deployer?.RefuseImageName(target));
        await parts.Images.TagAsync(request.Argument("name"), target, request.Stop);
        await request.ReplyAsync(201);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        if (string.IsNullOrWhiteSpace(request.Argument("name")))
            throw new ApiException(400, "image name cannot be blank");
        // noprune has no effect: untagged parents belong to the build cache, which no removal touches.
        if (PlatformQuery.All(request, "platforms") is { IsEmpty: false } wanted)
            parts.Images.DemandOnly(request.Argument("name"), wanted);
        var removed = await parts.Images.RemoveAsync(
            request.Argument("name"), new RemoveOptions { Force = request.Flag("force"), IsRunning = parts.Containers.IsRunning },
            request.Stop);
        await request.ReplyAsync(ImageResponses.Removed(removed));
    }

    /// <param name="needed">The images of services. In a prune of the cluster the manager sends them.</param>
    private async Task PruneAsync(ApiRequest request, IReadOnlyCollection<string> needed)
    {
        var now = parts.Time.GetUtcNow();
        var filters = request.Filters("dangling", "label", "label!", "until");
        var report = await parts.Images.PruneAsync(
            new PruneOptions
            {
                Needed = needed,
                Claimed = () => parts.Containers.Claims.Images,
                All = filters.Boolean("dangling") is false,
                Until = filters["until"] is [var text]
                    ? ApiTimes.Parse(text, now) ?? throw new ApiException(400, $"invalid filter 'until={text}'")
                    : null,
                Matches = image => filters.Labels("label", ImageResponses.Labels(image))
                    && !filters["label!"].Any(l => ApiFilters.HasLabel(ImageResponses.Labels(image), l)),
            },
            request.Stop);
        parts.Events.PublishPrune("image", report.SpaceReclaimed);
        await request.ReplyAsync(
            new ImagePruneReply { ImagesDeleted = ImageResponses.Removed(report.Removed), SpaceReclaimed = report.SpaceReclaimed });
    }
}
