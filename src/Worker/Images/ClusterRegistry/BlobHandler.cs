using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Reads, mounts and deletes the blobs of a repository, wherever in the cluster they are.</summary>
internal sealed class BlobHandler(CopyStore content, PendingBlobs fresh, BlobReplicator copies, RegistryDependencies parts)
{
    /// <summary>Content in a repository; null: the repository does not have it.</summary>
    internal async Task<RegistryBlob?> FindAsync(string repository, string digest, RegistryCaller caller, CancellationToken stop)
    {
        if (fresh.Has(repository, digest) && content.Find(digest) is { } size)
            return new() { Digest = digest, Size = size };
        // A node may know the digest from an image that it has. Then it need not send the content, and a pull works without a manager.
        if (caller.Token is null && content.FindOrTake(digest) is { } here)
        {
            fresh.Add(repository, digest);
            return new() { Digest = digest, Size = here };
        }

        return (await parts.Catalog.BlobsAsync(new() { Repository = repository, Digests = [digest] }, stop)).Blobs is [var known]
            ? known
            : null;
    }

    internal async Task GetAsync(HttpContext http, string repository, string digest, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Pull, repository);
        var blob = await FindAsync(repository, digest, caller, http.RequestAborted)
            ?? throw RegistryFault.NotFound("BLOB_UNKNOWN", $"repository {repository} has no content {digest}");
        if (WriteHead(http, blob) is { } range)
            await SendAsync(http, blob, range);
    }

    /// <summary>Writes the response headers, and returns which part of the content follows; null: none was asked for.</summary>
    /// <exception cref="RegistryFault">The content does not have the part that was asked for.</exception>
    internal static RangePlan? WriteHead(HttpContext http, RegistryBlob blob)
    {
        http.Response.Headers[RegistryResponseWriter.DigestHeader] = blob.Digest;
        http.Response.Headers.ETag = $"\"{blob.Digest}\"";
        http.Response.Headers.AcceptRanges = "bytes";
        http.Response.ContentType = "application/octet-stream";
        if (HttpMethods.IsHead(http.Request.Method))
        {
            http.Response.ContentLength = blob.Size;
            return null;
        }

        if (RangePlan.Parse(http.Request.Headers.Range, blob.Size) is not { } range)
            throw new RegistryFault(StatusCodes.Status416RangeNotSatisfiable, "SIZE_INVALID",
                $"the content has {blob.Size} bytes, and the call asks for others");
        if (range.IsPart)
        {
            http.Response.StatusCode = StatusCodes.Status206PartialContent;
            http.Response.Headers.ContentRange = string.Create(
                CultureInfo.InvariantCulture, $"bytes {range.From}-{range.End - 1}/{blob.Size}");
        }

        http.Response.ContentLength = range.End - range.From;
        return range;
    }

    /// <summary>Deletes content that no manifest names from a repository.</summary>
    internal async Task DeleteAsync(HttpContext http, string repository, string digest, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Push, repository);
        if ((await parts.Catalog.BlobsAsync(new() { Repository = repository, Digests = [digest] }, http.RequestAborted)).Blobs.Count > 0)
            throw new RegistryFault(StatusCodes.Status405MethodNotAllowed, "UNSUPPORTED",
                $"a manifest of repository {repository} names {digest}: delete the manifest, and the content goes with it");
        if (!fresh.Remove(repository, digest))
            throw RegistryFault.NotFound("BLOB_UNKNOWN", $"repository {repository} has no content {digest}");
        http.Response.StatusCode = StatusCodes.Status202Accepted;
    }

    /// <summary>Adds content that the registry has to another repository; false: it has to be sent.</summary>
    /// <param name="from">The repository that has it; null: any.</param>
    internal async Task<bool> MountAsync(string repository, string digest, string? from, RegistryCaller caller, CancellationToken stop)
    {
        if (from is null ? !caller.CanReadAll : !caller.May(RegistryAccess.Pull, from))
            return false;
        var blob = from is null
            ? content.Find(digest) is { } size ? new() { Digest = digest, Size = size } : null
            : await FindAsync(from, digest, caller, stop);
        if (blob is null)
            return false;
        await copies.FetchAsync(blob, null, stop);
        fresh.Add(repository, digest);
        return true;
    }

    private async Task SendAsync(HttpContext http, RegistryBlob blob, RangePlan range)
    {
        if (content.Find(blob.Digest) is not null)
        {
            await using var file = content.Blobs.Open(blob.Digest);
            await http.Response.SendAsync(file, range.From, range.End, http.RequestAborted);
            return;
        }

        await copies.SendAsync(blob, range.From, range.End, null, http.Response.Body.WriteAsync, http.RequestAborted);
    }
}
