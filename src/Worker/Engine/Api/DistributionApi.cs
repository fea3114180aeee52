using System.Globalization;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Calls that reach registries: pull, push, login, and the manifest behind a name.</summary>
internal sealed class DistributionApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router)
    {
        router.MapCancellable("POST", "/auth", Permission.Build, LogInAsync);
        router.Map("GET", "/images/search", Permission.Admin, SearchAsync);
        router.MapCancellable("POST", "/images/{name*}/push", Permission.Build, PushAsync);
        router.Map("GET", "/distribution/{name*}/json", Permission.Build, DistributionAsync);
        router.Map("GET", "/orch/images/{name*}/volumes", Permission.Build, ListVolumesAsync);
        router.Map("GET", "/orch/manifests/{name*}", Permission.Admin,
            async r => await r.ReplyAsync(
                await parts.Images.Registries.DescribeManifestAsync(r.Argument("name"), r.RegistryCredentials(), r.Stop)));
        router.Map("PUT", "/orch/manifests/{name*}", Permission.Admin, async r => await r.ReplyAsync(new CreatedReply
        {
            Id = await parts.Images.Registries.PushListAsync(
                r.Argument("name"), await r.BodyAsync<ManifestList>(), r.RegistryCredentials(), r.Stop),
        }));
    }

    private async Task SearchAsync(ApiRequest request)
    {
        var filters = request.Filters("is-automated", "is-official", "stars");
        var (official, automated) = (filters.Boolean("is-official"), filters.Boolean("is-automated"));
        var stars = filters["stars"].Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw new ApiException(400, $"invalid filter 'stars={text}': write a number")).DefaultIfEmpty(0).Max();
        var term = request.Query("term") is { Length: > 0 } given
            ? given
            : throw new ApiException(400, "query parameter 'term' is required");
        var limit = request.Query("limit") is not { Length: > 0 } text ? RegistrySearch.DefaultLimit
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && number is >= 1 and <= RegistrySearch.MaxResults ? number
            : throw new ApiException(400, $"limit {text} is outside the range of [1, {RegistrySearch.MaxResults}]");
        var found = await parts.Images.Registries.SearchAsync(term, limit, request.RegistryCredentials(), request.Stop);
        await request.ReplyAsync<IReadOnlyList<ImageSearchResult>>(
            [.. found.Where(
                r => r.StarCount >= stars && (official ?? r.IsOfficial) == r.IsOfficial && (automated ?? r.IsAutomated) == r.IsAutomated)]);
    }

    /// <summary><c>POST /images/create?fromImage=…</c>; without a tag or digest, every tag of the repository is pulled.</summary>
    internal static Task PullAsync(EngineDependencies parts, ApiRequest request)
    {
        // orch's own value: Docker's clients have no way to pull the images for all platforms.
        var choice = request.Query("platform") == "all" ? new PullOptions { AllPlatforms = true }
            : PlatformQuery.One(request, "platform") is { } platform ? new() { Platform = platform }
            : PullOptions.Default;
        var credentials = request.RegistryCredentials();
        var image = request.Query("fromImage")!;
        var tag = request.Query("tag") ?? "";
        var name = tag.Length == 0 ? image : tag.Contains(':', StringComparison.Ordinal) ? $"{image}@{tag}" : $"{image}:{tag}";
        var hasTagOrDigest = image.Contains('@') || name.LastIndexOf(':') > name.LastIndexOf('/');
        return JsonProgressStream.RunAsync(request, progress => FoundAsync(hasTagOrDigest
            ? parts.Images.Registries.PullAsync(name, credentials, progress, request.Stop, choice)
            : parts.Images.Registries.PullAllAsync(name, credentials, progress, request.Stop, choice)));
    }

    /// <summary>
    /// Registries ask for credentials when a repository does not exist, so that nobody learns which do. Clients expect the status of a
    /// missing image.
    /// </summary>
    private static async Task FoundAsync(Task pull)
    {
        try
        {
            await pull;
        }
        catch (ImageException denied) when (denied.Fault == ImageFault.Denied)
        {
            throw new ImageException(ImageFault.NotFound, denied.Message, denied);
        }
    }

    private Task PushAsync(ApiRequest request)
    {
        ApiUser.Demand(request.Deployer?.RefuseImageName(request.Argument("name")));
        var platform = PlatformQuery.One(request, "platform");
        var credentials = request.RegistryCredentials();
        var tag = request.Query("tag") is { Length: > 0 } given ? given : null;
        return JsonProgressStream.RunAsync(
            request,
            progress => parts.Images.Registries.PushAsync(request.Argument("name"), tag, credentials, progress, request.Stop, platform));
    }

    private async Task LogInAsync(ApiRequest request)
    {
        await parts.Images.Registries.LogInAsync(await request.BodyAsync<RegistryAuth>(), request.Stop);
        await request.ReplyAsync(new RegistryLoginReply { Status = "Login Succeeded" });
    }

    private async Task ListVolumesAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        ApiUser.Demand(request.Deployer?.RefuseImageUse(name));
        await request.ReplyAsync(await parts.Images.Registries.Lookups.ListVolumesAsync(name, request.RegistryCredentials(), request.Stop));
    }

    private async Task DistributionAsync(ApiRequest request)
    {
        ApiUser.Demand(request.Deployer?.RefuseImageUse(request.Argument("name")));
        var response = await parts.Images.Registries.Lookups.DescribeAsync(
            request.Argument("name"), request.RegistryCredentials(), request.Stop);
        var reply = new DistributionReply
        {
            Descriptor =
                new() { MediaType = response.Manifest.MediaType, Digest = response.Manifest.Digest, Size = response.Manifest.Size },
            Platforms = [.. response.Platforms.Select(
                p => new DistributionPlatform { Architecture = p.Architecture, Os = p.Os, Variant = p.Variant })],
        };
        await request.ReplyAsync(reply);
    }
}
