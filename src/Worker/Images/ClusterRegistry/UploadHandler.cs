using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Handles blob uploads: in one request, in chunks, or as a stream (distribution-spec, "Pushing Blobs").</summary>
internal sealed class UploadHandler(Uploads uploads, CopyStore content, PendingBlobs fresh, BlobHandler blobs)
{
    internal async Task BeginAsync(HttpContext http, string repository, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Push, repository);
        var query = http.Request.Query;
        if (query["mount"] is [{ Length: > 0 } mount]
            && await blobs.MountAsync(repository, RegistryRoute.Digest(mount), query["from"] is [{ Length: > 0 } from] ? from : null,
                caller, http.RequestAborted))
        {
            await http.WriteLocationAsync(StatusCodes.Status201Created, $"/v2/{repository}/blobs/{mount}", mount);
            return;
        }

        var wanted = query["digest"] is [{ Length: > 0 } digest] ? RegistryRoute.Digest(digest) : null;
        var id = uploads.Begin(repository).Id;
        if (wanted is not null)
            await uploads.UseAsync(repository, id, async upload =>
            {
                using (upload) // the client does not know its id, so it could not continue
                    return await FinishAsync(http, upload, wanted);
            }, http.RequestAborted);
        else
            await uploads.UseAsync(repository, id, upload => ShowAsync(http, upload, StatusCodes.Status202Accepted), http.RequestAborted);
    }

    internal Task CallAsync(HttpContext http, string repository, string id, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Push, repository);
        Func<Upload, Task<bool>> act = http.Request.Method switch
        {
            "GET" => upload => ShowAsync(http, upload, StatusCodes.Status204NoContent),
            "PATCH" => async upload =>
            {
                await AppendAsync(http, upload);
                return await ShowAsync(http, upload, StatusCodes.Status202Accepted);
            },
            "PUT" => upload => FinishAsync(http, upload, RegistryRoute.Digest(http.Request.Query["digest"].ToString())),
            "DELETE" => upload =>
            {
                upload.Dispose();
                http.Response.StatusCode = StatusCodes.Status204NoContent;
                return Task.FromResult(true);
            },
            _ => throw new RegistryFault(StatusCodes.Status405MethodNotAllowed, "UNSUPPORTED",
                $"an upload takes GET, PATCH, PUT and DELETE, not {http.Request.Method}"),
        };
        return uploads.UseAsync(repository, id, act, http.RequestAborted);
    }

    /// <summary>Stores the upload. If its digest is wrong it ends, because nothing can make it right.</summary>
    private async Task<bool> FinishAsync(HttpContext http, Upload upload, string digest)
    {
        await AppendAsync(http, upload);
        using (upload)
        {
            await upload.CommitAsync(digest);
            content.Find(digest); // counts as its last use
            fresh.Add(upload.Repository, digest);
        }

        await http.WriteLocationAsync(StatusCodes.Status201Created, $"/v2/{upload.Repository}/blobs/{digest}", digest);
        return true;
    }

    private async Task AppendAsync(HttpContext http, Upload upload)
    {
        if (http.Request.Headers.ContentRange is [{ } range])
            CheckRange(range, http.Request.ContentLength, upload.Length);
        await upload.AppendAsync(http.Request.Body, http.RequestAborted);
    }

    /// <summary>The header has a form of its own here: <c>FROM-TO</c>, both included. Some clients write <c>bytes</c> before it.</summary>
    private static void CheckRange(string header, long? length, long at)
    {
        var text = header.StartsWith("bytes", StringComparison.OrdinalIgnoreCase) ? header["bytes".Length..].TrimStart(' ', '=') : header;
        if (text.Split('/')[0].Split('-') is not [var first, var last]
            || !long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var from)
                || !long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var to))
            throw RegistryFault.Invalid("BLOB_UPLOAD_INVALID", $"Content-Range '{header}' is not FROM-TO");
        if (from != at)
            throw new RegistryFault(StatusCodes.Status416RangeNotSatisfiable, "BLOB_UPLOAD_INVALID",
                $"the chunk begins at byte {from}, but the upload has {at} bytes: send the chunks in order");
        if (length is { } sent && sent != to - from + 1)
            throw RegistryFault.Invalid("SIZE_INVALID", $"Content-Range '{header}' does not fit the body's {sent} bytes");
    }

    private static Task<bool> ShowAsync(HttpContext http, Upload upload, int status)
    {
        http.Response.Headers.Range = string.Create(CultureInfo.InvariantCulture, $"0-{Math.Max(0, upload.Length - 1)}");
        http.Response.Headers["Docker-Upload-UUID"] = upload.Id;
        http.Response.StatusCode = status;
        http.Response.Headers.Location = $"/v2/{upload.Repository}/blobs/uploads/{upload.Id}";
        if (status != StatusCodes.Status204NoContent)
            http.Response.ContentLength = 0;
        return Task.FromResult(true);
    }
}
