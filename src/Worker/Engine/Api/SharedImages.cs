using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// Serves this host's images to other members of its cluster, read-only and in the registries' own protocol (distribution-spec, pull). So a
/// node downloads a missing image by the same code as from any registry. The caller's certificate has been checked before.
/// </summary>
public sealed class SharedImages(ImageStore images)
{
    private const string Root = "/v2/";

    /// <summary>The layers of images, of which members also send each other parts.</summary>
    public SharedLayers Layers { get; } = new(images);

    /// <summary>Whether the request is for these routes.</summary>
    public static bool Handles(HttpRequest request) => request.Path.StartsWithSegments("/v2", StringComparison.Ordinal);

    public async Task HandleAsync(HttpContext http)
    {
        var path = http.Request.Path.Value ?? "";
        if (!HttpMethods.IsGet(http.Request.Method))
            http.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
        else if (Split(path, "/manifests/") is var (repository, reference))
            await ManifestAsync(http, repository, reference);
        else if (Split(path, "/blobs/") is var (_, digest))
            await SendAsync(http, digest);
        else if (path != Root)
            http.Response.StatusCode = StatusCodes.Status404NotFound;
    }

    /// <summary>Serves a caller that may get only this image: its manifests, configs and layers, and no other content.</summary>
    public async Task HandleAsync(HttpContext http, string image)
    {
        if (!HttpMethods.IsGet(http.Request.Method))
        {
            http.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            return;
        }

        var part = http.Request.Path.Value!.Split('/')[^1];
        if (part.Length == 0)
            return; // the client's ping
        if (FindPart(image, part) is not var (digest, type))
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        http.Response.ContentType = type;
        await SendAsync(http, digest);
    }

    private (string Digest, string? MediaType)? FindPart(string image, string part)
    {
        if (images.Content.Find(image) is not { } stored || !ImageReference.TryParse(image, out var name, out _))
            return null;
        if (stored.Blobs.Contains(part, StringComparer.Ordinal))
            return (part, stored.Members.Add(stored).FirstOrDefault(one => one.Manifest.Digest == part)?.Manifest.MediaType);
        return part != (name!.Digest ?? name.Tag) ? null
            : NodeImages.IsPartial(images, stored, name) ? (part, MediaTypes.Index)
            : (stored.Manifest.Digest, stored.Manifest.MediaType);
    }

    private async Task ManifestAsync(HttpContext http, string repository, string reference)
    {
        var name = $"{http.Request.Query["ns"]}/{repository}{(reference.Contains(':') ? '@' : ':')}{reference}";
        if (!ImageReference.TryParse(name, out var parsed, out _) || images.ManifestOf(name) is not { } manifest)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        // With the index, the caller can prove its copy to further nodes.
        var sendsIndex = parsed!.Digest is { } digest && digest != manifest.Digest
            && await ListsAsync(digest, manifest, http.RequestAborted);
        http.Response.ContentType = sendsIndex ? MediaTypes.Index : manifest.MediaType;
        await SendAsync(http, sendsIndex ? parsed.Digest! : manifest.Digest);
    }

    /// <summary>Whether this host has the index, and its image with the manifest that the index names.</summary>
    private async Task<bool> ListsAsync(string index, Descriptor manifest, CancellationToken stop)
    {
        await using var content = images.OpenContent(index);
        if (content is null)
            return false;
        using var reader = new StreamReader(content);
        return (await reader.ReadToEndAsync(stop)).Contains(manifest.Digest, StringComparison.Ordinal);
    }

    /// <summary>Sends the content from the beginning, or from the offset at which the client resumes a broken download.</summary>
    private async Task SendAsync(HttpContext http, string digest)
    {
        await using var content = images.OpenContent(digest);
        if (content is null)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }
        var from = http.Request.GetTypedHeaders().Range?.Ranges.FirstOrDefault()?.From;
        if (from is not null)
        {
            if (from >= content.Length)
            {
                http.Response.StatusCode = StatusCodes.Status416RangeNotSatisfiable;
                return;
            }
            http.Response.StatusCode = StatusCodes.Status206PartialContent;
            http.Response.Headers.ContentRange = string.Create(
                CultureInfo.InvariantCulture, $"bytes {from}-{content.Length - 1}/{content.Length}");
        }
        http.Response.ContentLength = content.Length - (from ?? 0);
        await http.Response.SendAsync(content, from ?? 0, content.Length, http.RequestAborted);
    }

    private static (string Repository, string Reference)? Split(string path, string between) =>
        path.StartsWith(Root, StringComparison.Ordinal) && path.LastIndexOf(between, StringComparison.Ordinal) is var at && at > Root.Length
            ? (path[Root.Length..at], path[(at + between.Length)..])
            : null;
}
