using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Dashboard;

/// <summary>Proxies the pages' requests to the daemon, and streams its responses back as they arrive.</summary>
/// <remarks>Of a browser's headers, only the type and length of the body are passed on. Others could change the caller's rights.</remarks>
internal sealed class ApiProxy(DaemonClient daemon, TimeProvider time)
{
    private const int ChunkSize = 64 << 10;

    internal async Task ForwardAsync(ApiRequest request)
    {
        var http = request.Http;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null; // an uploaded file may be large
        using var body = Body(http.Request);
        using var response = await daemon.SendAsync(new HttpMethod(http.Request.Method), Target(http.Request), body, request.Stop);
        if (http.Request.Headers.Upgrade.Count > 0)
        {
            await StreamAsync(request, response);
            return;
        }

        http.Response.StatusCode = (int)response.StatusCode;
        http.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        http.Response.ContentLength = response.Content.Headers.ContentLength;
        await http.Response.StartAsync(request.Stop);
        await http.Response.Body.FlushAsync(request.Stop); // the pages wait for the headers of a response whose first line may take hours
        await CopyAsync(await response.Content.ReadAsStreamAsync(request.Stop), http.Response, request.Stop);
    }

    /// <summary>
    /// Proxies a streaming response over a WebSocket: its first message is the content's type. A browser opens six ordinary connections to
    /// a host for all its pages together, which a few of them would use up.
    /// </summary>
    private async Task StreamAsync(ApiRequest request, HttpResponseMessage response)
    {
        await using var browser = await WebSocketClient.TakeAsync(request, time);
        var type = Encoding.ASCII.GetBytes(response.Content.Headers.ContentType?.ToString() ?? "application/octet-stream");
        await BrowserSocket.RelayAsync(browser.Connection, type, await response.Content.ReadAsStreamAsync(request.Stop), keys: null);
    }

    /// <summary>The path is checked against the allowed calls, then escaped again for the daemon. So both read the same path.</summary>
    private static string Target(HttpRequest request)
    {
        var segments = request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(segment => segment != "api").Skip(1) // the router accepts a version before it
            .Select(segment => Uri.EscapeDataString(segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase)));
        return $"/{string.Join('/', segments)}{request.QueryString}";
    }

    private static StreamContent? Body(HttpRequest request)
    {
        if (request.ContentLength is null or 0 && request.Headers.TransferEncoding.Count == 0)
            return null;
        var body = new StreamContent(request.Body);
        body.Headers.ContentLength = request.ContentLength;
        if (request.ContentType is { } type)
            body.Headers.TryAddWithoutValidation("Content-Type", type);
        return body;
    }

    private static async Task CopyAsync(Stream from, HttpResponse to, CancellationToken stop)
    {
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkSize);
        try
        {
            while (await ReadAsync(from, chunk, stop) is > 0 and var count)
            {
                await to.Body.WriteAsync(chunk.AsMemory(0, count), stop);
                await to.Body.FlushAsync(stop); // a line of a log or of the watch is shown at once
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    private static async Task<int> ReadAsync(Stream from, byte[] chunk, CancellationToken stop)
    {
        try
        {
            return await from.ReadAsync(chunk, stop);
        }
        catch (IOException broke)
        {
            throw new ApiException(502, $"the daemon's response was interrupted: {broke.Message}", inner: broke);
        }
    }
}
