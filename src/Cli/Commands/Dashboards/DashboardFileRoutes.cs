using System.Net;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Dashboard;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// The dashboard's routes for files in containers. Browsers read and write files, not the archives of the Engine API. Both directions are
/// streamed without buffering.
/// </summary>
internal sealed class DashboardFileRoutes(EngineClient client, TimeProvider time)
{
    internal void Map(DashboardRoutes routes)
    {
        routes.Map("GET /own/containers/{id}/file", DownloadAsync);
        routes.Map("PUT /own/containers/{id}/file", UploadAsync);
    }

    /// <summary>A file as it is, and a directory as a tar archive.</summary>
    private async Task DownloadAsync(ApiRequest request)
    {
        var path = PathOf(request);
        using var daemonResponse = await client.OpenAsync(
            HttpMethod.Get, CopyCommand.ArchivePath(request.Argument("id"), path), null, request.Stop);
        var stat = ContainerPath.Read(daemonResponse);
        var isDirectory = ContainerPath.IsDirectory(stat);
        await using var archive = await daemonResponse.Content.ReadAsStreamAsync(request.Stop);
        var response = request.Http.Response;
        response.ContentType = "application/octet-stream";
        var name = new ContentDispositionHeaderValue("attachment");
        name.SetHttpFileName(isDirectory ? $"{stat.Name.Trim('/')}.tar" : stat.Name);
        response.Headers.ContentDisposition = name.ToString();
        if (isDirectory)
        {
            await archive.CopyToAsync(response.Body, request.Stop);
            return;
        }

        var scanner = new TarScanner(archive);
        var entry = await Task.Run(scanner.Next, request.Stop);
        if (entry is not { Kind: TarKind.Regular })
            throw new ApiException(400, $"{path} is not a file that can be downloaded");
        response.ContentLength = entry.Size;
        await scanner.Content.CopyToAsync(response.Body, request.Stop);
    }

    private async Task UploadAsync(ApiRequest request)
    {
        var path = PathOf(request);
        var (folder, name) = (path[..(path.LastIndexOf('/') + 1)], path[(path.LastIndexOf('/') + 1)..]);
        if (name is "" or "." or ".." || folder.Length == 0)
            throw new ApiException(400, $"query parameter 'path' must be the new file's whole path, not '{path}'");
        var length = request.Http.Request.ContentLength ?? throw new ApiException(411, "the header Content-Length is required");
        if (request.Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null;
        // The archive's writer blocks its thread.
        request.Http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
        var entry = new TarEntry
        {
            Name = name, Kind = TarKind.Regular, Mode = 0x1a4, Size = length, ModifiedSeconds = time.GetUtcNow().ToUnixTimeSeconds(),
        };
        using var content = new OneFile(entry, request.Http.Request.Body);
        using var daemonResponse = await client.OpenAsync(
            HttpMethod.Put, CopyCommand.ArchivePath(request.Argument("id"), folder, ("noOverwriteDirNonDir", "true")), content,
            request.Stop);
    }

    private static string PathOf(ApiRequest request) =>
        request.Query("path") is ['/', ..] path
            ? path
            : throw new ApiException(400, "query parameter 'path' must be a path that begins with /");

    /// <summary>An archive with one file, which is written while it is sent.</summary>
    private sealed class OneFile(TarEntry entry, Stream content) : HttpContent
    {
        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => Task.Run(() =>
        {
            var buffered = new BufferedStream(stream, 64 << 10); // not disposed, because the stream is the client's
            var archive = new TarComposer(buffered);
            archive.Write(entry, content);
            archive.Finish();
            buffered.Flush();
        });
    }
}
