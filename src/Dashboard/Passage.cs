using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>Proxies the pages' requests to the daemon, and streams its responses back as they arrive.</summary>
internal sealed class Passage(DaemonDoor daemon, TimeProvider time)
{
    private const int PieceSize = 64 << 10;

    internal async Task PassAsync(ApiRequest request)
    {
        var http = request.Http;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null; // an uploaded file may be large
        using var body = Body(http.Request);
        using var answer = await daemon.SendAsync(new HttpMethod(http.Request.Method), Target(http.Request), body, request.Stop);
        if (http.Request.Headers.Upgrade.Count > 0)
        {
            await FollowAsync(request, answer);
            return;
        }

        http.Response.StatusCode = (int)answer.StatusCode;
        http.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
        http.Response.ContentLength = answer.Content.Headers.ContentLength;
        await http.Response.StartAsync(request.Stop);
        await http.Response.Body.FlushAsync(request.Stop); // the pages wait for the headers of a response whose first line may take hours
        await CopyAsync(await answer.Content.ReadAsStreamAsync(request.Stop), http.Response, request.Stop);
    }

    /// <summary>
    /// Proxies a streaming response over a WebSocket: its first message is the content's type. A browser opens six ordinary connections to
    /// a host for all its pages together, which a few of them would use up.
    /// </summary>
    private async Task FollowAsync(ApiRequest request, HttpResponseMessage answer)
    {
        await using var browser = await WebSocketClient.TakeAsync(request, time);
        var type = Encoding.ASCII.GetBytes(answer.Content.Headers.ContentType?.ToString() ?? "application/octet-stream");
        await BrowserSocket.JoinAsync(browser.Connection, type, await answer.Content.ReadAsStreamAsync(request.Stop), keys: null);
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
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            while (await ReadAsync(from, piece, stop) is > 0 and var count)
            {
                await to.Body.WriteAsync(piece.AsMemory(0, count), stop);
                await to.Body.FlushAsync(stop); // a line of a log or of the watch is shown at once
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    private static async Task<int> ReadAsync(Stream from, byte[] piece, CancellationToken stop)
    {
        try
        {
            return await from.ReadAsync(piece, stop);
        }
        catch (IOException broke)
        {
            throw new ApiException(502, $"the daemon ended its answer: {broke.Message}", inner: broke);
        }
    }
}
