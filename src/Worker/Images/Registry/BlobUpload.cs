using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// Uploads blobs to one repository. A blob that another repository of the registry has can be mounted from there instead.
/// </summary>
internal sealed class BlobUpload(RegistrySession session, string repository, RegistryClientSettings host, BlobStore blobs)
{
    internal async Task<bool> HasAsync(string digest, CancellationToken stop)
    {
        using var response = await session.SendAsync(HttpMethod.Head, $"v2/{repository}/blobs/{digest}", null, stop);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return false;
        await session.CheckAsync(response, $"repository {repository}", stop);
        return true;
    }

    /// <summary>Mounts the blob from another repository; false if the registry does not support that.</summary>
    internal async Task<bool> MountAsync(string digest, string neighbour, CancellationToken stop)
    {
        using var response = await session.SendAsync(
            HttpMethod.Post, $"v2/{repository}/blobs/uploads/?mount={digest}&from={Uri.EscapeDataString(neighbour)}", null, stop);
        if (response.StatusCode == HttpStatusCode.Created)
            return true;
        // The registry has begun an upload instead, which is not needed.
        if (response.StatusCode == HttpStatusCode.Accepted && response.Headers.Location is { } begun)
            (await session.SendAsync(HttpMethod.Delete, Absolute(response, begun), null, stop)).Dispose();
        return false;
    }

    /// <exception cref="ImageException">The registry refused the blob or could not be reached.</exception>
    internal async Task RunAsync(Blob blob, string what, Action<long> onProgress, CancellationToken stop)
    {
        var (uploadUrl, sent) = ((string?)null, 0L);
        while (!await host.UntilReached.ExecuteAsync(GoOnAsync, stop))
        {
            // More bytes have arrived, which resets the count of failed attempts.
        }

        async ValueTask<bool> GoOnAsync(CancellationToken token)
        {
            if (uploadUrl is { } begun)
            {
                var before = sent;
                (uploadUrl, sent) = await UploadedBytesAsync(begun, token) is { } taken ? (begun, taken) : (null, 0);
                if (sent > before)
                    return false;
            }
            uploadUrl ??= await BeginAsync(what, token);
            if (sent < blob.Size)
                uploadUrl = await SendAsync(uploadUrl, blob, sent, what, onProgress, token);
            await EndAsync(uploadUrl, blob, what, token);
            return true;
        }
    }

    private async Task<string> BeginAsync(string what, CancellationToken stop)
    {
        using var response = await session.SendAsync(HttpMethod.Post, $"v2/{repository}/blobs/uploads/", null, stop);
        await session.CheckAsync(response, what, stop);
        return Next(response, what);
    }

    private async Task<string> SendAsync(
        string uploadUrl, Blob blob, long from, string what, Action<long> onProgress, CancellationToken stop)
    {
        using var response = await session.SendAsync(
            HttpMethod.Patch,
            uploadUrl,
            r =>
            {
                r.Content = new BlobContent(blobs, blob, from, onProgress);
                r.Content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
                if (from > 0)
                    r.Content.Headers.TryAddWithoutValidation(
                        "Content-Range", string.Create(CultureInfo.InvariantCulture, $"{from}-{blob.Size - 1}"));
            },
            stop);
        await session.CheckAsync(response, what, stop);
        return Next(response, what);
    }

    private async Task EndAsync(string uploadUrl, Blob blob, string what, CancellationToken stop)
    {
        var address = uploadUrl + (uploadUrl.Contains('?') ? '&' : '?') + $"digest={Uri.EscapeDataString(blob.Digest)}";
        using var response = await session.SendAsync(HttpMethod.Put, address, r => r.Content = new ByteArrayContent([]), stop);
        await session.CheckAsync(response, what, stop);
    }

    /// <summary>The number of bytes of an interrupted upload that have arrived; null: the registry no longer knows the upload.</summary>
    private async Task<long?> UploadedBytesAsync(string uploadUrl, CancellationToken stop)
    {
        using var response = await session.SendAsync(HttpMethod.Get, uploadUrl, null, stop);
        if (response.StatusCode != HttpStatusCode.NoContent || !response.Headers.TryGetValues("Range", out var ranges))
            return null;
        var last = ranges.First().Split('-')[^1];
        // "0-0" can mean no bytes or one byte. The registry would refuse that byte if it has it already, so the upload begins again.
        return long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var end) && end > 0 ? end + 1 : null;
    }

    private static string Next(HttpResponseMessage response, string what) => response.Headers.Location is { } next
        ? Absolute(response, next)
        : throw new ImageException(
            ImageFault.Refused, $"{what}: the registry accepted the upload but did not return the address for the next step");

    private static string Absolute(HttpResponseMessage response, Uri location) =>
        new Uri(response.RequestMessage!.RequestUri!, location).AbsoluteUri;
}
