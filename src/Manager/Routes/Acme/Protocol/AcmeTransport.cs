using System.Net.Http.Headers;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>Sends requests to an authority: only by HTTPS, without redirects, and bounded in time and size.</summary>
internal sealed class AcmeTransport(HttpMessageHandler handler, TimeProvider time) : IDisposable
{
    internal const int MaxResponseBytes = 64 << 10;

    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>URLs are stored in the state.</summary>
    private const int MaxUrlLength = 2048;

    private readonly HttpMessageInvoker http = new(handler);

    /// <param name="trustedRoots">PEM roots for the authority's HTTPS certificate; null: the host's.</param>
    internal static HttpMessageHandler Connect(string? trustedRoots)
    {
        var sockets = HttpHandlers.Create().Trusting(trustedRoots);
        sockets.ConnectTimeout = Timeout;
        return sockets;
    }

    /// <summary>Returns responses of every status.</summary>
    /// <param name="jws">The body of a POST.</param>
    /// <exception cref="AcmeException">No complete response has arrived.</exception>
    internal async Task<AcmeResponse> SendAsync(HttpMethod method, string url, byte[]? jws, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(method, Check(url));
        request.Headers.UserAgent.Add(new("orch", Release.Version));
        if (jws is not null)
            request.Content = new ByteArrayContent(jws) { Headers = { ContentType = new("application/jose+json") } };
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            using var response = await http.SendAsync(request, deadline.Token);
            var headers = response.Headers;
            return new(url, (int)response.StatusCode, await ReadAsync(response.Content, url, deadline.Token))
            {
                Location = headers.Location is { } location ? Resolve(url, location) : null,
                Nonce = headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.FirstOrDefault() : null,
                RetryAfter = headers.RetryAfter is { } after ? after.Delta ?? after.Date - (headers.Date ?? time.GetUtcNow()) : null,
                Next = FindNext(headers),
            };
        }
        catch (OperationCanceledException late) when (!stop.IsCancellationRequested)
        {
            throw new AcmeException(AcmeFault.Unavailable, $"{url} has not responded within {Timeout.TotalSeconds:0} s", late);
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException && !stop.IsCancellationRequested)
        {
            var advice = failure is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? " (an authority with a root of its own needs \"orch swarm update --acme-ca FILE\")"
                : "";
            throw new AcmeException(
                AcmeFault.Unavailable, $"{url} cannot be reached: {failure.GetBaseException().Message}{advice}", failure);
        }
    }

    public void Dispose() => http.Dispose();

    /// <exception cref="AcmeException">The text is no URL that may be called.</exception>
    internal static Uri Check(string url) =>
        url.Length <= MaxUrlLength && Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme == Uri.UriSchemeHttps
            ? parsed
            : throw new AcmeException(AcmeFault.Unavailable, $"ACME needs HTTPS URLs, and this is not one: {url}");

    /// <summary>An absolute URL keeps its spelling, because the authority compares it with the one in a signature.</summary>
    private static string Resolve(string url, Uri location) =>
        location.IsAbsoluteUri ? location.OriginalString : new Uri(new Uri(url), location).AbsoluteUri;

    private static async Task<byte[]> ReadAsync(HttpContent content, string url, CancellationToken stop)
    {
        await using var body = await content.ReadAsStreamAsync(stop);
        var buffer = new byte[(int)Math.Min(content.Headers.ContentLength ?? MaxResponseBytes, MaxResponseBytes) + 1];
        var length = await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, stop);
        return length < buffer.Length
            ? buffer[..length]
            : throw new AcmeException(AcmeFault.Unavailable, $"the response of {url} is larger than {MaxResponseBytes >> 10} KiB");
    }

    /// <summary>Reads <c>Link: &lt;URL&gt;;rel="next"</c>.</summary>
    private static string? FindNext(HttpResponseHeaders headers) => !headers.TryGetValues("Link", out var lines) ? null
        : lines.SelectMany(line => line.Split('<')).Select(link => link.Split('>', 2))
            .FirstOrDefault(link => link is [_, var parameters] && parameters.Split([';', ','], StringSplitOptions.TrimEntries)
                .Any(parameter => parameter is "rel=next" or "rel=\"next\""))?[0];
}
