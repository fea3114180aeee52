using System.Security.Cryptography;
using System.Text;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Remote;

/// <summary>Downloads a file over HTTP.</summary>
internal static class HttpDownload
{
    private static readonly TimeSpan toConnect = TimeSpan.FromSeconds(30);

    /// <summary>Stores the file with mode 0600, as Docker does, and with the server's date. Returns the server's content type.</summary>
    /// <param name="checksum"><c>sha256:HEX</c>, or sha384 or sha512; null: any content is right.</param>
    /// <exception cref="ImageException">The server cannot be reached or does not have the file, or the checksum differs.</exception>
    internal static async Task<string?> FetchAsync(string url, string path, string? checksum, SpaceRequests? space, CancellationToken stop)
    {
        var handler = HttpHandlers.Create();
        (handler.ConnectTimeout, handler.AllowAutoRedirect, handler.UseCookies) = (toConnect, true, true);
        using var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        client.DefaultRequestHeaders.UserAgent.ParseAdd("orch");
        try
        {
            var address = new Uri(url);
            if (address.UserInfo.Length > 0)
            {
                var login = Uri.UnescapeDataString(address.UserInfo) + (address.UserInfo.Contains(':') ? "" : ":");
                client.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
                url = RemoteSource.Shown(url);
            }

            using var response = await client.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, stop);
            if (!response.IsSuccessStatusCode)
                throw ImageException.Invalid($"{url}: the server answered {(int)response.StatusCode} {response.ReasonPhrase}");
            await using var body = await response.Content.ReadAsStreamAsync(stop);
            await FreeSpaceGuard.FillAsync(path, space, buffer => body.ReadAsync(buffer, stop), null, stop);
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            if (response.Content.Headers.LastModified is { } modified)
                File.SetLastWriteTimeUtc(path, modified.UtcDateTime);
            if (!string.IsNullOrEmpty(checksum))
                await CheckAsync(url, path, checksum, stop);
            return response.Content.Headers.ContentType?.MediaType;
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException or IOException)
        {
            // Scripts tell a server that was not reached from a failed transfer by Go's "dial tcp".
            var reason = (e as HttpRequestException)?.HttpRequestError switch
            {
                HttpRequestError.NameResolutionError => "dial tcp: this host cannot resolve its name",
                HttpRequestError.ConnectionError => $"dial tcp: {e.Message}",
                _ => e.Message,
            };
            throw new ImageException(ImageFault.Unreachable, $"{url} cannot be downloaded: {reason}", e);
        }
    }

    private static async Task CheckAsync(string url, string path, string checksum, CancellationToken stop)
    {
        await using var file = File.OpenRead(path);
        var actual = checksum.Split(':')[0] switch
        {
            "sha256" => await SHA256.HashDataAsync(file, stop),
            "sha384" => await SHA384.HashDataAsync(file, stop),
            "sha512" => await SHA512.HashDataAsync(file, stop),
            _ => throw ImageException.Invalid($"invalid checksum {checksum}: write it as sha256:HEX"),
        };
        var written = $"{checksum.Split(':')[0]}:{Convert.ToHexStringLower(actual)}";
        if (written != checksum)
            throw ImageException.Invalid($"digest mismatch {written}: {checksum} ({url})");
    }
}
