using System.Collections.Immutable;
using Orchestrator.Shared.Http;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Remote;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Images as archives: load, save and import.</summary>
internal sealed class ImageArchiveApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router)
    {
        router.Map("POST", "/images/load", Permission.Admin, LoadAsync);
        router.MapCancellable("POST", "/images/create", Permission.Admin, CreateAsync);
        router.Map("GET", "/images/get", Permission.Admin, r => SaveAsync(r, [.. r.Queries("names")]));
        router.Map("GET", "/images/{name*}/get", Permission.Admin, r => SaveAsync(r, [r.Argument("name")]));
    }

    private Task LoadAsync(ApiRequest request)
    {
        var platform = PlatformQuery.One(request, "platform");
        return JsonProgressStream.RunAsync(request, progress => parts.Images.LoadAsync(
            request.Http.Request.Body, request.Flag("quiet") ? new Results(progress) : progress, request.Stop, platform));
    }

    /// <summary>Drops the progress of single layers, which carries the layer's id.</summary>
    private sealed class Results(IProgress<ProgressMessage> all) : IProgress<ProgressMessage>
    {
        public void Report(ProgressMessage value)
        {
            if (value.Id is null)
                all.Report(value);
        }
    }

    private Task CreateAsync(ApiRequest request)
    {
        if (request.Query("fromImage") is { Length: > 0 })
            return DistributionApi.PullAsync(parts, request);
        var source = request.Query("fromSrc") ?? "";
        if (source != "-" && !(Uri.TryCreate(source, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"))
            throw new ApiException(400, "an import needs fromSrc=- and the archive as the request's body, or an HTTP URL in fromSrc");
        var platform = PlatformQuery.One(request, "platform");
        var repository = request.Query("repo");
        var reference = string.IsNullOrEmpty(repository) ? null
            : request.Query("tag") is { Length: > 0 } name ? $"{repository}:{name}"
            : repository;
        return JsonProgressStream.RunAsync(request, async progress =>
        {
            await using var download = source == "-" ? null : await DownloadAsync(source, request.Stop);
            var message = download is null || request.Query("message") is { Length: > 0 }
                ? request.Query("message")
                : $"Imported from {RemoteSource.Shown(source)}";
            var id = await parts.Images.ImportAsync(
                download ?? request.Http.Request.Body, reference, () => ConfigChanges.Parse([.. request.Queries("changes")]), message,
                request.Stop, platform);
            progress.Report(ProgressMessage.State(id));
        });
    }

    /// <summary>Returns the open file, which has no name any more.</summary>
    private async Task<FileStream> DownloadAsync(string url, CancellationToken stop)
    {
        var path = parts.Images.Content.Blobs.TemporaryPath("import");
        try
        {
            await HttpDownload.FetchAsync(url, path, checksum: null, parts.Images.Content.Space, stop);
            return File.OpenRead(path);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private async Task SaveAsync(ApiRequest request, ImmutableArray<string> names)
    {
        var platform = PlatformQuery.One(request, "platform");
        if (names.IsEmpty)
            throw new ApiException(400, "query parameter 'names' is required");
        names = [.. names.SelectMany(parts.Images.AllTagsOf).Distinct(StringComparer.Ordinal)];
        foreach (var name in names)
            await parts.Images.InspectAsync(name, request.Stop, platform); // reports a missing image before the archive begins
        request.Http.Response.ContentType = "application/x-tar";
        await parts.Images.SaveAsync(names, request.Http.Response.Body, request.Stop, platform);
    }
}
