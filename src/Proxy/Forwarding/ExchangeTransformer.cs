using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Forwarder;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>Makes the request to a task of the client's, and the client's response of the task's.</summary>
internal sealed class ExchangeTransformer(Exchange exchange) : HttpTransformer
{
    /// <summary>The path is already normal. <see cref="Uri"/> would change it once more, after the routes have seen it.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new(string.Concat(destinationPrefix, exchange.ForwardedPath, exchange.Target.Query), in Verbatim);

        // The proxy's own headers come afterwards, so that a client cannot have them removed by naming them in Connection.
        foreach (var name in HopByHop(httpContext.Request.Headers.Connection))
            Remove(proxyRequest, name);
        ForwardedHeaders.Write(exchange, proxyRequest.Headers);
        if (exchange.Route!.Spec.RequestHeaders is { Count: > 0 } configured)
        {
            foreach (var (name, value) in configured)
            {
                Remove(proxyRequest, name);
                if (value.Length > 0 && !proxyRequest.Headers.TryAddWithoutValidation(name, value))
                    proxyRequest.Content?.Headers.TryAddWithoutValidation(name, value);
            }
        }
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is null)
            return false;
        await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        var headers = httpContext.Response.Headers;
        if (proxyResponse.Headers.NonValidated.TryGetValues(HeaderNames.Connection, out var connection))
        {
            foreach (var name in HopByHop(connection.ToString()))
                headers.Remove(name);
        }

        var (route, backend) = (exchange.Route!, exchange.Backend!.Backend);
        exchange.Backend.Health.ReportHeaders();
        route.Balancer.ReportResponse();
        exchange.BeginResponse();
        if (route.Spec.StickyCookie is { } cookie && StickyCookie.Find(exchange.Sticky ?? "", route.Balancer.Backends) != backend)
        {
            var (value, secure) = (StickyCookie.Add(exchange.Sticky, backend), exchange.IsHttps ? "; Secure" : "");
            headers.Append(HeaderNames.SetCookie, $"{cookie}={value}; Path=/; HttpOnly; SameSite=Lax{secure}");
        }

        // A gRPC response that has its status in the headers must end with them.
        return headers.ContentLength is not null || proxyResponse.StatusCode == HttpStatusCode.SwitchingProtocols
            || headers.ContainsKey(HeaderNames.GrpcStatus) || await SendHeadersEarlyAsync(proxyResponse, cancellationToken);
    }

    /// <summary>
    /// The forwarder sends the headers with the first bytes of the body, but the client of a stream may wait for them before there are any.
    /// Returns false if the body fails before its first byte.
    /// </summary>
    private async Task<bool> SendHeadersEarlyAsync(HttpResponseMessage response, CancellationToken stop)
    {
        try
        {
            var body = await response.Content.ReadAsStreamAsync(stop);
            var firstBytes = body.ReadAsync(Memory<byte>.Empty, stop);
            if (!firstBytes.IsCompleted)
                await exchange.Http.Response.Body.FlushAsync(CancellationToken.None);
            _ = await firstBytes;
            return true;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or HttpRequestException)
        {
            exchange.Failure = ForwardFailure.Classify(ForwarderError.ResponseBodyDestination, failure);
            return false;
        }
    }

    /// <summary>
    /// The headers that <c>Connection</c> names (RFC 9110, section 7.6.1), except those on which the message's framing rests.
    /// </summary>
    private static string[] HopByHop(StringValues connection) => connection.ToString() is "" or "keep-alive" or "close"
        ? []
        : Array.FindAll(
            connection.ToString().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            name => name.ToLowerInvariant() is not ("host" or "content-length" or "te"));

    /// <summary><c>Remove</c> throws for a name that is invalid or belongs to the other collection.</summary>
    private static void Remove(HttpRequestMessage request, string name)
    {
        if (request.Headers.NonValidated.Contains(name))
            request.Headers.Remove(name);
        else if (request.Content is { } content && content.Headers.NonValidated.Contains(name))
            content.Headers.Remove(name);
    }
}
